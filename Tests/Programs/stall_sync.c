// Makes `fsync` and `fdatasync` hang for as long as the file named by TRIGGER exists.
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static int sync_after_stall(long call, int descriptor) {
    const char *trigger = getenv("TRIGGER");
    while (trigger && access(trigger, F_OK) == 0) usleep(10000);
    return (int)syscall(call, descriptor);
}

int fsync(int descriptor) { return sync_after_stall(SYS_fsync, descriptor); }

int fdatasync(int descriptor) { return sync_after_stall(SYS_fdatasync, descriptor); }
