// An LD_PRELOAD library that makes one directory slow, hanging or full. Needs glibc 2.34.
//
// The file $FAULTY_DISK holds the fault as "KIND MICROSECONDS DIRECTORY". KIND is write, read,
// sync, open, rename, stat, all or full. With 0 microseconds, calls hang until the file is removed.
//
// With $DISK_SYNC_MICROS, the process has a disk of its own on which a sync takes at least that
// long. The disk begins $DISK_OPERATIONS operations a second: one for each 256 KiB that pwrite has
// left in a file, and at least one for a sync. $DISK_SYNC_COUNTS/PID holds the number of syncs.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum { FILES = 1 << 16, OPERATION_BYTES = 256 << 10, SECOND = 1000000000 };

static long sync_nanos, operation_nanos;
static _Atomic long *syncs, busy_until, unwritten[FILES];

__attribute__((constructor)) static void attach_disk(void) {
  const char *micros = getenv("DISK_SYNC_MICROS"), *rate = getenv("DISK_OPERATIONS");
  if (!micros) return;
  sync_nanos = 1000 * atol(micros);
  operation_nanos = rate && atol(rate) ? SECOND / atol(rate) : 0;
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/%d", getenv("DISK_SYNC_COUNTS"), getpid());
  int fd = syscall(SYS_openat, AT_FDCWD, path, O_RDWR | O_CREAT | O_TRUNC, 0600);
  if (fd < 0 || ftruncate(fd, sizeof *syncs)) abort();
  syncs = mmap(NULL, sizeof *syncs, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  close(fd);
}

static long now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * SECOND + time.tv_nsec;
}

// Returns the operations that write up to this many of a file's unwritten bytes.
static long take(int fd, long bytes) {
  long left = unwritten[fd & (FILES - 1)];
  if (left <= 0) return 0;
  if (bytes > left) bytes = left;
  unwritten[fd & (FILES - 1)] -= bytes;
  return (bytes + OPERATION_BYTES - 1) / OPERATION_BYTES;
}

// Queues operations, and returns the time at which the last one begins.
static long enqueue(long operations) {
  long arrival = now(), before = busy_until, end;
  do end = (before > arrival ? before : arrival) + operations * operation_nanos;
  while (!atomic_compare_exchange_weak(&busy_until, &before, end));
  return end - operation_nanos;
}

static int sync_on_disk(long call, int fd) {
  if (!syncs) return syscall(call, fd);
  long operations = take(fd, LONG_MAX);
  for (int i = 0; call == SYS_syncfs && i < FILES; i++) operations += take(i, LONG_MAX);
  long end = enqueue(operations ? operations : 1) + sync_nanos;
  ++*syncs;
  int result = syscall(call, fd);
  struct timespec until = {end / SECOND, end % SECOND};
  while (now() < end) clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &until, NULL);
  return result;
}

// Delays a call on a path, or on a descriptor if the path is null. Returns 1 if its disk is full.
static int inject(const char *call, int fd, const char *path) {
  char fault[PATH_MAX] = "", target[PATH_MAX] = "", link[32], kind[16];
  const char *control = getenv("FAULTY_DISK");
  int saved = errno, micros, start;
  int file = control ? syscall(SYS_openat, AT_FDCWD, control, O_RDONLY | O_CLOEXEC) : -1;
  errno = saved;
  if (file < 0) return 0;
  ssize_t length = read(file, fault, sizeof fault - 1);
  close(file);
  if (length <= 0 || sscanf(fault, "%15s %d %n", kind, &micros, &start) != 2) return 0;
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  if (!path && readlink(link, target, sizeof target - 1) < 0) return 0;
  if (strncmp(path ? path : target, fault + start, length - start)) return 0;
  if (!strcmp(kind, call) || !strcmp(kind, "all")) {
    usleep(micros);
    while (!micros && !access(control, F_OK)) usleep(20000);
  }
  return !strcmp(kind, "full");
}

static int no_space(void) {
  errno = ENOSPC;
  return -1;
}

ssize_t write(int fd, const void *bytes, size_t count) {
  return inject("write", fd, NULL) ? no_space() : syscall(SYS_write, fd, bytes, count);
}

ssize_t pwrite(int fd, const void *bytes, size_t count, off_t at) {
  if (syncs) unwritten[fd & (FILES - 1)] += count;
  return inject("write", fd, NULL) ? no_space() : syscall(SYS_pwrite64, fd, bytes, count, at);
}

ssize_t pread(int fd, void *bytes, size_t count, off_t at) {
  inject("read", fd, NULL);
  return syscall(SYS_pread64, fd, bytes, count, at);
}

int fsync(int fd) {
  inject("sync", fd, NULL);
  return sync_on_disk(SYS_fsync, fd);
}

int fdatasync(int fd) {
  inject("sync", fd, NULL);
  return sync_on_disk(SYS_fdatasync, fd);
}

int syncfs(int fd) { return sync_on_disk(SYS_syncfs, fd); }

int sync_file_range(int fd, off64_t at, off64_t bytes, unsigned flags) {
  if (syncs) enqueue(take(fd, bytes ? bytes : LONG_MAX));
  return syscall(SYS_sync_file_range, fd, at, bytes, flags);
}

int open(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  int mode = va_arg(rest, int);
  va_end(rest);
  inject("open", -1, path);
  return syscall(SYS_openat, AT_FDCWD, path, flags, mode);
}

int rename(const char *from, const char *to) {
  inject("rename", -1, from);
  return renameat(AT_FDCWD, from, AT_FDCWD, to);
}

int statx(int directory, const char *path, int flags, unsigned mask, struct statx *out) {
  inject("stat", -1, path);
  return syscall(SYS_statx, directory, path, flags, mask, out);
}

int statvfs(const char *path, struct statvfs *out) {
  int full = inject("stat", -1, path);
  int fd = syscall(SYS_openat, AT_FDCWD, path, O_PATH | O_CLOEXEC);
  if (fd < 0) return -1;
  int result = fstatvfs(fd, out);
  close(fd);
  if (full) out->f_bfree = out->f_bavail = 0;
  return result;
}

ssize_t pwrite64(int, const void *, size_t, off64_t) __attribute__((alias("pwrite")));
ssize_t pread64(int, void *, size_t, off64_t) __attribute__((alias("pread")));
int open64(const char *, int, ...) __attribute__((alias("open")));
int statvfs64(const char *path, struct statvfs64 *out) { return statvfs(path, (void *)out); }

// Java's foreign function calls look up their symbols in libc itself.
void *dlsym(void *library, const char *name) {
  if (!strcmp(name, "pwrite")) return pwrite;
  if (!strcmp(name, "pread")) return pread;
  if (syncs && !strcmp(name, "fdatasync")) return fdatasync;
  if (syncs && !strcmp(name, "syncfs")) return syncfs;
  if (syncs && !strcmp(name, "sync_file_range")) return sync_file_range;
  void *(*next)(void *, const char *) = dlvsym(RTLD_NEXT, "dlsym", "GLIBC_2.34");
  return next(library, name);
}
