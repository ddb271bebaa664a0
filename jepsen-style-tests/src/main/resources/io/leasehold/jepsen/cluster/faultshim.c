/*
 * Preloaded into a member: moves its wall clock, holds its monotonic clock back, and delays or refuses what it syncs. What is to be done stands in a
 * page that the harness writes while the member runs, and what was done is counted there. Without a page nothing is
 * done. The harness compiles this on the machine of the run.
 *
 * A sync below any directory D takes a millisecond for each byte of the file D.slow, and fails unless D.fail is empty.
 * If D.tear exists, syncs of write-ahead logs are recorded in user.synced. Unless D.tear is empty, such a sync hangs if
 * it covers at least as many bytes as D.tear has.
 *
 * JEPSEN_PAGE       file of the page
 * JEPSEN_SIMULATE   if set, a sync only records the file's length in its attribute user.synced, without a disk
 * JEPSEN_NEXT_DOOR  if set, connections to 127.x.y.1 go to 127.x.y.2, as if names resolved differently here
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/xattr.h>
#include <time.h>
#include <unistd.h>

#define PAGE_BYTES 4096
#define STEP_MICROS 10000

/* In the order of the harness's ControlPage.Field. */
struct page {
  volatile int64_t wall_offset_seconds;
  int64_t wall_reads_moved;
  int64_t syncs_hindered;
  volatile int64_t suspended_nanos;
  int64_t reads_held_back;
};

static struct page no_page;
static struct page *page = &no_page;
static int simulates;
static int is_next_door;

__attribute__((constructor)) static void find_page(void) {
  const char *file = getenv("JEPSEN_PAGE");
  simulates = getenv("JEPSEN_SIMULATE") != NULL;
  is_next_door = getenv("JEPSEN_NEXT_DOOR") != NULL;
  if (file == NULL) {
    return;
  }
  int descriptor = open(file, O_RDWR | O_CLOEXEC);
  void *at = descriptor < 0 ? MAP_FAILED
                            : mmap(NULL, PAGE_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, descriptor, 0);
  if (at == MAP_FAILED) {
    /* A run whose faults do nothing would look well. */
    perror(file);
    _exit(1);
  }
  close(descriptor);
  page = at;
}

static void count(int64_t *counter) { __atomic_fetch_add(counter, 1, __ATOMIC_RELAXED); }

static void *next(const char *name, const char *version) {
  void *found = version == NULL ? NULL : dlvsym(RTLD_NEXT, name, version);
  if (found == NULL) {
    found = dlsym(RTLD_NEXT, name);
  }
  if (found == NULL) {
    abort();
  }
  return found;
}

/* Others' constructors may come before ours: each function is looked up when it is first needed. */
#define REAL(name, version)                                  \
  static __typeof__(&name) real;                             \
  if (real == NULL) {                                        \
    real = (__typeof__(&name))next(#name, version);          \
  }

/* ---- clocks -----------------------------------------------------------------------------------------------------
 * The kernel measures waits by clocks that nobody moved: deadlines are translated. */

#define SECOND 1000000000L

static void add_nanos(struct timespec *to, int64_t nanos) {
  int64_t sum = to->tv_nsec + nanos;
  int64_t seconds = sum / SECOND;
  sum %= SECOND;
  if (sum < 0) {
    sum += SECOND;
    seconds--;
  }
  to->tv_sec += seconds;
  to->tv_nsec = sum;
}

/* As on a machine that was suspended, CLOCK_BOOTTIME goes on. */
static int stands_still_while_suspended(clockid_t clock) {
  return clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_RAW || clock == CLOCK_MONOTONIC_COARSE;
}

static int64_t wall_offset(void) {
  int64_t offset = page->wall_offset_seconds;
  if (offset != 0) {
    count(&page->wall_reads_moved);
  }
  return offset;
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  REAL(clock_gettime, NULL)
  int result = real(clock, now);
  if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) {
    now->tv_sec += wall_offset();
  }
  if (result == 0 && page->suspended_nanos != 0 && stands_still_while_suspended(clock)) {
    count(&page->reads_held_back);
    add_nanos(now, -page->suspended_nanos);
  }
  return result;
}

int gettimeofday(struct timeval *restrict now, void *restrict zone) {
  REAL(gettimeofday, NULL)
  int result = real(now, zone);
  if (result == 0) {
    now->tv_sec += wall_offset();
  }
  return result;
}

time_t time(time_t *at) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  if (at != NULL) {
    *at = now.tv_sec;
  }
  return now.tv_sec;
}

/* No machine has been up for thirty years: a deadline beyond that was read off a wall clock. */
#define WALL_SECONDS_MIN 1000000000L

