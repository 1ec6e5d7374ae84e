// An LD_PRELOAD library that resolves host names from the file that HOSTS_FILE names. Each call
// reads the file, so that it may be replaced while other threads resolve names.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// Reads lines of an address and one name. Other names go to the system's resolver.
int getaddrinfo(const char *host, const char *service, const struct addrinfo *hints,
                struct addrinfo **result) {
  char line[512], address[64], name[256];
  FILE *file = fopen(getenv("HOSTS_FILE"), "re");
  if (!file) return EAI_SYSTEM;
  while (host && fgets(line, sizeof line, file)) {
    if (sscanf(line, "%63s %255s", address, name) == 2 && strcmp(name, host) == 0) {
      host = address;
      break;
    }
  }
  fclose(file);
  __typeof__(getaddrinfo) *next = dlsym(RTLD_NEXT, "getaddrinfo");
  return next(host, service, hints, result);
}
