// Sends SIGTERM to the process, which must be PID 1.
#include <signal.h>
#include <unistd.h>

__attribute__((constructor)) static void before_main(void) {
    if (getpid() != 1) {
        _exit(2);
    }
    kill(1, SIGTERM);
}
