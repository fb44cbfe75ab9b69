// Links, FIFOs, and the attributes of files.
#include "contract.h"

#include <poll.h>
#include <sys/time.h>
#include <utime.h>

static struct stat status;

static void show_link(const char* path) {
  char target[64] = "";
  SHOW(readlink(path, target, sizeof target - 1));
  puts(target);
}

static void hard_links(void) {
  close(create_file("first", "text"));
  SHOW(link("first", "second"));
  SHOW(link("first", "second"));
  SHOW(link("missing", "third"));
  SHOW(link(".", "third"));
  SHOW(stat("second", &status) + status.st_nlink);
  SHOW(rename("first", "second") + access("first", F_OK));
  SHOW(unlink("first"));
  SHOW(stat("second", &status) + status.st_nlink);
  show_file("second");
}

static void symbolic_links(void) {
  mkdir("outer", 0777);
  mkdir("outer/inner", 0777);
  SHOW(symlink("outer/inner", "short"));
  SHOW(symlink("outer", "short"));
  SHOW(symlinkat("../../second", AT_FDCWD, "short/back"));
  show_link("outer/inner/back");
  show_link("second");
  show_file("short/back");
  SHOW(access("short/../inner", F_OK));
  SHOW(lstat("short", &status) + status.st_mode + status.st_size);
  SHOW(lstat("short/", &status) + S_ISDIR(status.st_mode));
  SHOW(open("short/back", O_RDONLY | O_NOFOLLOW));
  SHOW(rmdir("short"));
  SHOW(rmdir("short/"));
  SHOW(rename("short/", "long"));
  SHOW(linkat(AT_FDCWD, "short/back", AT_FDCWD, "followed", AT_SYMLINK_FOLLOW));
  SHOW(lstat("followed", &status) + S_ISREG(status.st_mode));
  SHOW(link("short/back", "kept") + lstat("kept", &status) + S_ISLNK(status.st_mode));
  symlink("later", "dangling");
  SHOW(stat("dangling", &status));
  SHOW(open("dangling", O_RDWR | O_CREAT | O_EXCL, 0600));
  SHOW(mkdir("dangling", 0777));
  close(create_file("dangling", "made"));
  show_file("later");
  SHOW(rename("dangling", "moved") + unlink("moved") + access("later", F_OK));
  symlink("loop", "loop");
  SHOW(open("loop", O_RDONLY));
  symlink("/bin/sh", "shell");
  SHOW(access("shell", X_OK));
  SHOW(chdir("short") + rename("../../outer", "../../renamed") + access("back", F_OK) +
       chdir("../.."));
}

static void attributes(void) {
  const struct timespec exact[] = {{1, 0}, {2000, 5}};
  const struct timespec omitted[] = {{1, 0}, {0, UTIME_OMIT}};
  const struct timeval coarse[] = {{1, 0}, {3000, 7}};
  const struct utimbuf whole = {1, 4000};
  const int file = create_file("dated", "");
  SHOW(utimensat(AT_FDCWD, "dated", exact, 0) + futimens(file, omitted));
  SHOW(stat("dated", &status) + status.st_mtim.tv_sec + status.st_mtim.tv_nsec);
  SHOW(syscall(SYS_utimes, "dated", coarse) + stat("dated", &status) + status.st_mtim.tv_nsec);
  SHOW(syscall(SYS_utime, "dated", &whole) + stat("dated", &status) + status.st_mtim.tv_sec);
  SHOW(write(file, "a", 1) + fstat(file, &status) + (status.st_mtim.tv_sec > 4000));
  for (long seconds = -3600; seconds < 5000000000; seconds += 4200000000) {
    const struct timespec far[] = {{1, 0}, {seconds, 9}};
    SHOW(futimens(file, far) + fstat(file, &status) + status.st_mtim.tv_sec +
         status.st_mtim.tv_nsec);
  }
  SHOW(utimensat(AT_FDCWD, "missing", NULL, 0));
  SHOW(chown("dated", getuid(), -1) + lchown("loop", -1, getgid()));
  SHOW(fchownat(AT_FDCWD, "missing", -1, -1, 0));
  SHOW(syncfs(file));
  close(file);
}

static void write_to_fifo(void) { write(open("fifo", O_WRONLY), "abc", 3); }

static void fifos(void) {
  char bytes[8];
  SHOW(mkfifo("fifo", 0666));
  SHOW(syscall(SYS_mknod, "fifo", S_IFIFO | 0666, 0));
  SHOW(stat("fifo", &status) + status.st_mode);
  SHOW(open("fifo", O_WRONLY | O_NONBLOCK));
  struct pollfd polled = {open("fifo", O_RDONLY | O_NONBLOCK), POLLIN, 0};
  SHOW(poll(&polled, 1, 0) + read(polled.fd, bytes, sizeof bytes));
  close(open("fifo", O_WRONLY));
  SHOW(poll(&polled, 1, 0) + polled.revents);
  close(polled.fd);
  const pid_t child = start_child(write_to_fifo);
  const int reader = open("fifo", O_RDONLY);
  SHOW(read(reader, bytes, sizeof bytes));
  SHOW(read(reader, bytes, sizeof bytes));
  close(reader);
  end_of(child);
}

