// execve, scripts, and what a new executable inherits.
#include "contract.h"

#include <dirent.h>
#include <spawn.h>
#include <sys/wait.h>

enum { kKept = 20, kClosed = 21, kRange = 30 };

static char self[4096];

static void show_inheritance(const char* process) {
  sigset_t set;
  struct sigaction action;
  SHOW(getpid() == atoi(process) && gettid() == getpid());
  SHOW(strcmp(getenv("NAME"), "value"));
  SHOW(lseek(kKept, 0, SEEK_CUR));
  SHOW(fcntl(kClosed, F_GETFD));
  SHOW(sigaction(SIGHUP, NULL, &action) + (action.sa_handler == SIG_IGN));
  SHOW(sigaction(SIGINT, NULL, &action) + (action.sa_handler == SIG_DFL));
  SHOW(sigprocmask(SIG_BLOCK, NULL, &set) + sigismember(&set, SIGUSR2));
  SHOW(sigpending(&set) + sigismember(&set, SIGUSR2));
  SHOW(alarm(0) > 0);
  SHOW(umask(0));
}

int run_as_helper(char** arguments) {
  char byte;
  if (strcmp(arguments[1], "inherit") == 0) {
    show_inheritance(arguments[2]);
  } else if (strcmp(arguments[1], "remove") == 0) {
    SHOW(open("copy", O_WRONLY));
    SHOW(unlink("copy"));
    execl("/proc/self/exe", "helper", "after its removal", NULL);
  } else if (strcmp(arguments[1], "wait") == 0) {
    close(kRange);
    return (int)read(kKept, &byte, 1);
  } else {
    for (char** each = arguments + 1; *each != NULL; ++each) printf("[%s]", *each);
    putchar('\n');
  }
  return 8;
}

static void* execute_from_thread(void* unused) {
  char process[16];
  snprintf(process, sizeof process, "%d", getpid());
  char* const arguments[] = {"helper", "inherit", process, NULL};
  char* const environment[] = {"NAME=value", NULL};
  raise(SIGUSR2);
  execve("/proc/self/exe", arguments, environment);
  return unused;
}

static void pass_state_on(void) {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGUSR2);
  sigprocmask(SIG_BLOCK, &set, NULL);
  dup2(create_file("inherited", "abc"), kKept);
  dup3(kKept, kClosed, O_CLOEXEC);
  signal(SIGHUP, SIG_IGN);
  signal(SIGINT, exit);
  alarm(1000);
  umask(027);
  join_thread(start_thread(execute_from_thread, NULL));
}

// Returns the errno of a failed start, or the status.
static long spawned(const char* path) {
  char* const arguments[] = {"name", "a b", "", NULL};
  pid_t child = 0;
  const int error = posix_spawn(&child, path, NULL, NULL, arguments, NULL);
  return error != 0 ? -100 - error : end_of(child);
}

static void create_script(const char* path, const char* interpreter, const char* rest) {
  const int file = create_file(path, "#!");
  dprintf(file, "%s%s\n", interpreter, rest);
  fchmod(file, 0755);
  close(file);
}

static void copy_self(const char* path) {
  char bytes[kPage];
  const int from = open(self, O_RDONLY);
  const int to = open(path, O_WRONLY | O_CREAT, 0755);
  for (long count; (count = read(from, bytes, sizeof bytes)) > 0;) write(to, bytes, count);
  close(from);
  close(to);
}

static void execute_copy(void) { execl("copy", "helper", "remove", NULL); }

static void executables(void) {
  static char huge[200000];
  char* const too_long[] = {memset(huge, 'x', sizeof huge - 1), NULL};
  SHOW(execve(self, too_long, NULL));
  SHOW(spawned(self));
  SHOW(spawned("missing"));
  SHOW(spawned("."));
  close(create_file("text", "echo"));
  SHOW(spawned("text"));
  chmod("text", 0755);
  SHOW(spawned("text"));
  close(create_file("text", "\177ELF and no more"));
  SHOW(spawned("text"));
  create_script("script", self, " \tone  argument ");
  SHOW(spawned("script"));
  create_script("nested", " ./script", "");
  SHOW(spawned("./nested"));
  create_script("endless", "./endless", "");
  SHOW(spawned("endless"));
  create_script("orphaned", "/missing", "");
  SHOW(spawned("orphaned"));
  create_script("blank", "", " ");
  SHOW(spawned("blank"));
  copy_self("copy");
  SHOW(spawned("copy"));
  const int writer = open("copy", O_WRONLY);
  SHOW(spawned("copy"));
  close(writer);
  SHOW(end_of(start_child(execute_copy)));
  SHOW(WEXITSTATUS(system("echo a | cat; exit 3")));
}

static int locked_file;
static int gate[2];
static int started[2];

static long holder_of(int file) {
  struct flock request = {.l_type = F_WRLCK};
  fcntl(file, F_GETLK, &request);
  return request.l_type == F_UNLCK ? 0 : request.l_pid;
}

static void lock_and_execute(void) {
  lockf(locked_file, F_LOCK, 0);
  dup2(gate[0], kKept);
  dup2(started[1], kRange);
  execl(self, "helper", "wait", NULL);
}

static void locks_across_exec(void) {
  char byte;
  locked_file = create_file("locked-by-child", "");
  pipe2(gate, O_CLOEXEC);
  pipe2(started, O_CLOEXEC);
  const pid_t child = start_child(lock_and_execute);
  close(started[1]);
  SHOW(read(started[0], &byte, 1));
  SHOW(holder_of(locked_file) == child);
  SHOW(setpgid(child, 0));
  close(gate[1]);
  SHOW(lockf(locked_file, F_LOCK, 0));
  SHOW(end_of(child));
  close(gate[0]);
  close(started[0]);
  close(locked_file);
}

static int listed_from(int first) {
  int count = 0;
  DIR* const directory = opendir("/proc/self/fd");
  for (const struct dirent* each; (each = readdir(directory)) != NULL;)
    count += atoi(each->d_name) >= first;
  closedir(directory);
  return count;
}

static void ranges(void) {
  closefrom(100);
  for (int number = 100; number < 104; ++number) dup2(STDIN_FILENO, number);
  SHOW(listed_from(100));
  SHOW(syscall(SYS_close_range, 101, 100, 0));
  SHOW(syscall(SYS_close_range, 100, 101, 4 /* CLOSE_RANGE_CLOEXEC */));
  SHOW(fcntl(101, F_GETFD) * 10 + fcntl(102, F_GETFD));
  SHOW(syscall(SYS_close_range, 101, ~0U, 0));
  SHOW(listed_from(100));
  close(100);
}

void exec_contracts(void) {
  readlink("/proc/self/exe", self, sizeof self - 1);
  SHOW(end_of(start_child(pass_state_on)));
  executables();
  locks_across_exec();
  ranges();
}
