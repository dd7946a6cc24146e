// Suspends the process just before it sends a token request, which is after the node's last deadline check.
// It does so only if the file $TRIGGER exists.
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

ssize_t send(int socket, const void *bytes, size_t count, int flags) {
    const char *fetch = "GET /cgi-bin/token?";
    int is_fetch = count > strlen(fetch) && memcmp(bytes, fetch, strlen(fetch)) == 0;
    if (is_fetch && unlink(getenv("TRIGGER")) == 0) {
        raise(SIGSTOP);
    }
    return sendto(socket, bytes, count, flags, NULL, 0);
}
