#include "contract.h"

#include <dirent.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/uio.h>

static char buffer[200000];

static struct stat status_of(int file) {
  struct stat status = {0};
  fstat(file, &status);
  return status;
}

static void reads_and_writes(void) {
  const int file = create_file("a", "hello");
  SHOW(file);
  SHOW(read(file, buffer, 10));
  SHOW(pwrite(file, "xy", 2, 8));
  SHOW(lseek(file, 0, SEEK_CUR));
  SHOW(lseek(file, -3, SEEK_END));
  SHOW(lseek(file, -30, SEEK_CUR));
  SHOW(lseek(file, 0, 99));
  SHOW(lseek(file, 99, SEEK_DATA));
  SHOW(pread(file, buffer, 100, 1));
  SHOW(pread(file, buffer, 1, -1));
  SHOW(syscall(SYS_pread64, file, 8L, 1L, 0L));
  SHOW(syscall(SYS_write, file, 8L, 1L));
  const struct iovec parts[] = {{buffer, 2}, {buffer + 2, 0}, {buffer + 7, 2}};
  SHOW(writev(file, parts, 3));
  SHOW(preadv(file, parts, 3, 8));
  SHOW(pwritev(file, parts, 3, 12));
  show_file("a");
  SHOW(ftruncate(file, 3));
  SHOW(truncate("a", 6));
  SHOW(ftruncate(file, -1));
  SHOW(fallocate(file, 0, 4, 5));
  SHOW(fallocate(file, 0, 0, 0));
  SHOW(fsync(file));
  SHOW(fdatasync(file));
  SHOW(sync_file_range(file, 0, 0, SYNC_FILE_RANGE_WRITE));
  SHOW(posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED));
  show_file("a");
  SHOW(close(file));
  SHOW(close(file));
}

static void open_flags(void) {
  SHOW(open("missing", O_RDONLY));
  SHOW(open("", O_RDONLY));
  SHOW(open("missing/a", O_WRONLY | O_CREAT, 0600));
  SHOW(open("a/b", O_RDONLY));
  SHOW(open("a/", O_RDONLY));
  SHOW(open("a", O_DIRECTORY));
  SHOW(open("a", O_CREAT | O_EXCL, 0600));
  SHOW(open(".", O_WRONLY));
  SHOW(open(memset(buffer, 'n', 300), O_CREAT, 0600));
  const int reader = open("a", O_RDONLY);
  SHOW(write(reader, "x", 1));
  SHOW(ftruncate(reader, 0));
  const int appender = open("a", O_WRONLY | O_APPEND | O_TRUNC | O_DSYNC);
  SHOW(read(appender, buffer, 1));
  SHOW(write(appender, "12", 2));
  SHOW(pwrite(appender, "3", 1, 0));
  SHOW(lseek(appender, 0, SEEK_CUR));
  SHOW(fcntl(appender, F_GETFL) & (O_ACCMODE | O_APPEND | O_TRUNC | O_DSYNC));
  SHOW(fcntl(appender, F_SETFL, 0));
  SHOW(write(appender, "45", 2));
  show_file("a");
  SHOW(status_of(reader).st_mode);
  SHOW(chmod("a", 0600));
  SHOW(status_of(reader).st_mode);
  SHOW(access("a", R_OK | W_OK));
  SHOW(access("a", X_OK));
  SHOW(readlink("a", buffer, 10));
  SHOW(status_of(creat("private", 0622)).st_mode);
}

