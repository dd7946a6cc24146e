// Imitates a file system whose journal is stuck: while the file named by TRIGGER exists, cached reads work, but
// syncing, truncating, deleting and binding a Unix socket hang.
#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

static void stall(void) {
    const char *trigger = getenv("TRIGGER");
    while (trigger && access(trigger, F_OK) == 0) usleep(10000);
}

int fsync(int descriptor) {
    stall();
    return (int)syscall(SYS_fsync, descriptor);
}

int fdatasync(int descriptor) {
    stall();
    return (int)syscall(SYS_fdatasync, descriptor);
}

int unlink(const char *path) {
    stall();
    return (int)syscall(SYS_unlinkat, AT_FDCWD, path, 0);
}

int bind(int descriptor, const struct sockaddr *address, socklen_t size) {
    if (address->sa_family == AF_UNIX) stall();
    return (int)syscall(SYS_bind, descriptor, address, size);
}

int open(const char *path, int flags, ...) {
    va_list arguments;
    va_start(arguments, flags);
    int mode = flags & O_CREAT ? va_arg(arguments, int) : 0;
    va_end(arguments);

    if (flags & O_TRUNC) stall();
    return (int)syscall(SYS_openat, AT_FDCWD, path, flags, mode);
}
