// Linux APIs that Swift cannot use directly: variadic functions, macros, and code that runs before main.
#pragma once
#include <errno.h>
#include <malloc.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

// MARK: Signals

/// The signals that stop a node or make it reload.
static inline sigset_t clinux_node_signals(void) {
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGTERM);
    sigaddset(&set, SIGINT);
    sigaddset(&set, SIGHUP);
    return set;
}

/// Blocks those signals if the command is `serve`. Other commands keep the default, so that Ctrl-C ends them.
static inline void clinux_block_signals(int count, char **arguments) {
    sigset_t set = clinux_node_signals();
    _Bool is_serving = count > 1 && strcmp(arguments[1], "serve") == 0;
    if (is_serving) sigprocmask(SIG_BLOCK, &set, NULL);
}

/// Waits for SIGTERM or SIGINT. Returns false on timeout. A negative timeout waits forever.
///
/// Linking this function also registers `clinux_block_signals` to run before any library is initialized. A blocked
/// signal stays pending, even for PID 1.
static inline _Bool clinux_wait_for_stop_signal(int64_t milliseconds) {
    __attribute__((section(".preinit_array"), used)) static void (*first)(int, char **) = clinux_block_signals;
    sigset_t set = clinux_node_signals();
    sigdelset(&set, SIGHUP);

    struct timespec timeout = {.tv_sec = milliseconds / 1000, .tv_nsec = milliseconds % 1000 * 1000000};
    while (sigtimedwait(&set, NULL, milliseconds < 0 ? NULL : &timeout) < 0) {
        // Suspending and resuming the process interrupts the wait.
        if (errno != EINTR) return 0;
    }
    return 1;
}

// MARK: The process

/// Raises the open file limit to the hard limit (capped at one million) and returns the new value.
static inline int clinux_raise_descriptor_limit(void) {
    const rlim_t max_descriptors = 1000000;
    struct rlimit current = {.rlim_cur = 1024, .rlim_max = 1024};
    getrlimit(RLIMIT_NOFILE, &current);

    struct rlimit raised = current;
    raised.rlim_cur = current.rlim_max < max_descriptors ? current.rlim_max : max_descriptors;
    if (setrlimit(RLIMIT_NOFILE, &raised) != 0) return (int)current.rlim_cur;
    return (int)raised.rlim_cur;
}

/// Disables core dumps and non-root tracing. Returns 0 on success.
///
/// The limit alone would not stop a dump that the kernel pipes to a program; see core(5).
static inline int clinux_forbid_dumps(void) {
    struct rlimit none = {0, 0};
    int limit_status = setrlimit(RLIMIT_CORE, &none);
    int dumpable_status = prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
    return limit_status == 0 && dumpable_status == 0 ? 0 : -1;
}

/// Keeps the calling thread, and those that it starts later, from gaining privileges through execve(2).
static inline void clinux_forbid_new_privileges(void) {
    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
}

// MARK: systemd

/// Implements sd_notify(3) without libsystemd. Never blocks, and does nothing if NOTIFY_SOCKET is unset.
static inline void clinux_notify(const char *text) {
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    const char *name = getenv("NOTIFY_SOCKET");
    size_t length = name ? strlen(name) : 0;
    if (length < 2 || length > sizeof address.sun_path) return;
    memcpy(address.sun_path, name, length);
    // A leading `@` stands for the null byte that starts an abstract socket name.
    if (name[0] == '@') address.sun_path[0] = 0;

    int descriptor = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (descriptor < 0) return;
    socklen_t size = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + length);
    sendto(descriptor, text, strlen(text), MSG_NOSIGNAL, (struct sockaddr *)&address, size);
    close(descriptor);
}

// MARK: Threads

/// Sets the calling thread's time slice. Since Linux 6.12 a short one is scheduled sooner; older kernels ignore it.
static inline void clinux_set_time_slice(uint64_t nanoseconds) {
    // This is `struct sched_attr` of sched_setattr(2), which older versions of glibc do not declare.
    struct {
        uint32_t size, policy;
        uint64_t flags;
        int32_t nice;
        uint32_t priority;
        uint64_t runtime, deadline, period;
    } attributes = {0};
    if (syscall(SYS_sched_getattr, 0, &attributes, sizeof attributes, 0) != 0) return;
    if (attributes.policy != SCHED_OTHER) return;

    attributes.runtime = nanoseconds;
    attributes.flags |= 1;  // SCHED_FLAG_RESET_ON_FORK
    syscall(SYS_sched_setattr, 0, &attributes, 0);
}
