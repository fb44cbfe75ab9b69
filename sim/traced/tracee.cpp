#include "sim/traced/tracee.hpp"

#include <asm/prctl.h>
#include <elf.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/uio.h>
#include <sys/wait.h>

#include <filesystem>

#include "engine/types/present.hpp"
#include "sim/traced/embedded.hpp"

namespace drydock::sim::traced {
namespace {

constexpr unsigned kCodeSegment64 = 0x33;
constexpr const char* kArgumentInMapping = "with a name or a structure inside a mapped file";

// Turns a posted call into an ordinary stop at its site.
void leave_stub(RealThread& thread) {
  if (std::exchange(thread.posted_from, 0) == 0) return;
  const user_regs_struct wanted = thread.registers;
  trace(PTRACE_GETREGS, thread.id, 0L, &thread.registers);
  thread.registers.rip = wanted.rip;
  thread.registers.orig_rax = wanted.orig_rax;
  if (std::exchange(thread.edited, true)) thread.registers.rax = wanted.rax;
}

// The tracer and the thread never run together, and waking another core would double the cost of a
// stop. A refusal only costs that time.
void bring_to_own_core(RealThread& thread) {
  const int core = sched_getcpu();
  if (std::exchange(thread.core, core) != core) CoreBinding::bind(thread.id, core);
}

}  // namespace

SharedBytes random_bytes(RandomStream& random, Word count) {
  SharedBytes bytes = SharedBytes::allocate(count);
  for (std::byte& each : bytes.writable()) each = static_cast<std::byte>(random.next());
  return bytes;
}

Tracee::Tracee(Tracer& tracer, const Executable& executable, RandomStream& random)
    : tracer_(tracer),
      fixed_(shared_.get(), 0, kFixedBytes + kAllStubsBytes),
      child_(executable, shared_.get()),
      posted_(fixed_.data()) {
  first_.id = first_.process = child_.id();
  size_shared_memory();
  // Linux sends another signal if it fails to load the executable at a late stage.
  if (const int status = wait_for(first_); WSTOPSIG(status) != SIGTRAP)
    throw Died{WSTOPSIG(status)};
  trace(PTRACE_SETOPTIONS, first_.id, 0L, kTraceOptions);
  trace(PTRACE_GETREGS, first_.id, 0L, &first_.registers);
  if (first_.registers.cs != kCodeSegment64)
    throw GiveUp{executable.path + " is a 32-bit program; build it for x86-64"};
  set_blocked_signals(first_, 0);
  edit_auxiliary_vector(random);
  map_fixed_pages();
  if (tracer_.pins_processor) inject(first_, SYS_arch_prctl, {ARCH_SET_CPUID, 0});
}

// The copy is a child of the tracer, so the real kernel reports nothing about it to the program.
Tracee::Tracee(Tracee& parent, RealThread& thread)
    : tracer_(parent.tracer_),
      fixed_(shared_.get(), 0, kFixedBytes + kAllStubsBytes),
      first_(parent.start_copy(thread, CLONE_PARENT | SIGCHLD)),
      child_(first_.id),
      posted_(fixed_.data(), parent.posted_),
      lent_path_(parent.lent_path_) {
  size_shared_memory();
  take_own_pages(parent);
}

void Tracee::size_shared_memory() {
  // Exceeding this limit would kill the test with SIGXFSZ.
  if (rlimit size{}; getrlimit(RLIMIT_FSIZE, &size) == 0 && size.rlim_cur < kSharedBytes)
    throw GiveUp{"the tracer needs a large sparse file in memory; run 'ulimit -f unlimited' first"};
  check_real(ftruncate(shared_.get(), kSharedBytes) == 0, "ftruncate");
}

// The copy still has its parent's fixed pages, so the parent's batch replaces them. The last call
// replaces the batch itself.
void Tracee::take_own_pages(Tracee& parent) {
  ENSURE(!parent.has_deferred());
  std::memcpy(fixed_.data(), parent.fixed_.data(), fixed_.bytes());
  lock_waiters() = 0;
  const auto map = [&](Word address, Word bytes, Word protection, Word offset) {
    parent.defer(SYS_mmap,
                 {address, bytes, protection, MAP_SHARED | MAP_FIXED, kSharedDescriptor, offset});
  };
  parent.defer_open(path_of_own(shared_.get()), kSharedDescriptor, O_RDWR);
  map(posted_.stubs_at(), kAllStubsBytes, PROT_READ | PROT_EXEC, kFixedBytes);
  map(kGadgetPage, kClockPage - kGadgetPage, PROT_READ | PROT_EXEC, 0);
  map(kClockPage, kBatchPage - kClockPage, PROT_READ | PROT_WRITE, kClockPage - kGadgetPage);
  map(kBatchPage, kGadgetPage + kFixedBytes - kBatchPage, PROT_READ, kBatchPage - kGadgetPage);
  parent.inject_deferred(first_);
}

void Tracee::edit_auxiliary_vector(RandomStream& random) const {
  Word address = static_cast<Word>(first_.registers.rsp);
  address += (get<Word>(address) + 2) * sizeof(Word);  // This skips the arguments.
  while (get<Word>(address) != 0) address += sizeof(Word);
  address += sizeof(Word);
  std::array<std::array<Word, 2>, 64> entries{};
  const std::span bytes = std::as_writable_bytes(std::span(entries));
  peek(address, bytes);
  std::size_t count = 0;
  for (; entries.at(count)[0] != AT_NULL; ++count) {
    auto& [type, value] = entries[count];
    // Without the vDSO, the C library reads the clocks by system calls.
    if (type == AT_SYSINFO_EHDR) type = AT_IGNORE;
    if (type == AT_RANDOM) write(value, random_bytes(random, 16).span());
    if (type >= AT_UID && type <= AT_EGID) value = kUserId;
  }
  write(address, bytes.first(count * sizeof entries[0]));
}

// Until its own page exists, the gadget replaces the program's first instructions.
void Tracee::map_fixed_pages() {
  std::memcpy(fixed_.data(), kGadget.data(), kGadget.size());
  gadget_ = static_cast<Word>(first_.registers.rip);
  using Code = std::array<Word, kGadget.size() / sizeof(Word)>;
  const auto place = [this](const Code& code) {
    for (std::size_t i = 0; i < code.size(); ++i)
      trace(PTRACE_POKETEXT, first_.id, gadget_ + i * sizeof(Word), code[i]);
  };
  const Code original = get<Code>(gadget_);
  place(std::bit_cast<Code>(kGadget));
  defer(SYS_mmap, {kGadgetPage, kFixedBytes, PROT_READ | PROT_EXEC, MAP_SHARED | MAP_FIXED,
                   kSharedDescriptor});
  defer(SYS_mprotect, {kClockPage, kBatchPage - kClockPage, PROT_READ | PROT_WRITE});
  defer(SYS_mmap,
        {0, kAllStubsBytes, PROT_READ | PROT_EXEC, MAP_SHARED, kSharedDescriptor, kFixedBytes});
  posted_.place_stubs(inject_deferred(first_));
  place(original);
  gadget_ = kGadgetPage;
}

void Tracee::take_copy(pid_t copy) {
  first_.id = first_.process = copy;
  first_.core = -1;
  child_.take_copy(copy);
}

ClockPage& Tracee::clock_page() const {
  return *reinterpret_cast<ClockPage*>(fixed_.data() + (kClockPage - kGadgetPage));
}

std::int64_t& Tracee::lock_waiters() const {
  return *reinterpret_cast<std::int64_t*>(fixed_.data() + (kLockWaiters - kGadgetPage));
}

int& Tracee::running_thread() const {
  return *reinterpret_cast<int*>(fixed_.data() + (kRunningThread - kGadgetPage));
}

std::string Tracee::executable() const {
  std::error_code error;
  return std::filesystem::read_symlink(fmt::format("/proc/{}/exe", first_.id), error);
}

Duration Tracee::cpu_time(const RealThread& thread) {
  clockid_t clock = 0;
  timespec used{};
  check_real(clock_getcpuclockid(thread.process, &clock) == 0 && clock_gettime(clock, &used) == 0,
             "clock_gettime");
  return Duration::s(used.tv_sec) + Duration::ns(used.tv_nsec);
}

int Tracee::wait_for(const RealThread& thread) {
  for (;;) {
    int status = 0;
    // The death of the first thread is reported only after that of all others.
    const pid_t reported =
        waitpid(thread.id == thread.process ? -thread.id : thread.id, &status, __WALL);
    if (reported < 0 && errno == EINTR) continue;
    check_real(reported > 0, "waitpid");
    if (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL) throw GiveUp{kKilledFromOutside};
    if (WIFSIGNALED(status)) throw Died{WTERMSIG(status)};
    if (reported == thread.id) return status;
    ENSURE(stopped_early_ == 0);
    stopped_early_ = reported;
  }
}

void Tracee::write_registers(RealThread& thread) {
  // A signal's handler would overwrite the mailbox, and could not unwind through a stub.
  if (!thread.edited || thread.registers.rip != thread.posted_from ||
      thread.signals_at_stop != queued_signals_)
    leave_stub(thread);
  if (!std::exchange(thread.edited, false)) return;
  if (std::exchange(thread.posted_from, 0) != 0)
    return posted_.answer(static_cast<Word>(thread.registers.rax));
  trace(PTRACE_SETREGS, thread.id, 0L, &thread.registers);
}

Stop Tracee::run(RealThread& thread, int request, int signal) {
  write_registers(thread);
  bring_to_own_core(thread);
  posted_.forget();
  int status = 0;
  {
    const Watchdog::Running running(present(tracer_.watchdog), thread.process, thread.id);
    trace(request, thread.id, 0L, long{signal});
    status = wait_for(thread);
  }
  ENSURE(WIFSTOPPED(status));
  const bool is_call = status >> 16 == PTRACE_EVENT_SECCOMP;
  if (is_call && posted_.take(thread.registers)) {
    thread.posted_from = thread.registers.rip;
    thread.signals_at_stop = queued_signals_;
  } else {
    trace(PTRACE_GETREGS, thread.id, 0L, &thread.registers);
  }
  if (is_call) return counted(Stop::call);
  trace(PTRACE_GETSIGINFO, thread.id, 0L, &signal_);
  if (was_queued(signal_)) return counted(Stop::signal);
  if (signal_.si_code <= 0) return Stop::interrupt;
  const bool stepped =
      request == PTRACE_SINGLESTEP && signal_.si_signo == SIGTRAP && signal_.si_code != SI_KERNEL;
  if (stepped) return Stop::stepped;
  const std::optional<Word> fallback =
      posted_.fallback_from(static_cast<Word>(thread.registers.rip));
  if (!fallback) return counted(Stop::signal);
  thread.edit().rip = *fallback;
  return resume(thread);
}

Stop Tracee::counted(Stop stop) {
  ++stops_;
  ++tracer_.stops;
  tracer_.binding->review();
  return stop;
}

void Tracee::count_call(const RealThread& thread) {
  const Word site = static_cast<Word>(thread.registers.rip) - kSyscallBytes;
  if (thread.posted_from != 0 || !posted_.count(site)) return;
  Word code = 0;
  const Word before = site - Word{sizeof code};
  peek(before, std::as_writable_bytes(std::span(&code, 1)));
  // If the code cannot be changed, its calls remain ordinary ones.
  if (const auto jump = posted_.redirect(site, code, static_cast<Word>(thread.registers.orig_rax)))
    syscall(SYS_ptrace, PTRACE_POKETEXT, thread.id, before, *jump);
}

Stop Tracee::resume(RealThread& thread, int signal) { return run(thread, PTRACE_CONT, signal); }

Stop Tracee::step(RealThread& thread) { return run(thread, PTRACE_SINGLESTEP, 0); }

Stop Tracee::stop_for_signal(RealThread& thread, SignalSet mask) {
  ENSURE((pending_signals(thread) & ~mask) != 0);
  put(kScratchPage, mask);
  leave_stub(thread);
  thread.edit();
  RealThread borrowed = thread;
  borrowed.registers.rip = gadget_;
  borrowed.registers.rax = SYS_rt_sigsuspend;
  borrowed.registers.rdi = kScratchPage;
  borrowed.registers.rsi = sizeof mask;
  Stop stop = Stop::interrupt;
  while (stop == Stop::interrupt) stop = resume(borrowed);
  ENSURE(stop == Stop::signal);
  return stop;
}

user_fpregs_struct Tracee::vector_registers(const RealThread& thread) const {
  user_fpregs_struct registers{};
  trace(PTRACE_GETFPREGS, thread.id, 0L, &registers);
  return registers;
}

Word Tracee::run_batch(RealThread& thread, std::span<const InjectedCall> calls) {
  leave_stub(thread);
  thread.edit();
  RealThread borrowed = thread;
  user_regs_struct& registers = borrowed.registers;
  aim_at_gadget(registers, gadget_, calls, fixed_.data());
  std::vector<siginfo_t> held;  // No handler may run on top of the gadget.
  for (;;) {
    const Stop stop = resume(borrowed);
    if (stop == Stop::call && registers.rip == gadget_ + kGadget.size()) break;
    if (stop != Stop::signal) continue;
    if (!was_queued(signal_)) throw GiveUp{kPagesRemoved};
    held.push_back(signal_);
  }
  for (const siginfo_t& signal : held) queue_signal(thread, Receiver::thread, signal);
  return result_of_gadget(registers, calls);
}

Word Tracee::inject_deferred(RealThread& thread) {
  const std::vector<InjectedCall> calls = std::exchange(deferred_, {});
  Word result = 0;
  for (std::size_t first = 0; first < calls.size(); first += kBatchCallsMax)
    result = run_batch(
        thread, std::span(calls).subspan(first, std::min(kBatchCallsMax, calls.size() - first)));
  return result;
}

Word Tracee::inject(RealThread& thread, Word number, const Arguments& arguments) {
  deferred_.push_back({number, arguments, true});
  return inject_deferred(thread);
}

// All lower descriptors are open, so the file gets the number that has just become free.
void Tracee::defer_open(const std::string& path, int number, int flags) {
  write(kScratchPage, std::as_bytes(std::span(path.c_str(), path.size() + 1)));
  defer(SYS_close, {number});
  defer(SYS_open, {kScratchPage, flags});
}

void Tracee::lend_file(const std::string& path) {
  if (std::exchange(lent_path_, path) != path) defer_open(path, kLentDescriptor, O_RDONLY);
}

void Tracee::lend_memory(int descriptor, bool writable) {
  lent_path_.clear();
  defer_open(path_of_own(descriptor), kLentDescriptor, writable ? O_RDWR : O_RDONLY);
}

RealThread Tracee::start_copy(RealThread& thread, Word flags) {
  defer(SYS_clone, {flags | CLONE_PTRACE});
  const auto id = static_cast<pid_t>(inject_deferred(thread));
  // It is still in its parent's process group, so `wait_for` must take it for a thread.
  RealThread copy{
      .id = id, .process = thread.process, .registers = thread.registers, .edited = true};
  if (std::exchange(stopped_early_, 0) != id) wait_for(copy);
  if ((flags & CLONE_THREAD) != 0) return copy;
  // After a snapshot, the tracer is not the parent, and so could not change the group.
  inject_uncounted(id, {SYS_setpgid});
  copy.process = id;
  return copy;
}

RealThread Tracee::clone(RealThread& thread) {
  return start_copy(thread, CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD);
}

// The real descriptors are shared, so that `lent_path_` holds for both processes.
RealThread Tracee::vfork(RealThread& thread) {
  return start_copy(thread, CLONE_VM | CLONE_FILES | CLONE_PARENT | SIGCHLD);
}

void Tracee::exit(RealThread& thread) {
  // The first thread stays stopped instead, because its id gives access to the memory.
  if (thread.id == thread.process) return;
  set_blocked_signals(thread, ~SignalSet{0});
  thread.edit().rip = gadget_;
  thread.registers.rax = SYS_exit;
  write_registers(thread);
  do {
    trace(PTRACE_CONT, thread.id, 0L, 0L);
  } while (WIFSTOPPED(wait_for(thread)));
}

void Tracee::replace_signal(const RealThread& thread, const siginfo_t& signal) const {
  trace(PTRACE_SETSIGINFO, thread.id, 0L, &signal);
}

void Tracee::queue_signal(const RealThread& thread, Receiver receiver, siginfo_t signal) {
  ENSURE(thread.process > 0);
  ++queued_signals_;
  send_queued(thread.process, thread.id, receiver, signal);
}

void Tracee::send_queued(pid_t process, pid_t thread, Receiver receiver, siginfo_t signal) {
  signal.si_code = SI_QUEUE;
  signal.si_pid = getpid();
  const long result =
      receiver == Receiver::process
          ? syscall(SYS_rt_sigqueueinfo, process, signal.si_signo, &signal)
          : syscall(SYS_rt_tgsigqueueinfo, process, thread, signal.si_signo, &signal);
  check_real(result == 0, "sigqueue");
}

bool Tracee::was_queued(const siginfo_t& signal) {
  return signal.si_code == SI_QUEUE && signal.si_pid == getpid();
}

std::vector<siginfo_t> Tracee::queued_signals(pid_t thread, Receiver receiver) {
  const unsigned queue = receiver == Receiver::process ? unsigned{PTRACE_PEEKSIGINFO_SHARED} : 0;
  std::vector<siginfo_t> queued;
  siginfo_t signal{};
  for (__ptrace_peeksiginfo_args next{0, queue, 1};
       ptrace(PTRACE_PEEKSIGINFO, thread, &next, &signal) == 1; ++next.off) {
    if (was_queued(signal)) queued.push_back(signal);
  }
  return queued;
}

std::vector<siginfo_t> Tracee::queued_signals(const RealThread& thread) {
  std::vector<siginfo_t> queued = queued_signals(thread.id, Receiver::thread);
  std::ranges::copy(queued_signals(thread.id, Receiver::process), std::back_inserter(queued));
  return queued;
}

SignalSet Tracee::pending_signals(const RealThread& thread) const {
  SignalSet pending = 0;
  for (const siginfo_t& signal : queued_signals(thread)) pending |= signal_bit(signal.si_signo);
  return pending;
}

bool Tracee::holds_robust_mutex(const RealThread& thread) const {
  Word head = 0;
  std::size_t size = 0;
  // The call fails if the real kernel has ended the process.
  if (syscall(SYS_get_robust_list, thread.id, &head, &size) != 0) return false;
  Word first = head;
  if (head != 0) peek(head, std::as_writable_bytes(std::span(&first, 1)));
  return first != head;
}

SignalSet Tracee::blocked_signals(const RealThread& thread) const {
  SignalSet blocked = 0;
  trace(PTRACE_GETSIGMASK, thread.id, sizeof blocked, &blocked);
  return blocked;
}

void Tracee::set_blocked_signals(const RealThread& thread, SignalSet blocked) const {
  trace(PTRACE_SETSIGMASK, thread.id, sizeof blocked, &blocked);
}

std::size_t Tracee::peek(Word address, std::span<std::byte> into) const {
  if (posted_.recall(address, into)) return into.size();
  const iovec local{into.data(), into.size()};
  const iovec remote{reinterpret_cast<void*>(address), into.size()};
  const ssize_t count = process_vm_readv(first_.id, &local, 1, &remote, 1, 0);
  check_real(count >= 0 || errno == EFAULT, "process_vm_readv");
  return std::max<ssize_t>(count, 0);
}

void Tracee::read(Word address, std::span<std::byte> into) const {
  if (peek(address, into) == into.size()) return;
  unsupported_if(in_window(address), kArgumentInMapping);
  throw CallError{EFAULT};
}

void Tracee::write(Word address, std::span<const std::byte> bytes) const {
  unsupported_if(in_window(address), kArgumentInMapping);
  posted_.forget();
  const iovec local{const_cast<std::byte*>(bytes.data()), bytes.size()};
  const iovec remote{reinterpret_cast<void*>(address), bytes.size()};
  const ssize_t count = process_vm_writev(first_.id, &local, 1, &remote, 1, 0);
  check_real(count >= 0 || errno == EFAULT, "process_vm_writev");
  fail_if(count != std::ssize(bytes), EFAULT);
}

std::string Tracee::text(Word address, std::size_t bytes_max) const {
  std::string text;
  while (text.size() < bytes_max) {
    // An aligned piece never reaches into the next page, which may be missing.
    std::array<char, 256> piece;
    const std::size_t size = piece.size() - (address + text.size()) % piece.size();
    read(address + std::ssize(text), std::as_writable_bytes(std::span(piece.data(), size)));
    const std::size_t length = strnlen(piece.data(), size);
    text.append(piece.data(), length);
    if (length < size) break;
  }
  return text.substr(0, bytes_max);
}

}  // namespace drydock::sim::traced
