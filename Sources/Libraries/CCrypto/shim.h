#pragma once
#include <openssl/core_names.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>

/// Returns a template HMAC-SHA256 context, or NULL if the algorithm is unavailable. Copy it before setting a key.
static inline EVP_MAC_CTX *ccrypto_new_hmac_sha256(void) {
    EVP_MAC *algorithm = EVP_MAC_fetch(NULL, OSSL_MAC_NAME_HMAC, NULL);
    if (!algorithm) return NULL;
    EVP_MAC_CTX *context = EVP_MAC_CTX_new(algorithm);
    EVP_MAC_free(algorithm);
    if (!context) return NULL;

    // Passing no key reuses the previous one, so start with an all-zero key. HMAC zero-pads keys, which makes this
    // equivalent to an empty key.
    const unsigned char key[32] = {0};
    char digest[] = "SHA256";
    const OSSL_PARAM parameters[] = {
        OSSL_PARAM_construct_utf8_string(OSSL_MAC_PARAM_DIGEST, digest, 0),
        OSSL_PARAM_construct_end(),
    };
    if (EVP_MAC_init(context, key, sizeof key, parameters) != 1) {
        EVP_MAC_CTX_free(context);
        return NULL;
    }
    return context;
}
