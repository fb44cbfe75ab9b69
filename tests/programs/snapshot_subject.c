// Keeps state of every kind that a snapshot must copy, and checks all of it in each round. It
// prints "round N", or "broken WHAT". With the argument "vfork" or "private", it cannot be copied.
// With "random", it does not repeat its start.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/shm.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
  kPage = 4096,
  kCounters = 7,
  kRoundUs = 100000,
  kRoundsPerChild = 20,
  kSignalStackBytes = 1 << 16
};

struct Exchange {
  sem_t to_child;
  sem_t to_parent;
};

// The parent and its child each add 1 to every counter in a round.
static long* counters[kCounters];
static struct Exchange* exchange;
static char* wiped;
static char* not_forked;
static sem_t to_thread;
static sem_t from_thread;
static volatile sig_atomic_t alarms;

static void require(bool holds, const char* what) {
  if (!holds) dprintf(STDOUT_FILENO, "broken %s\n", what);
}

static void take(sem_t* semaphore) {
  while (sem_wait(semaphore) != 0) require(errno == EINTR, "semaphore");
}

static void* map(int descriptor, int flags) {
  if (descriptor >= 0) require(ftruncate(descriptor, kPage) == 0, "ftruncate");
  void* const pages = mmap(NULL, kPage, PROT_READ | PROT_WRITE, flags, descriptor, 0);
  require(pages != MAP_FAILED, "mmap");
  return pages;
}

static void make_memory(void) {
  const int closed = memfd_create("closed", 0);
  counters[0] = map(closed, MAP_SHARED);
  close(closed);
  counters[1] = map(memfd_create("open", 0), MAP_SHARED);
  counters[2] = map(-1, MAP_SHARED | MAP_ANONYMOUS);
  counters[3] = map(open("/dev/shm/counter", O_RDWR | O_CREAT | O_TRUNC, 0600), MAP_SHARED);
  counters[4] = map(open("counter", O_RDWR | O_CREAT | O_TRUNC, 0600), MAP_SHARED);
  counters[5] = shmat(shmget(IPC_PRIVATE, kPage, 0600), NULL, 0);
  counters[6] = mmap(NULL, kPage, PROT_READ | PROT_WRITE, MAP_SHARED, open("/dev/zero", O_RDWR), 0);
  exchange = map(-1, MAP_SHARED | MAP_ANONYMOUS);
  sem_init(&exchange->to_child, 1, 0);
  sem_init(&exchange->to_parent, 1, 0);
  wiped = map(-1, MAP_PRIVATE | MAP_ANONYMOUS);
  not_forked = map(-1, MAP_PRIVATE | MAP_ANONYMOUS);
  *wiped = *not_forked = 1;
  require(madvise(wiped, kPage, MADV_WIPEONFORK) == 0, "MADV_WIPEONFORK");
  require(madvise(not_forked, kPage, MADV_DONTFORK) == 0, "MADV_DONTFORK");
}

static void count(void) {
  for (int i = 0; i < kCounters; ++i) ++*counters[i];
}

// Takes a blocked signal that has been pending since the previous round.
static bool take_pending(int signal) {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, signal);
  return sigtimedwait(&set, NULL, &(struct timespec){}) == signal;
}

static void* run_thread(void*) {
  static char stack[kSignalStackBytes];
  sigaltstack(&(stack_t){.ss_sp = stack, .ss_size = sizeof stack}, NULL);
  prctl(PR_SET_NAME, "second");
  __builtin_ia32_ldmxcsr(__builtin_ia32_stmxcsr() | 0x6000);  // It rounds towards zero.
  for (;;) {
    pthread_kill(pthread_self(), SIGUSR2);
    take(&to_thread);
    require(take_pending(SIGUSR2), "the thread's pending signal");
    stack_t present;
    require(sigaltstack(NULL, &present) == 0 && present.ss_sp == stack, "signal stack");
    char name[16] = "";
    require(prctl(PR_GET_NAME, name) == 0 && strcmp(name, "second") == 0, "thread name");
    require((__builtin_ia32_stmxcsr() & 0x6000) == 0x6000, "vector registers");
    sem_post(&from_thread);
  }
  return NULL;
}

static void on_alarm(int) { alarms = alarms + 1; }

static void check_new_child(void) {
  const pid_t child = fork();
  if (child == 0) _exit(*wiped == 0 && msync(not_forked, kPage, MS_ASYNC) != 0 ? 0 : 1);
  int status = -1;
  require(waitpid(child, &status, 0) == child && status == 0, "advice for a fork");
}

static void run_round(long round) {
  kill(getpid(), SIGUSR1);
  kill(getpid(), SIGRTMIN);
  kill(getpid(), SIGRTMIN);
  setitimer(ITIMER_REAL, &(struct itimerval){.it_value.tv_usec = kRoundUs}, NULL);
  while (alarms < round) pause();
  require(take_pending(SIGUSR1) && !take_pending(SIGUSR1), "a pending signal");
  require(take_pending(SIGRTMIN) && take_pending(SIGRTMIN), "queued signals");
  require(!take_pending(SIGUSR2), "the owner of a pending signal");
  count();
  sem_post(&exchange->to_child);
  take(&exchange->to_parent);
  for (int i = 0; i < kCounters; ++i) require(*counters[i] == 2 * round, "shared memory");
  sem_post(&to_thread);
  take(&from_thread);
  require(*wiped == 1 && *not_forked == 1, "private memory");
  if (round % kRoundsPerChild == 0) check_new_child();
}

static void* stay_in_vfork(void*) {
  if (vfork() == 0) syscall(SYS_pause);
  return NULL;
}

int main(int count_of_words, char** words) {
  const char* const mode = count_of_words > 1 ? words[1] : "";
  sigset_t blocked;
  sigfillset(&blocked);
  sigdelset(&blocked, SIGTERM);
  sigprocmask(SIG_SETMASK, &blocked, NULL);
  make_memory();
  if (fork() == 0) {
    for (;;) {
      take(&exchange->to_child);
      count();
      sem_post(&exchange->to_parent);
    }
  }
  pthread_t thread;
  pthread_create(&thread, NULL, run_thread, NULL);
  if (strcmp(mode, "vfork") == 0) pthread_create(&thread, NULL, stay_in_vfork, NULL);
  if (strcmp(mode, "private") == 0) map(memfd_create("private", 0), MAP_PRIVATE);
  if (strcmp(mode, "random") == 0) {
    unsigned long number = 0;
    __asm__ volatile("rdrand %0" : "=r"(number));
    dprintf(STDOUT_FILENO, "number %lu\n", number);
  }
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = on_alarm}, NULL);
  sigdelset(&blocked, SIGALRM);
  sigprocmask(SIG_SETMASK, &blocked, NULL);
  for (long round = 1;; ++round) {
    run_round(round);
    dprintf(STDOUT_FILENO, "round %ld\n", round);
  }
}
