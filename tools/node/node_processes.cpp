#include "tools/node/node_processes.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>

namespace drydock::hosts {
namespace {

on_linux::OwnedDescriptor open_pidfd(pid_t process) {
  return on_linux::OwnedDescriptor(static_cast<int>(::syscall(SYS_pidfd_open, process, 0)));
}

bool has_ended(const on_linux::OwnedDescriptor& pidfd) {
  pollfd end{pidfd.get(), POLLIN, 0};
  return !pidfd || ::poll(&end, 1, 0) == 1;
}

}  // namespace

NodeProcesses::NodeProcesses(std::string directory) : directory_(std::move(directory)) {
  const std::string path = directory_ + "/channel";
  faults::checked_call(::mkfifo(path.c_str(), S_IRUSR | S_IWUSR), path.c_str());
  faults::checked_call(::chown(path.c_str(), kDrillUserId, kDrillUserId), path.c_str());
  channel_ = on_linux::OwnedDescriptor(
      faults::checked_call(::open(path.c_str(), O_RDWR | O_NONBLOCK | O_CLOEXEC), path.c_str()));
  ::fcntl(channel_.get(), F_SETPIPE_SZ, 1 << 20);
}

void NodeProcesses::start(const std::string& role) {
  faults::Pipe input;
  const pid_t child = faults::start_child(
      {.program = std::filesystem::read_symlink("/proc/self/exe"),
       .arguments = {"drydock", "serve", "host", "--role", role, "--dir", directory_},
       .output = output_.write_end.get(),
       .input = input.read_end.get()});
  processes_[role] = {open_pidfd(child), child, std::move(input.write_end)};
}

void NodeProcesses::signal(const std::string& role, int number) const {
  if (role == "keeper") ::syscall(SYS_pidfd_send_signal, keeper_.get(), number, nullptr, 0);
  if (!processes_.contains(role)) return;
  ::syscall(SYS_pidfd_send_signal, processes_.at(role).pidfd.get(), number, nullptr, 0);
}

void NodeProcesses::release(const std::string& role) const {
  if (!processes_.contains(role)) return;
  [[maybe_unused]] const ssize_t written = ::write(processes_.at(role).input.get(), "\n", 1);
}

bool NodeProcesses::kill_all() const {
  for (const auto& [role, process] : processes_) signal(role, SIGKILL);
  signal("keeper", SIGKILL);
  return !processes_.empty();
}

std::vector<pollfd> NodeProcesses::descriptors() const {
  std::vector<pollfd> all = {{channel_.get(), POLLIN, 0}, {output_.read_end.get(), POLLIN, 0}};
  for (const auto& [role, process] : processes_) all.push_back({process.pidfd.get(), POLLIN, 0});
  return all;
}

std::vector<Message> NodeProcesses::notices() {
  // The ends are found first, so that everything that those processes wrote is read before them.
  std::vector<std::string> ended;
  for (const auto& [role, process] : processes_) {
    if (has_ended(process.pidfd)) ended.push_back(role);
  }
  std::vector<Message> all;
  read_channel(all);
  read_output(all);
  for (const std::string& role : ended) {
    const Process& process = processes_.at(role);
    if (!has_ended(process.pidfd)) continue;  // It is the next broker.
    if (process.child != 0) faults::wait_for_child(process.child);
    all.push_back({{"is", "ended"}, {"role", role}});
    processes_.erase(role);
  }
  return all;
}

void NodeProcesses::read_channel(std::vector<Message>& notices) {
  for (const scenarios::ChannelRecord& record : scenarios::read_records(channel_.get())) {
    const scenarios::ChannelRecord::Fixed& fixed = record.fixed;
    if (fixed.kind != kNoticeRecord) {
      notices.push_back({{"is", "record"},
                         {"role", "broker"},
                         {"kind", fixed.kind},
                         {"code", fixed.code},
                         {"a", fixed.a},
                         {"b", fixed.b},
                         {"text", record.text}});
      continue;
    }
    Message notice = Message::parse(record.text);
    if (notice.at("is") == "started") {
      if (processes_.contains("broker")) notices.push_back({{"is", "ended"}, {"role", "broker"}});
      processes_["broker"] = {open_pidfd(notice.at("pid"))};
      keeper_ = open_pidfd(notice.at("keeper"));
    }
    notices.push_back(std::move(notice));
  }
}

void NodeProcesses::read_output(std::vector<Message>& notices) {
  unread_output_ += faults::read_to_end(output_.read_end);  // The pipe does not block.
  for (std::string line; take_line(unread_output_, line);) {
    if (line.starts_with("drydock: ") || line.contains("Z error ") ||
        line.contains("Z warning agent")) {
      notices.push_back({{"is", "error"}, {"text", line}});
    }
  }
}

}  // namespace drydock::hosts