static void descriptors(void) {
  const int file = create_file("b", "12345");
  const int copy = fcntl(file, F_DUPFD_CLOEXEC, 40);
  SHOW(copy);
  SHOW(fcntl(copy, F_GETFD));
  SHOW(lseek(copy, 0, SEEK_CUR));
  SHOW(dup2(file, copy));
  SHOW(fcntl(copy, F_GETFD));
  SHOW(dup3(file, file, 0));
  SHOW(dup(41));
  SHOW(isatty(file));
  struct rlimit limit;
  getrlimit(RLIMIT_NOFILE, &limit);
  const struct rlimit low = {3, limit.rlim_max};
  SHOW(setrlimit(RLIMIT_NOFILE, &low));
  SHOW(creat("never", 0600));
  SHOW(setrlimit(RLIMIT_NOFILE, &limit));
  SHOW(access("never", F_OK));
  SHOW(write(open("/dev/null", O_WRONLY), "abc", 3));
  SHOW(read(open("/dev/urandom", O_RDONLY), buffer, 9));
  SHOW(read(open("/bin/sh", O_RDONLY), buffer, 4) == 4 && memcmp(buffer, "\177ELF", 4) == 0);
}

// The order of the entries depends on the file system, so each is looked up by its name.
static void old_listing(const char* wanted) {
  const int directory = open("d", O_RDONLY | O_DIRECTORY);
  const long bytes = syscall(SYS_getdents, directory, buffer, sizeof buffer);
  SHOW(bytes);
  for (long at = 0; at < bytes;) {
    unsigned short length = 0;
    memcpy(&length, buffer + at + 16, sizeof length);
    if (strcmp(buffer + at + 18, wanted) == 0) SHOW(buffer[at + length - 1]);
    at += length;
  }
  close(directory);
}

static void names(void) {
  SHOW(mkdir("d", 0777));
  SHOW(mkdir("d", 0777));
  SHOW(mkdir("e/f", 0777));
  SHOW(mkdir("a", 0777));
  SHOW(mkdir("a/f", 0777));
  const int directory = open("d", O_RDONLY);
  SHOW(mkdirat(directory, "sub/", 0700));
  const int file = create_file("d/./sub/../old", "old");
  const int replaced = create_file("d/new", "new");
  SHOW(status_of(file).st_ino == status_of(replaced).st_ino);
  SHOW(renameat(directory, "old", AT_FDCWD, "d/new"));
  SHOW(status_of(file).st_ino == status_of(openat(directory, "new", O_RDONLY)).st_ino);
  SHOW(status_of(replaced).st_nlink);
  SHOW(pread(replaced, buffer, 9, 0));
  SHOW(rename("d/old", "x"));
  SHOW(rename("d/new", "d/sub"));
  SHOW(rename("d/sub", "d/new"));
  SHOW(rename("d", "d/sub/d"));
  SHOW(rename("d/new", "other/"));
  SHOW(rmdir("d/sub/."));
  SHOW(unlink("d/sub"));
  SHOW(rmdir("d/new"));
  SHOW(rmdir("d"));
  SHOW(read(directory, buffer, 1));
  SHOW(openat(file, "x", O_RDONLY));
  SHOW(fsync(directory));
  struct dirent** entries = NULL;
  for (int i = scandir("d", &entries, NULL, alphasort); i-- > 0;)
    printf("entry %s of type %d\n", entries[i]->d_name, entries[i]->d_type);
  old_listing("new");
  SHOW(fchdir(directory));
  puts(strrchr(realpath("sub/..", buffer), '/'));
  show_file("new");
  SHOW(chdir("new"));
  SHOW(unlink("new"));
  SHOW(unlink("new"));
  SHOW(rmdir("sub"));
  SHOW(chdir(".."));
  struct statvfs space;
  SHOW(statvfs(".", &space) == 0 && space.f_bavail > 0 && space.f_bavail <= space.f_blocks);
}

static int lock(int file, int command, short type, long start, long length) {
  struct flock range = {.l_type = type, .l_start = start, .l_len = length};
  const int result = fcntl(file, command, &range);
  if (command == F_OFD_GETLK)
    printf("lock %d at %ld+%ld, ours: %d\n", range.l_type, range.l_start, range.l_len,
           range.l_pid == getpid());
  return result;
}

static void* wait_for_lock(void* file) {
  return (void*)(long)lock(*(int*)file, F_OFD_SETLKW, F_WRLCK, 0, 0);
}

