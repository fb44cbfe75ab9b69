// fork, the waits, process groups, and signals between processes.
#include "contract.h"

#include <linux/capability.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/wait.h>

static int gate[2];  // A child waits until this pipe is closed.
static pid_t first_process;
static volatile int counter;
static siginfo_t last;

pid_t start_child(void (*body)(void)) {
  const pid_t child = fork();
  if (child != 0) return child;
  body();
  _exit(0);
}

long end_of(pid_t child) {
  int status = 0;
  while (waitpid(child, &status, 0) < 0) {
    if (errno != EINTR) return -1;
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : 1000 + WTERMSIG(status);
}

static void pass_gate(void) {
  char byte;
  close(gate[1]);
  while (read(gate[0], &byte, 1) != 0) {
  }
}

static void open_gate(void) {
  close(gate[0]);
  close(gate[1]);
}

static void idle(void) {
  for (;;) pause();
}

static void note(int number, siginfo_t* info, void* context) {
  (void)number;
  (void)context;
  last = *info;
  ++counter;
}

static sigset_t set_of(int number) {
  sigset_t set;
  sigemptyset(&set);
  if (number != 0) sigaddset(&set, number);
  return set;
}

static void catch_blocked(int number) {
  const struct sigaction action = {.sa_sigaction = note, .sa_flags = SA_SIGINFO};
  const sigset_t set = set_of(number);
  sigaction(number, &action, NULL);
  sigprocmask(SIG_BLOCK, &set, NULL);
  counter = 0;
}

static void* sleep_forever(void* unused) {
  idle();
  return unused;
}

static void change_copy(void) {
  SHOW(getppid() == first_process && gettid() == getpid());
  SHOW(alarm(0));
  SHOW(umask(0));
  SHOW(chdir("/"));
  counter = 7;
  _exit(3);
}

static void copies(void) {
  counter = 0;
  alarm(1000);
  const pthread_t other = start_thread(sleep_forever, NULL);
  SHOW(end_of(start_child(change_copy)));
  SHOW(counter + umask(022) + (alarm(0) > 0));
  pthread_cancel(other);
  join_thread(other);
  const pid_t direct = syscall(SYS_fork);
  if (direct == 0) _exit(4);
  SHOW(end_of(direct));
  const pid_t borrower = vfork();
  if (borrower == 0) {
    counter = 9;
    _exit(5);
  }
  SHOW(counter);
  SHOW(end_of(borrower));
  SHOW(end_of(start_child(abort)));
}

static void exit_at_once(void) {}

static void waits(void) {
  int status = 0;
  siginfo_t info = {0};
  struct rusage used;
  SHOW(wait(&status));
  SHOW(pipe(gate));
  const pid_t child = start_child(pass_gate);
  SHOW(waitpid(child, &status, WNOHANG));
  SHOW(waitpid(getpid(), &status, 0));
  SHOW(waitpid(child, &status, 0x100));
  info.si_pid = 1;
  SHOW(waitid(P_ALL, 0, &info, WEXITED | WNOHANG) + info.si_pid);
  SHOW(waitid(P_ALL, 0, &info, WNOHANG));
  open_gate();
  SHOW(waitid(P_PID, child, &info, WEXITED | WNOWAIT));
  SHOW(info.si_pid == child && info.si_code == CLD_EXITED && info.si_signo == SIGCHLD);
  SHOW(kill(child, 0));
  SHOW(wait4(0, &status, WUNTRACED, &used) == child);
  SHOW(kill(child, 0));
  const pid_t victim = start_child(idle);
  SHOW(kill(victim, SIGCONT));
  SHOW(kill(victim, SIGKILL));
  SHOW(waitid(P_PGID, getpgrp(), &info, WEXITED));
  SHOW(info.si_code * 100 + info.si_status);
  signal(SIGCHLD, SIG_IGN);
  start_child(exit_at_once);
  SHOW(wait(&status));
  signal(SIGCHLD, SIG_DFL);
}

static void lead_session(void) {
  SHOW(setpgid(0, getppid() + 1000000));
  SHOW(setsid() == getpid());
  SHOW(getsid(0) == getpid() && getpgrp() == getpid());
  SHOW(setsid());
  SHOW(setpgid(0, 0));
}

static void groups(void) {
  SHOW(end_of(start_child(lead_session)));
  const pid_t leader = start_child(idle);
  const pid_t member = start_child(idle);
  const pid_t outsider = start_child(idle);
  SHOW(getpgid(leader) == getpgrp() && getsid(leader) == getsid(0));
  SHOW(setpgid(leader, 0));
  SHOW(setpgid(member, leader));
  SHOW(setpgid(getppid(), 0));
  SHOW(getpgid(member) == leader);
  SHOW(kill(-leader, SIGTERM));
  SHOW(end_of(-leader));
  SHOW(end_of(-leader));
  SHOW(end_of(-leader));
  SHOW(kill(-leader, 0));
  SHOW(syscall(SYS_tgkill, outsider, outsider, SIGUSR2));
  SHOW(end_of(outsider));
}

static void die_with_parent(void) {
  int number = 0;
  SHOW(prctl(PR_SET_PDEATHSIG, SIGHUP));
  SHOW(prctl(PR_GET_PDEATHSIG, &number) + number);
  open_gate();
  idle();
}

static void leave_orphan(void) {
  pipe(gate);
  start_child(die_with_parent);
  pass_gate();
}

static void orphans(void) {
  int adopts = 0;
  SHOW(prctl(PR_SET_CHILD_SUBREAPER, 1));
  SHOW(prctl(PR_GET_CHILD_SUBREAPER, &adopts) + adopts);
  SHOW(end_of(start_child(leave_orphan)));
  SHOW(end_of(-1));
  prctl(PR_SET_CHILD_SUBREAPER, 0);
}

static void exit_with_6(void) { _exit(6); }
static void signal_parent(void) { kill(getppid(), SIGUSR1); }

static void signals_of_children(void) {
  const sigset_t none = set_of(0);
  const sigset_t of_child = set_of(SIGCHLD);
  catch_blocked(SIGCHLD);
  pid_t child = start_child(exit_with_6);
  SHOW(sigsuspend(&none));
  SHOW(last.si_pid == child && last.si_code == CLD_EXITED);
  SHOW(last.si_status);
  end_of(child);
  struct signalfd_siginfo taken;
  const int file = signalfd(-1, &none, 0);
  SHOW(signalfd(file, &of_child, 0) == file);
  struct pollfd polled = {file, POLLIN, 0};
  SHOW(poll(&polled, 1, 0));
  child = start_child(exit_with_6);
  SHOW(poll(&polled, 1, -1));
  SHOW(read(file, &taken, 8));
  SHOW(read(file, &taken, sizeof taken));
  SHOW(taken.ssi_signo == SIGCHLD && taken.ssi_pid == (unsigned)child && taken.ssi_status == 6);
  close(file);
  end_of(child);
  signal(SIGCHLD, SIG_DFL);
  sigprocmask(SIG_SETMASK, &none, NULL);
}

// The handler must run, although the signal is blocked before and after each call.
static void masks_of_waits(void) {
  const sigset_t none = set_of(0);
  const int epoll = epoll_create1(0);
  struct epoll_event event;
  sigset_t after;
  catch_blocked(SIGUSR1);
  raise(SIGUSR1);
  SHOW(ppoll(NULL, 0, NULL, &none));
  SHOW(counter);
  pid_t child = start_child(signal_parent);
  SHOW(pselect(0, NULL, NULL, NULL, NULL, &none));
  SHOW(last.si_pid == child);
  end_of(child);
  child = start_child(signal_parent);
  SHOW(epoll_pwait(epoll, &event, 1, -1, &none));
  SHOW(counter);
  end_of(child);
  SHOW(epoll_pwait(epoll, &event, 1, 1, &none));
  SHOW(sigprocmask(SIG_SETMASK, &none, &after) + sigismember(&after, SIGUSR1));
  close(epoll);
}

static void timers(void) {
  const sigset_t none = set_of(0);
  const struct itimerspec soon = {{0, 0}, {0, 1000000}};
  const struct itimerspec late = {{7, 0}, {1000, 0}};
  struct itimerspec left;
  struct sigevent event = {.sigev_value = {42}, .sigev_signo = SIGUSR2};
  timer_t timer;
  catch_blocked(SIGUSR2);
  SHOW(timer_create(CLOCK_MONOTONIC, &event, &timer));
  SHOW(timer_settime(timer, 0, &late, NULL) + timer_gettime(timer, &left));
  SHOW(left.it_interval.tv_sec + (left.it_value.tv_sec > 0));
  SHOW(timer_settime(timer, 0, &soon, NULL));
  SHOW(sigsuspend(&none));
  SHOW(last.si_code * 100 + last.si_int);
  SHOW(timer_delete(timer));
  SHOW(timer_delete(timer));
}

static void credentials(void) {
  uid_t ids[3];
  struct __user_cap_header_struct header = {0, 0};
  struct __user_cap_data_struct sets[2];
  SHOW(getresuid(ids, ids + 1, ids + 2) + (ids[1] == geteuid()));
  SHOW(getresgid(ids, ids + 1, ids + 2) + (ids[1] == getegid()));
  SHOW(setuid(getuid()) + setgid(getgid()) + setreuid(-1, getuid()) + setregid(-1, getgid()));
  SHOW(setresuid(-1, getuid(), -1) + setresgid(-1, getgid(), -1));
  SHOW(syscall(SYS_capget, &header, NULL) + (header.version == _LINUX_CAPABILITY_VERSION_3));
  SHOW(syscall(SYS_capget, &header, sets));
  SHOW(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) + prctl(PR_GET_NO_NEW_PRIVS, 0, 0, 0, 0));
  SHOW(prctl(PR_GET_DUMPABLE) + prctl(PR_GET_SECUREBITS));
  SHOW(prctl(PR_SET_DUMPABLE, 0L) + prctl(PR_GET_DUMPABLE));
}

void child_contracts(void) {
  const struct rlimit no_core = {0, 0};
  setrlimit(RLIMIT_CORE, &no_core);
  first_process = getpid();
  copies();
  waits();
  groups();
  orphans();
  signals_of_children();
  masks_of_waits();
  end_of(start_child(timers));
  end_of(start_child(credentials));
}
