// Preloaded into a broker, this adds 1 ms to each read that reaches the disk. Reads of different threads overlap.
// BatonMQ reads with pread and preadv. RocketMQ maps its files, so its reads are major page faults.
#define _GNU_SOURCE
#include <errno.h>
#include <linux/perf_event.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#define LATENCY_US 1000

// Sleeps if this thread has read from a disk since its last call. A hole in a sparse file is no such read.
static void wait_if_read(void) {
  static __thread long seen_blocks __attribute__((tls_model("initial-exec")));
  int saved_errno = errno;
  struct rusage usage;
  getrusage(RUSAGE_THREAD, &usage);
  if (usage.ru_inblock > seen_blocks) usleep(LATENCY_US);
  seen_blocks = usage.ru_inblock;
  errno = saved_errno;
}

#define SLOW_CALL(name, number)                                   \
  long slow_##name(long, long, long, long) __asm__(#name);        \
  long slow_##name(long fd, long target, long size, long offset) { \
    long result = syscall(number, fd, target, size, offset, 0);   \
    wait_if_read();                                               \
    return result;                                                \
  }

SLOW_CALL(pread, SYS_pread64)
SLOW_CALL(pread64, SYS_pread64)
SLOW_CALL(preadv, SYS_preadv)
SLOW_CALL(preadv64, SYS_preadv)

static void on_major_fault(int signal) {
  wait_if_read();
}

// The kernel evicts no page that is mapped, so SIGPWR asks this process to drop the pages of its shared mappings.
static sem_t unmap_requests;

static void on_unmap_request(int signal) {
  sem_post(&unmap_requests);
}

static void *unmap_on_request(void *unused) {
  for (;;) {
    if (sem_wait(&unmap_requests) != 0) continue;
    FILE *maps = fopen("/proc/self/maps", "r");
    unsigned long start, end;
    char mode[5];
    while (fscanf(maps, "%lx-%lx %4s%*[^\n]", &start, &end, mode) == 3) {
      if (strcmp(mode, "rw-s") == 0) madvise((void *)start, end - start, MADV_DONTNEED);
    }
    fclose(maps);
  }
}

__attribute__((constructor)) static void slow_down_mapped_files(void) {
  if (strcmp(program_invocation_short_name, "java") != 0) return;
  struct perf_event_attr faults = {
      .size = sizeof faults,
      .type = PERF_TYPE_SOFTWARE,
      .config = PERF_COUNT_SW_PAGE_FAULTS_MAJ,
      .sample_period = 1,
      .inherit = 1,
      .inherit_thread = 1,
      .exclude_kernel = 1,
      .remove_on_exec = 1,
      .sigtrap = 1,
  };
  signal(SIGTRAP, on_major_fault);
  if (syscall(SYS_perf_event_open, &faults, 0, -1, -1, PERF_FLAG_FD_CLOEXEC) < 0) {
    perror("the slow disk needs Linux 5.13 and kernel.perf_event_paranoid <= 2");
    exit(1);
  }
  pthread_t thread;
  sem_init(&unmap_requests, 0, 0);
  signal(SIGPWR, on_unmap_request);
  pthread_create(&thread, NULL, unmap_on_request, NULL);
}
