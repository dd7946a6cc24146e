#pragma once
#include <curl/curl.h>
#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <unistd.h>

// Swift cannot call variadic functions, so curl_easy_setopt gets one wrapper per argument type.

static inline CURLcode ccurl_set_long(CURL *handle, CURLoption option, long value) {
    return curl_easy_setopt(handle, option, value);
}

static inline CURLcode ccurl_set_pointer(CURL *handle, CURLoption option, const void *value) {
    return curl_easy_setopt(handle, option, value);
}

static inline CURLcode ccurl_set_data_callback(CURL *handle, CURLoption option, curl_write_callback callback) {
    return curl_easy_setopt(handle, option, callback);
}

static inline CURLcode ccurl_set_prerequest_callback(CURL *handle, curl_prereq_callback callback) {
    return curl_easy_setopt(handle, CURLOPT_PREREQFUNCTION, callback);
}

static inline CURLcode ccurl_set_socket_callback(CURL *handle, curl_sockopt_callback callback) {
    return curl_easy_setopt(handle, CURLOPT_SOCKOPTFUNCTION, callback);
}

static inline CURLcode ccurl_set_open_callback(CURL *handle, curl_opensocket_callback callback) {
    return curl_easy_setopt(handle, CURLOPT_OPENSOCKETFUNCTION, callback);
}

/// Opens a socket as libcurl would, or returns `CURL_SOCKET_BAD`.
static inline curl_socket_t ccurl_open_socket(const struct curl_sockaddr *peer) {
    return socket(peer->family, peer->socktype | SOCK_CLOEXEC, peer->protocol);
}

/// Writes the peer's IP address as text, or an empty string.
///
/// An IPv6 address extends past the end of the struct, so Swift must not copy it.
static inline void ccurl_format_address(const struct curl_sockaddr *peer, char *text, socklen_t capacity) {
    if (getnameinfo(&peer->addr, peer->addrlen, text, capacity, NULL, 0, NI_NUMERICHOST) != 0) text[0] = 0;
}

/// The status of the latest response, or 0 before its first line.
static inline long ccurl_status(CURL *handle) {
    long status = 0;
    curl_easy_getinfo(handle, CURLINFO_RESPONSE_CODE, &status);
    return status;
}

/// The status of the proxy's response to CONNECT, or 0 if there was none.
static inline long ccurl_tunnel_status(CURL *handle) {
    long status = 0;
    curl_easy_getinfo(handle, CURLINFO_HTTP_CONNECTCODE, &status);
    return status;
}

/// The length of the body that libcurl expects, or -1 if the head does not specify it.
static inline long ccurl_content_length(CURL *handle) {
    curl_off_t length = -1;
    curl_easy_getinfo(handle, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &length);
    return length;
}

/// The `errno` of the last failed attempt to connect, or 0.
static inline long ccurl_connect_error(CURL *handle) {
    long error = 0;
    curl_easy_getinfo(handle, CURLINFO_OS_ERRNO, &error);
    return error;
}

/// Returns the header after `previous`, or the first header if it is NULL. The result is valid until the next call.
static inline struct curl_header *ccurl_next_header(CURL *handle, struct curl_header *previous) {
    return curl_easy_nextheader(handle, CURLH_HEADER, -1, previous);
}

/// Returns a socket's local port, or 0 if it has none. The port is at the same offset for IPv4 and IPv6.
static inline int ccurl_local_port(int socket) {
    struct sockaddr_in6 address = {0};
    socklen_t size = sizeof address;
    if (getsockname(socket, (struct sockaddr *)&address, &size) != 0) return 0;
    return ntohs(address.sin6_port);
}

/// Makes the kernel close a connection once the peer has acknowledged nothing for `timeout_ms`, or never if it is 0.
///
/// The timeout also works while the process is frozen. For unacknowledged data, Linux counts it from the first
/// retransmission, so it ends a few round trips late. Like the other options here, it is best effort, because a sandbox
/// that lacks one must still get tokens.
static inline void ccurl_set_user_timeout(int socket, int timeout_ms) {
    setsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout_ms, sizeof(int));
}

