#pragma once
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

// Swift cannot import these macros.

// TLS 1.2 or later without renegotiation; neither idle connections nor past sessions hold memory.
static inline void CSSL_configure(SSL_CTX *context) {
    if (SSL_CTX_get_min_proto_version(context) < TLS1_2_VERSION) SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
    SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION);
    SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN);
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_num_tickets(context, 1);
}

// Keeps key exchange to curves that cost a few milliseconds at most. OpenSSL's default includes finite fields, with which
// a peer without any key buys 170 ms of CPU per handshake (CVE-2002-20001). TLS 1.2 chooses those by the cipher, so DHE
// is taken out of the ciphers that the system's policy allows.
static inline int CSSL_limit_key_exchange(SSL_CTX *context) {
    char names[8192] = "!kDHE:!kDHEPSK";
    STACK_OF(SSL_CIPHER) *allowed = SSL_CTX_get_ciphers(context);
    for (int index = 0; index < sk_SSL_CIPHER_num(allowed); index++) {
        OPENSSL_strlcat(names, ":", sizeof names);
        OPENSSL_strlcat(names, SSL_CIPHER_get_name(sk_SSL_CIPHER_value(allowed, index)), sizeof names);
    }
    // If no cipher of TLS 1.2 is left, this reports failure but has set the list, and TLS 1.3 still works.
    if (!SSL_CTX_set_cipher_list(context, names)) ERR_clear_error();
    return (int)SSL_CTX_set1_groups_list(context, "X25519:P-256:P-384");
}

static inline long CSSL_add_to_chain(SSL_CTX *context, X509 *certificate) {
    return SSL_CTX_add1_chain_cert(context, certificate);
}

static inline long CSSL_set_server_name(SSL *ssl, const char *name) { return SSL_set_tlsext_host_name(ssl, name); }
