// Kills the process just before its Nth sync of `state`, `registry` or their directory, where N is KILL_AT_SYNC.
#include <limits.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static atomic_int count;

static void count_sync(int descriptor) {
    char link[64];
    char path[PATH_MAX] = {0};
    snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    if (readlink(link, path, sizeof path - 1) < 0) return;

    const char *name = strrchr(path, '/');
    if (!name || strstr(name, "trial")) return;
    if (strstr(name, "/state") != name && strstr(name, "/registry") != name) return;
    if (++count == atoi(getenv("KILL_AT_SYNC"))) kill(getpid(), SIGKILL);
}

int fsync(int descriptor) {
    count_sync(descriptor);
    return (int)syscall(SYS_fsync, descriptor);
}

int fdatasync(int descriptor) {
    count_sync(descriptor);
    return (int)syscall(SYS_fdatasync, descriptor);
}
