// Source: execve(2).
//
// A process owns no real descriptor, so a new real process can take the place of the old one. The
// new one is launched first, which keeps every failure recoverable.
#include <elf.h>

#include <filesystem>

#include "sim/traced/calls/table.hpp"
#include "sim/traced/memory_file.hpp"
#include "sim/traced/process_tree.hpp"

namespace drydock::sim::traced {
namespace {

// These limits are Linux's MAX_ARG_STRLEN, a quarter of the stack, and BINPRM_BUF_SIZE.
constexpr std::size_t kTextBytesMax = 128 << 10;
constexpr std::size_t kListBytesMax = kStackBytes / 4;
constexpr Word kHeadBytes = 256;
constexpr int kInterpretersMax = 5;
constexpr Word kPieceBytes = 1 << 20;

std::vector<std::string> texts_at(const Call& call, Word list) {
  std::vector<std::string> texts;
  for (std::size_t bytes = 0; list != 0; list += sizeof(Word)) {
    const Word text = call.tracee.get<Word>(list);
    if (text == 0) break;
    const std::size_t length = texts.emplace_back(call.tracee.text(text, kTextBytesMax)).size();
    bytes += length + 1 + sizeof(Word);
    fail_if(length == kTextBytesMax || bytes > kListBytesMax, E2BIG);
  }
  return texts;
}

// Returns the interpreter of a script, and its argument if there is one.
std::vector<std::string> interpreter_of(std::string_view head) {
  constexpr std::string_view kBlanks = " \t";
  std::string_view line = head.substr(2, head.find_first_of(std::string_view("\n\0", 2)) - 2);
  line.remove_prefix(std::min(line.find_first_not_of(kBlanks), line.size()));
  line = line.substr(0, line.find_last_not_of(kBlanks) + 1);
  fail_if(line.empty(), ENOEXEC);
  const std::size_t end = line.find_first_of(kBlanks);
  std::vector<std::string> words = {std::string(line.substr(0, end))};
  if (end != std::string_view::npos)
    words.emplace_back(line.substr(line.find_first_not_of(kBlanks, end)));
  return words;
}

bool has_writer(const HostTables& host, const Inode& inode) {
  for (const auto& [id, process] : host.processes) {
    for (const auto& [number, entry] : process->descriptors.entries()) {
      const auto* const file = dynamic_cast<SimulatedFile*>(entry.file.get());
      if (file != nullptr && file->writable() && &file->inode() == &inode) return true;
    }
  }
  return false;
}

Task<std::shared_ptr<OpenFile>> open_executable(Call& call, Path path) {
  const FileStatus status = co_await call.process.paths.status(call, path, true);
  fail_if(!S_ISREG(status.st_mode) || (status.st_mode & S_IXUSR) == 0, EACCES);
  const std::shared_ptr<OpenFile> file = co_await call.process.paths.open(call, path, O_RDONLY, 0);
  const auto* const on_disk = dynamic_cast<SimulatedFile*>(file.get());
  fail_if(on_disk != nullptr && has_writer(call.process.host, on_disk->inode()), ETXTBSY);
  co_return file;
}

// The real kernel cannot read the simulated disk.
Task<std::shared_ptr<MemoryObject>> copy_unless_real(Call& call, std::shared_ptr<OpenFile> file) {
  if (dynamic_cast<RealFile*>(file.get()) != nullptr) co_return nullptr;
  const auto copy = std::make_shared<MemoryObject>(call.process.host, ACCESSPERMS);
  for (;;) {
    const SharedBytes bytes = co_await file->read(call, copy->size(), kPieceBytes);
    if (bytes.empty()) co_return copy;
    copy->write(copy->size(), bytes);
  }
}

// Starts the real process for the file `given`, or for its interpreter.
Task<std::shared_ptr<AddressSpace>> launch(Call& call, std::string given, Executable executable) {
  Process& process = call.process;
  for (int interpreters = 0; interpreters <= kInterpretersMax; ++interpreters) {
    const Path path = process.paths.resolve(process, AT_FDCWD, given, LastLink::followed);
    const std::shared_ptr<OpenFile> file = co_await open_executable(call, path);
    const SharedBytes head = co_await file->read(call, 0, kHeadBytes);
    if (as_text(head).starts_with("#!")) {
      const std::vector<std::string> words = interpreter_of(as_text(head));
      executable.arguments.front() = std::exchange(given, words.front());
      executable.arguments.insert(executable.arguments.begin(), words.begin(), words.end());
      continue;
    }
    fail_if(!as_text(head).starts_with(ELFMAG), ENOEXEC);
    const auto* const real = dynamic_cast<RealFile*>(file.get());
    const std::shared_ptr<MemoryObject> copy = co_await copy_unless_real(call, file);
    fail_if(process.ended() || call.thread.exited, EINTR);
    executable.path = real == nullptr ? copy->real_path() : real->real_path();
    executable.hides_path = executable.path != path.name;
    executable.ignored = process.signals.ignored();
    process.tree.count_start(process, false);
    const auto memory = std::make_shared<AddressSpace>(process.tree.tracer, executable,
                                                       process.random, process.supervisor);
    memory->executable = executable.hides_path ? path.name : memory->tracee.executable();
    memory->executed = std::dynamic_pointer_cast<SimulatedFile>(file);
    if (real != nullptr) process.paths.show_real(memory->executable);
    co_return memory;
  }
  throw CallError{ELOOP};
}

// Returns false if the caller is killed before the other threads have left the kernel.
Task<bool> end_other_threads(Call& call) {
  Process& process = call.process;
  for (Thread& thread : process.threads) {
    if (&thread == &call.thread) continue;
    thread.exited = true;
    thread.wake.set();
  }
  while (process.threads.size() > 1) {
    const bool continues = co_await process.wait_unless_killed(call.thread, nullptr);
    if (!continues) co_return false;
  }
  co_return true;
}

// The caller's thread ends, and a new one with the id of the process takes its place.
void replace_memory(Call& call, const std::shared_ptr<AddressSpace>& memory, std::string name) {
  constexpr std::size_t kThreadNameMax = 15;
  Process& process = call.process;
  ENSURE(process.threads.size() == 1);
  const RealThread& first = memory->tracee.first_thread();
  memory->tracee.set_blocked_signals(first, call.tracee.blocked_signals(call.thread.real));
  for (const siginfo_t& signal : Tracee::queued_signals(call.thread.real))
    memory->tracee.queue_signal(first, Tracee::Receiver::process, signal);
  call.thread.exited = true;
  process.leave_memory();
  process.memory = memory;
  process.name = std::move(name);
  process.has_executed = true;
  process.signals.reset_handlers();
  process.descriptors.close_for_exec();
  process.add_thread(first, process.name.substr(0, kThreadNameMax), process.id);
}

Task<Word> sys_execve(Call& call) {
  const auto [path_at, arguments_at, environment_at, unused, unused_too, unused_also] =
      call.arguments;
  const std::string given = call.tracee.text(path_at, PATH_MAX);
  Executable executable;
  executable.arguments = texts_at(call, arguments_at);
  executable.environment = texts_at(call, environment_at);
  if (executable.arguments.empty()) executable.arguments.emplace_back();
  const std::shared_ptr<AddressSpace> memory = co_await launch(call, given, std::move(executable));
  const bool is_alone = co_await end_other_threads(call);
  if (!is_alone) co_return -EINTR;
  replace_memory(call, memory, std::filesystem::path(given).filename());
  co_return 0;
}

}  // namespace

// Without execveat, fexecve(3) executes /proc/self/fd/N.
CallFamily exec_calls() { return {{SYS_execve, sys_execve}, {SYS_execveat, &refused<ENOSYS>}}; }

}  // namespace drydock::sim::traced