static int are_same(int first, int second) {
  struct stat other;
  fstat(first, &status);
  fstat(second, &other);
  return status.st_dev == other.st_dev && status.st_ino == other.st_ino;
}

// diff(1) reads nothing from two files that seem to be one, and grep(1) writes nothing to
// /dev/null.
static void identities(void) {
  int first[2];
  int second[2];
  char path[32];
  pipe(first);
  pipe(second);
  SHOW(are_same(first[0], first[1]) * 10 + are_same(first[0], second[0]));
  SHOW(are_same(STDOUT_FILENO, open("/dev/null", O_RDONLY)));
  SHOW(are_same(open("/etc/passwd", O_RDONLY), open("/etc/group", O_RDONLY)));
  write(first[1], "through /dev/fd", 15);
  close(first[1]);
  snprintf(path, sizeof path, "/dev/fd/%d", dup2(first[0], 50));
  show_file(path);
  snprintf(path, sizeof path, "/proc/self/fd/%d",
           dup2(create_file("opened", "from its start"), 50));
  show_file(path);
  unlink("opened");
  show_file(path);
  show_file(path);
  snprintf(path, sizeof path, "/proc/%d", getppid());
  SHOW(access(path, F_OK));
}

// ln -sfn, tar and lchmod(3) rely on these.
static void paths_of_links(void) {
  SHOW(symlink("renamed", "current"));
  SHOW(open("current", O_PATH | O_DIRECTORY | O_NOFOLLOW));
  SHOW(fstat(open("current", O_PATH | O_NOFOLLOW), &status) + S_ISLNK(status.st_mode));
  SHOW(fstat(open("loop", O_PATH | O_NOFOLLOW), &status) + S_ISLNK(status.st_mode));
  SHOW(fstat(open("/bin/sh", O_PATH | O_NOFOLLOW), &status) + S_ISLNK(status.st_mode));
  SHOW(fstat(open("fifo", O_PATH), &status) + S_ISFIFO(status.st_mode));
  SHOW(fchmodat(AT_FDCWD, "current", 0700, AT_SYMLINK_NOFOLLOW));
  SHOW(fchmodat(AT_FDCWD, "second", 0600, AT_SYMLINK_NOFOLLOW));
  SHOW(stat("second", &status) + status.st_mode);
}

static void ends_of_paths(void) {
  SHOW(rename("renamed/.", "other"));
  SHOW(rename("renamed/inner/..", "other"));
  SHOW(symlink("second", "absent/"));
  SHOW(link("second", "absent/"));
  SHOW(mkfifo("absent/", 0600));
  SHOW(mkdir("absent/.", 0700));
  SHOW(mkdir("renamed/.", 0700));
  SHOW(mkdir("second/", 0700));
  SHOW(symlink("absent", "ahead") + mkdir("ahead/", 0700));
  SHOW(access("absent", F_OK));
}

static void lose_directory(void) {
  char path[kPage];
  SHOW(mkdir("doomed", 0777) + chdir("doomed") + rmdir("../doomed") + mkdir("../doomed", 0777));
  SHOW(open("file", O_RDWR | O_CREAT, 0600));
  SHOW(syscall(SYS_getcwd, path, sizeof path));
  SHOW(chdir("..") + access("doomed", F_OK));
}

// Returns how many bytes a new pipe of this size takes in writes of this length.
static long capacity(int size, int length) {
  static const char bytes[3 * kPage];
  int ends[2];
  long total = 0;
  pipe2(ends, O_NONBLOCK);
  SHOW(fcntl(ends[0], F_SETPIPE_SZ, size) + fcntl(ends[1], F_GETPIPE_SZ));
  for (long count; (count = write(ends[1], bytes, length)) > 0;) total += count;
  SHOW(fcntl(ends[0], F_SETPIPE_SZ, 0));
  close(ends[0]);
  close(ends[1]);
  return total;
}

static void capacities(void) {
  SHOW(capacity(65536, 100));
  SHOW(capacity(65536, 2049));
  SHOW(capacity(65536, 5000));
  SHOW(capacity(1, 3 * kPage));
  SHOW(capacity(100000, kPage));
}

void link_contracts(void) {
  hard_links();
  symbolic_links();
  attributes();
  fifos();
  capacities();
  ends_of_paths();
  end_of(start_child(identities));
  end_of(start_child(paths_of_links));
  end_of(start_child(lose_directory));
}
