// An LD_PRELOAD library that makes one directory slow, hanging or full. Needs glibc 2.34.
//
// The file $FAULTY_DISK holds the fault as "KIND MICROSECONDS DIRECTORY". KIND is write, read,
// sync, open, rename, stat, all or full. With 0 microseconds, calls hang until the file is removed.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>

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
  return inject("write", fd, NULL) ? no_space() : syscall(SYS_pwrite64, fd, bytes, count, at);
}

ssize_t pread(int fd, void *bytes, size_t count, off_t at) {
  inject("read", fd, NULL);
  return syscall(SYS_pread64, fd, bytes, count, at);
}

int fsync(int fd) {
  inject("sync", fd, NULL);
  return syscall(SYS_fsync, fd);
}

int fdatasync(int fd) {
  inject("sync", fd, NULL);
  return syscall(SYS_fdatasync, fd);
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
  void *(*next)(void *, const char *) = dlvsym(RTLD_NEXT, "dlsym", "GLIBC_2.34");
  return next(library, name);
}