static const struct timespec *as_the_kernel_counts(const struct timespec *deadline, struct timespec *moved) {
  if (deadline == NULL) {
    return deadline;
  }
  *moved = *deadline;
  if (deadline->tv_sec >= WALL_SECONDS_MIN) {
    moved->tv_sec -= page->wall_offset_seconds;
  } else {
    add_nanos(moved, page->suspended_nanos);
  }
  return moved;
}

#ifdef __x86_64__
#define CONDITION_VERSION "GLIBC_2.3.2"
#else
#define CONDITION_VERSION NULL
#endif

int pthread_cond_timedwait(
    pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex, const struct timespec *restrict deadline) {
  REAL(pthread_cond_timedwait, CONDITION_VERSION)
  struct timespec moved;
  return real(condition, mutex, as_the_kernel_counts(deadline, &moved));
}

/* ---- disk ----------------------------------------------------------------------------------------------------- */

/* Writes the path of an open file, and returns its length; 0 if it has none. */
static size_t path_of(int descriptor, char target[PATH_MAX]) {
  char link[64];
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  ssize_t length = readlink(link, target, PATH_MAX - 1);
  target[length < 0 ? 0 : length] = '\0';
  return strlen(target);
}

/* Returns the length of the marker of a directory above an open file; -1 if there is none. */
static off_t marker_length(int descriptor, const char *suffix) {
  struct stat marker;
  char target[PATH_MAX + sizeof ".slow"];
  size_t length = path_of(descriptor, target);
  for (size_t end = length; end > 0; end--) {
    if (end == length || target[end] == '/') {
      strcpy(target + end, suffix);
      if (stat(target, &marker) == 0) {
        return marker.st_size;
      }
    }
  }
  return -1;
}

static int64_t now_millis(void) {
  struct timespec now;
  clock_gettime(CLOCK_BOOTTIME, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* RocksDB's background threads work for all members of a JVM, so one simulated disk must not block them. */
static int is_shared_thread(void) {
  char name[16];
  return simulates && pthread_getname_np(pthread_self(), name, sizeof name) == 0 && strncmp(name, "rocksdb:", 8) == 0;
}

static int is_wal(int descriptor) {
  char target[PATH_MAX];
  size_t length = path_of(descriptor, target);
  return length > 4 && strcmp(target + length - 4, ".log") == 0;
}

/* A write-ahead log may be preallocated: its data ends at the writer's position. */
static void record_synced(int descriptor) {
  struct stat file;
  if (fstat(descriptor, &file) == 0 && S_ISREG(file.st_mode)) {
    off_t position = is_wal(descriptor) ? lseek(descriptor, 0, SEEK_CUR) : 0;
    int64_t length = position > 0 ? position : file.st_size;
    fsetxattr(descriptor, "user.synced", &length, sizeof length, 0);
  }
}

static int is_to_be_torn(int descriptor) {
  int64_t synced;
  off_t least = marker_length(descriptor, ".tear");
  return least > 0 && fgetxattr(descriptor, "user.synced", &synced, sizeof synced) > 0 &&
         lseek(descriptor, 0, SEEK_CUR) - synced >= least;
}

static int sync_hindered(int descriptor, int (*real)(int)) {
  int may_tear = !simulates && is_wal(descriptor) && marker_length(descriptor, ".tear") >= 0;
  int64_t begun = now_millis();
  for (int steps = 0;; steps++) {
    if (marker_length(descriptor, ".fail") > 0) {
      count(&page->syncs_hindered);
      errno = EIO;
      return -1;
    }
    int is_due = now_millis() - begun >= marker_length(descriptor, ".slow") || is_shared_thread();
    if (is_due && !(may_tear && is_to_be_torn(descriptor))) {
      break;
    }
    if (steps == 0) {
      count(&page->syncs_hindered);
    }
    usleep(STEP_MICROS);
  }
  if (simulates || may_tear) {
    record_synced(descriptor);
  }
  return simulates ? 0 : real(descriptor);
}

int fsync(int descriptor) {
  REAL(fsync, NULL)
  return sync_hindered(descriptor, real);
}

int fdatasync(int descriptor) {
  REAL(fdatasync, NULL)
  return sync_hindered(descriptor, real);
}

/* ---- network -------------------------------------------------------------------------------------------------- */

int connect(int descriptor, const struct sockaddr *to, socklen_t length) {
  REAL(connect, NULL)
  union {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
  } moved;
  if (!is_next_door || length > sizeof moved || (to->sa_family != AF_INET && to->sa_family != AF_INET6)) {
    return real(descriptor, to, length);
  }
  memcpy(&moved, to, length);
  uint8_t *host = to->sa_family == AF_INET ? (uint8_t *)&moved.v4.sin_addr : moved.v6.sin6_addr.s6_addr + 12;
  if (host[0] == 127 && host[3] == 1) {
    host[3] = 2;
  }
  return real(descriptor, &moved.any, length);
}
