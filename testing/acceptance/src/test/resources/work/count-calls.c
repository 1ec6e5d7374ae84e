// An LD_PRELOAD library that counts the calls of connection loops that /proc/PID/task/TID/io omits.
// The counters are in the file that CALL_COUNTS names.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <unistd.h>

enum { SOCKET_CALLS, SOCKET_BYTES, POLLS, WAKE_UPS, COUNTERS };

static int64_t *counters;

__attribute__((constructor)) static void map_counters(void) {
  int file = open(getenv("CALL_COUNTS"), O_RDWR);
  counters = mmap(NULL, COUNTERS * sizeof *counters, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (counters == MAP_FAILED) abort();
  close(file);
}

static void add(int counter, int64_t amount) {
  static __thread char thread[16];
  if (!thread[0]) prctl(PR_GET_NAME, thread);
  if (amount > 0 && strncmp(thread, "loop-1-", 7) == 0) {
    __atomic_fetch_add(&counters[counter], amount, __ATOMIC_RELAXED);
  }
}

// Each of these functions takes at most five integers or pointers, which are passed in registers.
#define COUNT(type, name, counter)                           \
  type name(long a, long b, long c, long d, long e) {        \
    static type (*real)(long, long, long, long, long);       \
    if (!real) real = dlsym(RTLD_NEXT, #name);               \
    add(counter, 1);                                         \
    type result = real(a, b, c, d, e);                       \
    if (counter == SOCKET_CALLS) add(SOCKET_BYTES, result);  \
    return result;                                           \
  }

COUNT(ssize_t, recv, SOCKET_CALLS)
COUNT(ssize_t, send, SOCKET_CALLS)
COUNT(ssize_t, sendmsg, SOCKET_CALLS)
COUNT(int, epoll_ctl, SOCKET_CALLS)
COUNT(int, epoll_wait, POLLS)
COUNT(int, epoll_pwait2, POLLS)
COUNT(int, eventfd_write, WAKE_UPS)