static void locks(void) {
  const int first = create_file("locked", "");
  int second = open("locked", O_RDWR);
  SHOW(lock(first, F_SETLK, F_WRLCK, 10, 10));
  SHOW(lock(second, F_SETLK, F_WRLCK, 20, 10));
  SHOW(lock(second, F_OFD_GETLK, F_RDLCK, 0, 0));
  SHOW(lock(first, F_SETLK, F_RDLCK, 17, -3));
  SHOW(lock(second, F_OFD_GETLK, F_RDLCK, 15, 0));
  SHOW(lock(second, F_OFD_SETLK, F_RDLCK, 14, 3));
  SHOW(lock(second, F_OFD_SETLK, F_RDLCK, 13, 3));
  SHOW(lock(first, F_SETLK, F_WRLCK, 16, 1));
  SHOW(lock(first, F_SETLK, F_WRLCK, -1, 1));
  SHOW(flock(first, LOCK_SH));
  SHOW(flock(second, LOCK_SH));
  SHOW(flock(second, LOCK_EX | LOCK_NB));
  const pthread_t waiter = start_thread(wait_for_lock, &second);
  const int third = open("locked", O_RDONLY);
  SHOW(lock(third, F_SETLK, F_WRLCK, 0, 1));
  close(third);  // This releases the locks of F_SETLK.
  SHOW(join_thread(waiter));
  SHOW(lock(first, F_OFD_GETLK, F_RDLCK, 5, 1));
  close(first);
  SHOW(flock(second, LOCK_EX | LOCK_NB));
}

static void* append_records(void* shared) {
  const int file = shared != NULL ? *(int*)shared : open("appended", O_WRONLY | O_APPEND);
  for (int i = 0; i < 50; ++i) write(file, buffer, 5000);
  return NULL;
}

static void concurrent_writes(void) {
  int file = create_file("appended", "");
  for (int shares = 1; shares >= 0; --shares) {
    const pthread_t other = start_thread(append_records, shares ? &file : NULL);
    append_records(shares ? &file : NULL);
    join_thread(other);
    SHOW(status_of(file).st_size);
  }
}

static void* drain(void* end) {
  long total = 0;
  char part[kPage];
  for (long count; (count = read(*(int*)end, part, sizeof part)) > 0;) total += count;
  return (void*)total;
}

static int events_of(int file, int patience_ms) {
  struct pollfd polled = {file, POLLIN | POLLOUT, 0};
  poll(&polled, 1, patience_ms);
  return polled.revents;
}

static void pipes(void) {
  int ends[2];
  SHOW(pipe(ends));
  SHOW(events_of(ends[0], 1));
  SHOW(events_of(ends[1], -1));
  SHOW(lseek(ends[0], 0, SEEK_SET));
  SHOW(fsync(ends[1]));
  const pthread_t reader = start_thread(drain, &ends[0]);
  SHOW(write(ends[1], buffer, sizeof buffer));
  close(ends[1]);
  SHOW(join_thread(reader));
  SHOW(events_of(ends[0], 0));
  SHOW(events_of(ends[1], 0));
  SHOW(pipe2(ends, O_NONBLOCK));
  SHOW(read(ends[0], buffer, 1));
  SHOW(write(ends[1], buffer, sizeof buffer));
  SHOW(write(ends[1], buffer, 1));
  close(ends[0]);
  signal(SIGPIPE, SIG_IGN);
  SHOW(write(ends[1], buffer, 1));
  SHOW(socketpair(AF_UNIX, SOCK_STREAM, 0, ends));
  SHOW(write(ends[0], "ab", 2));
  close(ends[0]);
  SHOW(events_of(ends[1], 0));
  SHOW(drain(&ends[1]));
}

void file_contracts(void) {
  reads_and_writes();
  open_flags();
  descriptors();
  names();
  locks();
  concurrent_writes();
  pipes();
}
