// Sends SIGHUP to the process.
#include <signal.h>
#include <unistd.h>

__attribute__((constructor)) static void before_main(void) {
    kill(getpid(), SIGHUP);
}
