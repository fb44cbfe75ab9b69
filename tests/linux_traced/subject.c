// The program under test for faults and refusals. Its arguments are steps, which it runs in order.
// A step is NAME or NAME=VALUE. After the step "thread", a second thread runs the steps up to
// "end".
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

enum { kPage = 4096 };

static int file;
static volatile char* mapped;
static long mapped_pages;
static volatile long counter;

static int is(const char* step, const char* name) {
  return strcspn(step, "=") == strlen(name) && strncmp(step, name, strlen(name)) == 0;
}

static void map_file(long pages) {
  file = open("/data", O_RDWR | O_CREAT, 0600);
  if (lseek(file, 0, SEEK_END) == 0 && ftruncate(file, pages * kPage) == 0) fsync(file);
  mapped = mmap(NULL, pages * kPage, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  mapped_pages = pages;
}

static void fill_pages(char value) {
  for (long page = 0; page < mapped_pages; ++page) mapped[page * kPage] = value;
}

static void sum_pages(void) {
  long sum = 0;
  for (long page = 0; page < mapped_pages; ++page) sum += mapped[page * kPage];
  printf("!%ld\n", sum);
}

static void sleep_on_wall_clock(long seconds) {
  const struct timespec due = {time(NULL) + seconds, 0};
  clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &due, NULL);
}

static void say_signal(int number) { printf("!signal %d\n", number); }
static void ignore_signal(int number) { (void)number; }

static void wait_for_semaphore(sem_t* semaphore) {
  sem_init(semaphore, 1, 0);
  sem_wait(semaphore);
}

static void print_random(void) {
  long value = 0;
  getrandom(&value, sizeof value, 0);
  printf("!%lx %lx %p %llx\n", value, *(long*)getauxval(AT_RANDOM), (void*)&value,
         __builtin_ia32_rdtsc());
}

// Prints how many of the attempts to change the file have succeeded.
static void change_file(const char* path) {
  char beside[kPage];
  snprintf(beside, sizeof beside, "%s.new", path);
  const int reader = open(path, O_RDONLY);
  void* const view = mmap(NULL, 1, PROT_READ, MAP_SHARED, reader, 0);
  int count = write(open(path, O_WRONLY | O_CREAT, 0600), "x", 1) == 1;
  count += open(path, O_RDONLY | O_TRUNC) >= 0;
  count += write(reader, "x", 1) == 1;
  count += ftruncate(reader, 0) == 0;
  count += fchmod(reader, 0) == 0;
  count += mprotect(view, 1, PROT_WRITE) == 0;
  count += mmap(NULL, 1, PROT_WRITE, MAP_SHARED, reader, 0) != MAP_FAILED;
  count += truncate(path, 0) == 0;
  count += chmod(path, 0) == 0;
  count += rename(path, beside) == 0;
  count += unlink(path) == 0;
  count += mkdir(beside, 0700) == 0;
  printf("!%d changes\n", count);
}

static struct sockaddr_in address_of(const char* name_and_port) {
  const struct hostent* const host =
      gethostbyname(strndupa(name_and_port, strcspn(name_and_port, ":")));
  if (host == NULL) exit(98);
  return (struct sockaddr_in){
      AF_INET, htons(atoi(strchr(name_and_port, ':') + 1)), *(struct in_addr*)host->h_addr, {0}};
}

static void connect_to(struct sockaddr_in address) {
  file = socket(AF_INET, SOCK_STREAM, 0);
  if (connect(file, (struct sockaddr*)&address, sizeof address) != 0) printf("!%m\n");
}

static void accept_at(struct sockaddr_in address) {
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(listener, (struct sockaddr*)&address, sizeof address) != 0) printf("!%m\n");
  listen(listener, 1);
  file = accept(listener, NULL, NULL);
}

static void transfer(int sends, long count) {
  static char bytes[16 << 20];
  const long done =
      sends ? send(file, bytes, count, MSG_NOSIGNAL) : recv(file, bytes, count, MSG_WAITALL);
  printf(done < 0 ? "!%m\n" : "!%s %ld\n", sends ? "sent" : "received", done);
}

