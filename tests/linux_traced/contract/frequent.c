// The tracer redirects the site of a frequent call (sim/traced/posted_calls.hpp). Each test here
// first makes its call often, and then meets a special case.
#include "contract.h"

#include <linux/futex.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <sys/mman.h>

enum { kOften = 100 };
static const struct timespec kMoment = {0, 1000};

// It makes a futex call. The copy lies near the C library, because only such a site is redirected.
static long (*futex_nearby)(void* word, int operation, int value, const void* timeout);

static void* place_code(const char* code, size_t size) {
  char* const page =
      mmap(NULL, kPage, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  for (size_t i = 0; i < size; ++i) page[i] = code[i];
  return page;
}

static void futex_arguments(void) {
  // mov %rcx, %r10; mov $SYS_futex, %eax; syscall; ret
  static const char kCode[] = "\x49\x89\xca\xb8\xca\0\0\0\x0f\x05\xc3";
  futex_nearby = place_code(kCode, sizeof kCode);
  long sum = 0;
  for (int word = 0; word < kOften; ++word)
    sum += futex_nearby(&word, FUTEX_WAIT, word / 2 * 2, &kMoment);
  SHOW(sum);
  int word = 0;
  const struct timespec invalid = {0, -1};
  SHOW(futex_nearby(NULL, FUTEX_WAIT, 0, NULL));
  SHOW(futex_nearby(&word, FUTEX_WAIT, 0, (void*)8));
  SHOW(futex_nearby(&word, FUTEX_WAIT, 0, &invalid));
  SHOW(futex_nearby(&word, FUTEX_WAKE, 1, (void*)8));
  int* const mapped = mmap(NULL, kPage, PROT_READ, MAP_SHARED, create_file("futex", "\1"), 0);
  SHOW(futex_nearby(mapped, FUTEX_WAIT, 1, &kMoment));
}

static void similar_instruction(void) {
  // mov $SYS_getpid, %eax; mov $SYS_getpid, %r8d; syscall; mov %r8, %rax; ret
  static const char kCode[] = "\xb8\x27\0\0\0\x41\xb8\x27\0\0\0\x0f\x05\x4c\x89\xc0\xc3";
  long (*const call)(long, long, long, long, long) = place_code(kCode, sizeof kCode);
  long sum = 0;
  for (int i = 0; i < kOften; ++i) sum += call(0, 0, 0, 0, 0);
  SHOW(sum);
}

static atomic_int handled;
static atomic_int waits;

static void call_in_handler(int signal) {
  futex_nearby(&signal, FUTEX_WAIT, signal, &kMoment);
  ++handled;
}

static void* wait_nearby(void* word) {
  const long result = futex_nearby(word, FUTEX_WAIT, 0, NULL);
  waits = 0;
  return (void*)result;
}

static void interruption(int flags) {
  const struct sigaction action = {.sa_handler = call_in_handler, .sa_flags = flags};
  for (int i = 0; i < kOften; ++i) sigaction(SIGUSR1, &action, NULL);
  int word = 0;
  handled = 0;
  waits = 1;
  const pthread_t waiter = start_thread(wait_nearby, &word);
  for (; waits; nanosleep(&kMoment, NULL)) {
    if (flags == SA_RESTART && handled > kOften) word = 1;
    const int before = handled;
    pthread_kill(waiter, SIGUSR1);
    while (waits && handled == before) nanosleep(&kMoment, NULL);
  }
  SHOW(join_thread(waiter));
}

static void* take_forever(void* semaphore) {
  while (sem_wait(semaphore) == 0) ++handled;
  return NULL;
}

static void cancellation(void) {
  sem_t semaphore;
  sem_init(&semaphore, 0, 0);
  const pthread_t taker = start_thread(take_forever, &semaphore);
  for (handled = 0; handled < kOften; nanosleep(&kMoment, NULL)) sem_post(&semaphore);
  pthread_cancel(taker);
  SHOW(join_thread(taker) == (long)PTHREAD_CANCELED);
}

static void* compare_ids(void* unused) {
  return syscall(SYS_gettid) == gettid() ? (void*)1 : unused;
}

void frequent_contracts(void) {
  sigset_t none;
  sigemptyset(&none);
  pthread_sigmask(SIG_SETMASK, &none, NULL);
  futex_arguments();
  similar_instruction();
  interruption(0);
  interruption(SA_RESTART);
  cancellation();
  SHOW(join_thread(start_thread(compare_ids, NULL)));
  SHOW(compare_ids(NULL));
}
