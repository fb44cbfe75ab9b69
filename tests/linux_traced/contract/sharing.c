// What processes share: open files, locks, memory and futexes.
#include "contract.h"

#include <semaphore.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/shm.h>

enum { kRounds = 20 };

struct Table {
  sem_t ping;
  sem_t pong;
  long total;
};

static int file;
static struct Table* table;

static void use_inherited_file(void) {
  const int own = open("shared", O_RDWR);
  SHOW(write(file, "de", 2));
  SHOW(lockf(file, F_TLOCK, 0));
  SHOW(flock(own, LOCK_EX | LOCK_NB));
  SHOW(flock(file, LOCK_EX | LOCK_NB));
}

static void lock_executable(void) {
  SHOW(flock(open("/proc/self/exe", O_RDONLY), LOCK_EX | LOCK_NB));
}

static void descriptors(void) {
  file = create_file("shared", "abc");
  SHOW(lockf(file, F_LOCK, 0) + flock(file, LOCK_EX));
  end_of(start_child(use_inherited_file));
  SHOW(lseek(file, 0, SEEK_CUR));
  close(file);
  struct flock request = {.l_type = F_WRLCK};
  file = open("/dev/null", O_RDWR);
  SHOW(fcntl(file, F_OFD_GETLK, &request));
  close(file);
  request = (struct flock){.l_type = F_RDLCK};
  SHOW(fcntl(STDOUT_FILENO, F_OFD_GETLK, &request));
  file = open("/proc/self/exe", O_RDONLY);
  flock(file, LOCK_SH);
  end_of(start_child(lock_executable));
  close(file);
}

static struct Table* map_table(int flags) {
  return mmap(NULL, kPage, PROT_READ | PROT_WRITE, MAP_SHARED | flags, file, 0);
}

static void answer(void) {
  for (int round = 0; round < kRounds; ++round) {
    sem_wait(&table->ping);
    table->total *= 2;
    sem_post(&table->pong);
  }
}

static void answer_at_other_address(void) {
  table = map_table(0);
  answer();
}

static long play(void (*partner)(void)) {
  sem_init(&table->ping, 1, 0);
  sem_init(&table->pong, 1, 0);
  table->total = 0;
  const pid_t child = start_child(partner);
  for (int round = 0; round < kRounds; ++round) {
    ++table->total;
    sem_post(&table->ping);
    sem_wait(&table->pong);
  }
  end_of(child);
  return table->total;
}

static void play_in_file(void) {
  SHOW(ftruncate(file, kPage));
  table = map_table(0);
  SHOW(play(answer));
  SHOW(play(answer_at_other_address));
  struct Table copy;
  SHOW(pread(file, &copy, sizeof copy, 0) + copy.total);
  munmap(table, kPage);
  close(file);
}

static void mappings(void) {
  file = -1;
  table = map_table(MAP_ANONYMOUS);
  SHOW(play(answer));
  unsigned char resident = 0;
  SHOW(mincore(table, kPage, &resident) + (resident & 1));
  munmap(table, kPage);
  SHOW(mincore(table, kPage, &resident));
  file = open("/dev/zero", O_RDWR);
  table = map_table(0);
  SHOW(play(answer));
  close(file);
  file = create_file("table", "");
  play_in_file();
  file = memfd_create("table", MFD_CLOEXEC);
  play_in_file();
}

static char name[64];

static void post_named(void) { sem_post(sem_open(name, 0)); }

static void files_in_memory(void) {
  struct stat status;
  snprintf(name, sizeof name, "/drydock-contract-%d", getpid());
  SHOW(shm_open(name, O_RDWR, 0));
  file = shm_open(name, O_RDWR | O_CREAT | O_EXCL, 0666);
  SHOW(shm_open(name, O_RDWR | O_CREAT | O_EXCL, 0666));
  SHOW(write(file, "abc", 3) + fallocate(file, 0, 0, 100) + fsync(file) + fchmod(file, 0640));
  SHOW(fstat(file, &status) + status.st_size + status.st_mode);
  const int reader = shm_open(name, O_RDONLY, 0);
  SHOW(mmap(NULL, kPage, PROT_WRITE, MAP_SHARED, reader, 0));
  puts(mmap(NULL, kPage, PROT_READ, MAP_SHARED, reader, 0));
  close(reader);
  char from[80];
  char to[80];
  snprintf(from, sizeof from, "/dev/shm%s", name);
  snprintf(to, sizeof to, "/dev/shm%s.new", name);
  SHOW(rename(from, to) + access(from, F_OK));
  SHOW(rename(to, from));
  SHOW(shm_unlink(name));
  SHOW(shm_unlink(name));
  play_in_file();
  sem_t* const semaphore = sem_open(name, O_CREAT | O_EXCL, 0600, 0);
  const pid_t child = start_child(post_named);
  SHOW(sem_wait(semaphore));
  SHOW(sem_unlink(name));
  end_of(child);
}

static int segment;

static long attachments(void) {
  struct shmid_ds status;
  return shmctl(segment, IPC_STAT, &status) < 0 ? -1 : (long)status.shm_nattch;
}

static void attach_and_answer(void) {
  SHOW(attachments());
  table = shmat(segment, NULL, 0);
  answer();
}

static void segments(void) {
  const key_t key = 0x44000000 + getpid();
  SHOW(shmget(key, 100, 0));
  SHOW(shmget(IPC_PRIVATE, 0, 0600));
  segment = shmget(key, 100, IPC_CREAT | IPC_EXCL | 0600);
  SHOW(shmget(key, 100, IPC_CREAT | IPC_EXCL | 0600));
  SHOW(shmget(key, 101, 0));
  SHOW(shmget(key, 0, 0) == segment);
  table = shmat(segment, NULL, 0);
  SHOW(play(attach_and_answer));
  SHOW(shmctl(segment, IPC_RMID, NULL));
  SHOW(shmget(key, 0, 0));
  SHOW(attachments());
  SHOW(shmdt(table));
  SHOW(shmdt(table));
  SHOW(attachments());
}

void sharing_contracts(void) {
  descriptors();
  mappings();
  files_in_memory();
  segments();
}