/// Makes the kernel probe a connection that has been silent for four seconds, and close it after four more.
///
/// The peer's kernel acknowledges the probes, however slow the server is. A user timeout overrides the second period.
static inline void ccurl_enable_keepalive(int socket) {
    const int on = 1, idle_seconds = 4, interval_seconds = 1, probe_count = 4;
    setsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof(int));
    setsockopt(socket, IPPROTO_TCP, TCP_KEEPIDLE, &idle_seconds, sizeof(int));
    setsockopt(socket, IPPROTO_TCP, TCP_KEEPINTVL, &interval_seconds, sizeof(int));
    setsockopt(socket, IPPROTO_TCP, TCP_KEEPCNT, &probe_count, sizeof(int));
}

/// Makes closing the socket send a reset, and discard the data that the peer has not acknowledged.
static inline void ccurl_reset_on_close(int socket) {
    const struct linger no_linger = {.l_onoff = 1, .l_linger = 0};
    setsockopt(socket, SOL_SOCKET, SO_LINGER, &no_linger, sizeof no_linger);
}

/// Returns the kernel's view of a connection, or all zeros if it has none.
static inline struct tcp_info ccurl_tcp_info(int socket) {
    struct tcp_info info = {0};
    socklen_t size = sizeof info;
    getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size);
    return info;
}

/// The number of bytes that were written to a socket, and that the peer has not acknowledged.
static inline int ccurl_unacknowledged_bytes(int socket) {
    int count = 0;
    ioctl(socket, TIOCOUTQ, &count);
    return count;
}

/// Starts another connection to a socket's peer without blocking, and returns the new socket or -1.
static inline int ccurl_connect_to_same_peer(int connected) {
    struct sockaddr_in6 peer = {0};
    socklen_t size = sizeof peer;
    if (getpeername(connected, (struct sockaddr *)&peer, &size) != 0) return -1;

    int fresh = socket(peer.sin6_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (fresh < 0) return -1;
    if (connect(fresh, (struct sockaddr *)&peer, size) == 0 || errno == EINPROGRESS) return fresh;
    close(fresh);
    return -1;
}

/// Returns a multi handle, or NULL if libcurl cannot be initialised.
///
/// The limit counts busy and idle connections together. At the limit, a new connection replaces the oldest idle one.
static inline CURLM *ccurl_multi_init(long max_connections) {
    if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK) return NULL;
    CURLM *multi = curl_multi_init();
    if (!multi) return NULL;
    curl_multi_setopt(multi, CURLMOPT_MAXCONNECTS, max_connections);
    curl_multi_setopt(multi, CURLMOPT_MAX_TOTAL_CONNECTIONS, max_connections);
    return multi;
}

/// Returns a share handle for TLS sessions, or NULL. It has no locks.
static inline CURLSH *ccurl_session_share_init(void) {
    CURLSH *share = curl_share_init();
    if (share) curl_share_setopt(share, CURLSHOPT_SHARE, CURL_LOCK_DATA_SSL_SESSION);
    return share;
}

/// Sets the function that libcurl calls to say which events it is waiting for on a socket.
static inline void ccurl_multi_set_socket_callback(CURLM *multi, curl_socket_callback callback, void *context) {
    curl_multi_setopt(multi, CURLMOPT_SOCKETFUNCTION, callback);
    curl_multi_setopt(multi, CURLMOPT_SOCKETDATA, context);
}

/// Lets libcurl advance every transfer. Unlike `curl_multi_perform`, this reports new sockets to the socket callback.
static inline void ccurl_multi_visit_all(CURLM *multi) {
    int running_count;
    CURL_IGNORE_DEPRECATION(curl_multi_socket_all(multi, &running_count);)
}

/// Returns libcurl's built-in CA bundle path, or NULL if it has none.
static inline const char *ccurl_default_ca_file(void) {
    return curl_version_info(CURLVERSION_NOW)->cainfo;
}

/// Names the calling thread and blocks SIGPIPE on it. With CURLOPT_NOSIGNAL, libcurl doesn't handle SIGPIPE itself.
static inline void ccurl_prepare_thread(void) {
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, SIGPIPE);
    pthread_sigmask(SIG_BLOCK, &signals, NULL);
    prctl(PR_SET_NAME, "curl");
}
