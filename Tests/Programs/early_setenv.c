// Sets a variable before the Swift runtime starts. A constructor would run too late, so this intercepts an earlier
// call, as libfaketime does.
#include <stdlib.h>

int __cxa_atexit(void) {
    return setenv("FAKETIME_SHARED", "1", 0);
}
