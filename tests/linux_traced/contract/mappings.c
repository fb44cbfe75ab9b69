#include "contract.h"

#include <semaphore.h>
#include <setjmp.h>
#include <sys/mman.h>

enum { kReadWrite = PROT_READ | PROT_WRITE };

static sigjmp_buf way_back;
static void* fault_address;

static void on_fault(int number, siginfo_t* info, void* context) {
  (void)context;
  fault_address = info->si_addr;
  siglongjmp(way_back, 100 * number + info->si_code);
}

// Returns 0, or the signal and the code of the fault.
static int fault_of(volatile char* address, int writes) {
  const int fault = sigsetjmp(way_back, 1);
  if (fault != 0) return fault_address == address ? fault : -2;
  const char value = *address;
  if (writes) *address = value;
  return 0;
}

static char* map(int file, long pages, long first_page) {
  return mmap(NULL, pages * kPage, kReadWrite, MAP_SHARED, file, first_page * kPage);
}

static void coherence(void) {
  const int file = create_file("mapped", "abcdefgh");
  char* const first = map(file, 1, 0);
  char* const second = map(open("mapped", O_RDWR), 1, 0);
  first[0] = second[1];
  first[1] = 'X';
  SHOW(second[1]);
  show_file("mapped");
  pwrite(file, "Y", 1, 2);
  first[3] = second[2];
  SHOW(msync(first, 8, MS_SYNC));
  SHOW(msync(first + 1, 1, MS_SYNC));
  first[4] = 'Z';
  SHOW(pread(create_file("source", "12"), second + 5, 2, 0));
  SHOW(write(create_file("copy", ""), first, 10));
  show_file("copy");
  char* const copied = mmap(NULL, kPage, kReadWrite, MAP_PRIVATE, file, 0);
  SHOW(++copied[0]);
  SHOW(madvise(first, kPage, MADV_DONTNEED));
  first[7] = first[6];
  show_file("mapped");
  close(file);
  unlink("mapped");
  SHOW(munmap(first, kPage));
  SHOW(second[7]);
}

static void sizes(void) {
  const int file = create_file("resized", "abc");
  char* pages = map(file, 3, 0);
  SHOW(pages[kPage - 1]);
  SHOW(fault_of(pages + kPage + 5, 0));
  ftruncate(file, 3 * kPage);
  pages[2 * kPage] = 'x';
  SHOW(*map(file, 1, 2));
  ftruncate(file, 1);
  SHOW(pages[1]);
  SHOW(fault_of(pages + 2 * kPage, 1));
  pwrite(file, "y", 1, 4 * kPage);
  SHOW(pages[2 * kPage]);
  pwrite(file, "z", 1, 2 * kPage);
  SHOW(pages[2 * kPage]);
  pages = mremap(pages, 3 * kPage, 5 * kPage, MREMAP_MAYMOVE);
  SHOW(pages[4 * kPage]);
  unsigned char resident = 0;
  SHOW(mlock(pages, kPage));
  SHOW(mincore(pages, kPage, &resident) + resident);
  SHOW(munlock(pages, kPage));
}

static void protection(void) {
  const int file = create_file("protected", "a");
  ftruncate(file, 3 * kPage);
  char* const pages = memset(map(file, 3, 0), 'p', 3 * kPage);
  SHOW(mprotect(pages + kPage, kPage, PROT_READ));
  for (int page = 0; page < 3; ++page) SHOW(fault_of(pages + page * kPage, 1));
  SHOW(pread(file, pages + kPage, 1, 0));
  SHOW(mprotect(pages, kPage, PROT_NONE));
  SHOW(fault_of(pages, 0));
  SHOW(munmap(pages + kPage, kPage));
  SHOW(fault_of(pages + kPage, 0));
  SHOW(msync(pages, 3 * kPage, MS_SYNC));
  SHOW(pages[2 * kPage]);
  const int reader = open("protected", O_RDONLY);
  SHOW(map(reader, 1, 0));
  SHOW(mprotect(mmap(NULL, 1, PROT_READ, MAP_SHARED, reader, 0), 1, kReadWrite));
  SHOW(map(file, 0, 0));
  SHOW(map(99, 1, 0));
  SHOW(fault_of(NULL, 0));
}

static void* post(void* semaphore) { return (void*)(long)sem_post(semaphore); }

static void futex_in_file(void) {
  const int file = create_file("semaphore", "");
  ftruncate(file, kPage);
  sem_t* const semaphore = (sem_t*)map(file, 1, 0);
  sem_init(semaphore, 1, 0);
  const pthread_t poster = start_thread(post, map(file, 1, 0));
  SHOW(sem_wait(semaphore));
  SHOW(join_thread(poster));
}

// It uses more pages than the simulator keeps writable.
static void random_operations(void) {
  enum { kPages = 150, kLength = 5000 };
  const int file = create_file("random", "");
  ftruncate(file, kPages * kPage);
  char* const views[] = {map(file, kPages, 0), map(file, kPages, 0)};
  unsigned seed = 1;
  unsigned sum = 0;
  for (int i = 1; i <= 2000; ++i) {
    const int offset = rand_r(&seed) % (kPages * kPage - kLength);
    const int choice = rand_r(&seed) % 100;
    char* const at = views[i % 2] + offset;
    char bytes[kLength] = {0};
    if (choice < 40)
      memset(at, i, kLength);
    else if (choice < 55)
      pwrite(file, memset(bytes, i, kLength), kLength, offset);
    else if (choice < 75)
      memcpy(bytes, at, kLength);
    else if (choice < 96)
      pread(file, bytes, kLength, offset);
    else if (choice == 96)
      fdatasync(file);
    else if (choice == 97)
      madvise(views[i % 2], offset, MADV_DONTNEED);
    else if (choice == 98)
      posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED);
    else if (ftruncate(file, offset) == 0)
      ftruncate(file, kPages * kPage);
    for (int j = 0; j < kLength; ++j) sum = sum * 31 + bytes[j];
    if (i % 500 == 0) SHOW(sum);
  }
}

void mapping_contracts(void) {
  const struct sigaction action = {.sa_sigaction = on_fault, .sa_flags = SA_SIGINFO};
  sigaction(SIGSEGV, &action, NULL);
  sigaction(SIGBUS, &action, NULL);
  coherence();
  sizes();
  protection();
  signal(SIGSEGV, SIG_DFL);
  signal(SIGBUS, SIG_DFL);
  futex_in_file();
  random_operations();
}