static void insist_on_sync(void) {
  int failures = 0;
  while (pwrite(file, "a", 1, 0) < 0 || fdatasync(file) != 0) ++failures;
  printf("!%s\n", failures > 16 && failures < 50 ? "dozens" : "other");
}

static void count_up_to(long end) {
  for (long i = 0; i != end; ++i) {
  }
}

static void spin_until(volatile char* flag) {
  while (*flag == 0) {
  }
}

static void fork_without_end(void) {
  for (;;) {
    if (vfork() == 0) _exit(0);
    wait(NULL);
  }
}

static void lock_robust_mutex(void) {
  pthread_mutexattr_t kind;
  pthread_mutexattr_init(&kind);
  pthread_mutexattr_setrobust(&kind, PTHREAD_MUTEX_ROBUST);
  pthread_mutexattr_setpshared(&kind, PTHREAD_PROCESS_SHARED);
  pthread_mutex_init((pthread_mutex_t*)mapped, &kind);
  pthread_mutex_lock((pthread_mutex_t*)mapped);
}

static void run_step(const char* step) {
  const char* const text = strchr(step, '=') ? strchr(step, '=') + 1 : "";
  const long number = atol(text);
  sem_t semaphore;
  // clang-format off
  if (is(step, "say")) printf("!%s\n", text);
  else if (is(step, "exit")) exit((int)number);
  else if (is(step, "abort")) abort();
  else if (is(step, "name")) pthread_setname_np(pthread_self(), text);
  else if (is(step, "sleep")) usleep(number * 1000);
  else if (is(step, "wall-sleep")) sleep_on_wall_clock(number);
  else if (is(step, "wait")) wait_for_semaphore(mapped ? (sem_t*)mapped : &semaphore);
  else if (is(step, "idle")) pause();
  else if (is(step, "probe")) printf("!%d\n", kill((pid_t)number, 0));
  else if (is(step, "need-release")) exit(counter == 0);
  else if (is(step, "catch")) sysv_signal((int)number, say_signal);
  else if (is(step, "swallow")) signal((int)number, ignore_signal);
  else if (is(step, "random")) print_random();
  else if (is(step, "map")) map_file(number);
  else if (is(step, "store")) mapped[0] = (char)number;
  else if (is(step, "load")) printf("!%d\n", mapped[0]);
  else if (is(step, "fill")) fill_pages((char)number);
  else if (is(step, "sum")) sum_pages();
  else if (is(step, "msync")) msync((void*)mapped, number * kPage, MS_SYNC);
  else if (is(step, "msync-async")) msync((void*)mapped, number * kPage, MS_ASYNC);
  else if (is(step, "write-synced")) write(open("/data", O_WRONLY | O_DSYNC), &number, 1);
  else if (is(step, "insist")) insist_on_sync();
  else if (is(step, "lock")) lockf(file, F_LOCK, 0);
  else if (is(step, "spin")) spin_until(mapped ? mapped : (volatile char*)&counter);
  else if (is(step, "release")) counter = 1;
  else if (is(step, "count")) count_up_to(number);
  else if (is(step, "call")) syscall(number, 0L, 0L, 0L, 0L);
  else if (is(step, "forks")) fork_without_end();
  else if (is(step, "post")) sem_post((sem_t*)mapped);
  else if (is(step, "robust")) lock_robust_mutex();
  else if (is(step, "change")) change_file(text);
  else if (is(step, "connect")) connect_to(address_of(text));
  else if (is(step, "accept")) accept_at(address_of(text));
  else if (is(step, "send")) transfer(1, number);
  else if (is(step, "receive")) transfer(0, number);
  else exit(99);
  // clang-format on
}

static void* run_steps(void* first) {
  for (char** step = first; *step != NULL && !is(*step, "end"); ++step) {
    if (!is(*step, "thread")) {
      run_step(*step);
      continue;
    }
    pthread_t thread;
    pthread_create(&thread, NULL, run_steps, step + 1);
    while (!is(*step, "end")) ++step;
  }
  return NULL;
}

int main(int count, char** arguments) {
  if (count > 1) run_steps(arguments + 1);
  return 0;
}
