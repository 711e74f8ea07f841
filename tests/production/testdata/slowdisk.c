// With this library in LD_PRELOAD, Postgres waits for reads and flushes as if its disk were a network volume, and its
// data too large for the page cache. Go programs are unaffected, because they make their own system calls.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <sys/prctl.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum { READ_MICROS = 700, FLUSH_MICROS = 1000 };

// DELAY defines a function that sleeps, also through signals, and then calls the C library's function of that name.
// Its first call undoes the timer slack of `pangea up`, which would lengthen each sleep by up to a millisecond.
#define DELAY(micros, result, name, parameters, arguments) \
  result name parameters {                                 \
    static result(*next) parameters;                       \
    if (!next) {                                           \
      next = dlsym(RTLD_NEXT, #name);                      \
      prctl(PR_SET_TIMERSLACK, 1000L);                     \
    }                                                      \
    struct timespec left = {.tv_nsec = 1000L * micros};    \
    while (nanosleep(&left, &left) != 0) {}                \
    return next arguments;                                 \
  }

DELAY(READ_MICROS, ssize_t, pread, (int fd, void *buffer, size_t size, off_t offset), (fd, buffer, size, offset))
DELAY(READ_MICROS, ssize_t, preadv, (int fd, const struct iovec *parts, int count, off_t offset), (fd, parts, count, offset))
DELAY(FLUSH_MICROS, int, fdatasync, (int fd), (fd))
