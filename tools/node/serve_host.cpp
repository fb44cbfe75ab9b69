// drydock serve host: executes the requests of protocol.hpp, and cleans the node up afterwards.
#include "tools/node/serve_host.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>

#include "engine/linux/file_system.hpp"
#include "engine/linux/nvme/commands.hpp"
#include "scenarios/src/world_hosts/system.hpp"
#include "tools/node/drill_disk.hpp"
#include "tools/node/node_faults.hpp"
#include "tools/node/node_processes.hpp"
#include "tools/support/interrupts.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/version.hpp"

namespace drydock::hosts {
namespace {

// Returns a part of the node that an earlier request creates, or refuses the current request.
template <class Optional>
auto& once_set_up(Optional& part) {
  if (!part) throw std::runtime_error("this request needs an earlier 'open' or 'join'");
  return *part;
}

namespace fs = std::filesystem;

// A failed write means that the drill has gone. The end of the input then ends the session.
void say(const Message& message) {
  const std::string line = line_of(message);
  std::fwrite(line.data(), 1, line.size(), stdout);
}

// Sends the blocks that are not zero. A new CommitLog file has 1 GiB, and most of it is a hole.
void send_file(const fs::path& file, const fs::path& root) {
  const on_linux::OwnedDescriptor in(::open(file.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  if (!in) return;  // The broker has removed it.
  const std::string path = "/" + file.lexically_relative(root).string();
  say({{"is", "file"}, {"path", path}, {"bytes", ::lseek(in.get(), 0, SEEK_END)}});
  std::array<unsigned char, 16'384> block = {};
  for (off_t at = 0; (at = ::lseek(in.get(), at, SEEK_DATA)) >= 0; at += std::ssize(block)) {
    int count = faults::checked_call(
        static_cast<int>(::pread(in.get(), block.data(), block.size(), at)), file.c_str());
    while (count > 0 && block.at(static_cast<std::size_t>(count - 1)) == 0) --count;
    std::string hex;
    for (const unsigned char byte : std::span(block.data(), static_cast<std::size_t>(count))) {
      hex += "0123456789abcdef"[byte / 16];
      hex += "0123456789abcdef"[byte % 16];
    }
    if (count > 0) say({{"is", "data"}, {"path", path}, {"at", at}, {"hex", hex}});
  }
}

class NodeSession {
 public:
  // Returns at the end of the input, after a long silence, or after SIGINT or SIGTERM.
  void serve(const cli::InterruptScope& interrupts) {
    using Clock = std::chrono::steady_clock;
    const std::chrono::milliseconds silence_max(kSilenceMax.count_ms());
    std::string input;
    for (auto heard = Clock::now();
         !interrupts.interrupted() && Clock::now() - heard < silence_max;) {
      std::vector<pollfd> watched = processes_ ? processes_->descriptors() : std::vector<pollfd>();
      watched.push_back({STDIN_FILENO, POLLIN, 0});
      std::fflush(stdout);
      ::poll(watched.data(), watched.size(), 1'000);
      const bool has_input = watched.back().revents != 0;
      if (has_input) {
        std::array<char, 4096> bytes = {};
        const ssize_t count = ::read(STDIN_FILENO, bytes.data(), bytes.size());
        if (count <= 0) return;
        input.append(bytes.data(), static_cast<std::size_t>(count));
      }
      // A reply follows everything that the processes reported before its request was sent.
      if (processes_) std::ranges::for_each(processes_->notices(), say);
      for (std::string line; take_line(input, line);) answer(line);
      if (has_input) heard = Clock::now();
    }
  }

  // A killed process ends only when its I/O has, so this tries for a while. Throws if it fails.
  void clean_up() {
    if (directory_.empty()) return;
    constexpr int kAttempts = 1'200;
    for (int attempt = 1;; ++attempt) {
      try {
        return remove_everything();
      } catch (const std::exception&) {
        if (attempt == kAttempts) throw;
      }
      ::poll(nullptr, 0, 100);
    }
  }

 private:
  void answer(const std::string& line) {
    try {
      say({{"reply", execute(Message::parse(line))}});
    } catch (const std::exception& error) {
      say({{"refused", error.what()}});
    }
  }

  Message execute(const Message& request) {
    const std::string what = request.at("do");
    if (what == "open") return open_disk(request);
    const DrillDisk& disk = once_set_up(disk_);
    if (what == "check") return check(request);
    if (what == "erase") disk.erase();
    if (what == "prepare") disk.prepare(request.at("bytes"));
    if (what == "rescan") disk.rescan();
    if (what == "join") join(request);
    if (what == "start") once_set_up(processes_).start(request.at("role"));
    if (what == "signal") once_set_up(processes_).signal(request.at("role"), request.at("number"));
    if (what == "release") once_set_up(processes_).release(request.at("role"));
    if (what == "scan") once_set_up(faults_).scan();
    if (what == "fetch") fetch(request.at("path"));
    if (what == "trouble") {
      once_set_up(faults_).set_disk(request.at("disk"));
      once_set_up(faults_).set_network(request.at("network"));
    }
    return nullptr;
  }

  Message open_disk(const Message& request) {
    if (request.at("version") != cli::kVersion) {
      throw std::runtime_error(
          fmt::format("it has Drydock {}; install the same version on all hosts", cli::kVersion));
    }
    if (::geteuid() != 0) {
      throw std::runtime_error(
          R"(a node needs root; connect as root, or set "program" to "sudo -n drydock")");
    }
    disk_.emplace(request.at("disk"), request.at("label"), Duration::s(request.at("patience_s")));
    return nullptr;
  }

  // Returns what the drill compares between its two nodes.
  Message check(const Message& request) const {
    once_set_up(disk_).check(request.at("bytes"));
    const on_linux::NvmeDevice device = device_of(once_set_up(disk_).id());
    require_free({request.at("address"), request.at("port")});
    for (const auto& [tool, package] : request.at("tools").items()) {
      const char* const script = R"(command -v "$0" || :)";
      if (!run_tool({"sh", "-c", script, tool}).empty()) continue;
      throw std::runtime_error(
          fmt::format("{} is missing; install the package {}", tool, package.get<std::string>()));
    }
    for (fs::path path = fs::read_symlink("/proc/self/exe"); path.has_relative_path();
         path = path.parent_path()) {
      if ((fs::status(path).permissions() & fs::perms::others_exec) != fs::perms::none) continue;
      throw std::runtime_error(
          fmt::format("the broker runs as {}, who cannot use {}; install Drydock elsewhere",
                      kDrillUser, path.string()));
    }
    const Result<on_linux::NvmeNamespace> nvme = on_linux::NvmeNamespace::open(device);
    const Result<HostIdentifier> host = nvme ? nvme->ensure_host_identifier() : nvme.error();
    if (!host) throw std::runtime_error(device.path + " " + on_linux::nvme_problem(host.error()));
    const on_linux::DeviceId& id = device.id;
    const std::string unique = id.nguid + id.eui64;
    return {
        {"namespace", unique.empty() ? fmt::format("{}/{}", id.serial, id.namespace_id) : unique},
        {"host", *host},
        {"path", device.path},
        {"kernel", first_line_of("/proc/sys/kernel/random/boot_id")},
        {"tcp", !portals_of(device).empty()}};
  }

  void join(Message setup) {
    once_set_up(disk_).require_prepared();
    once_set_up(disk_).rescan();
    std::string directory = "/run/drydock_drill_XXXXXX";
    faults::checked_call(::mkdtemp(directory.data()) == nullptr ? -1 : 0, "mkdtemp in /run");
    directory_ = directory;
    ::chmod(directory.c_str(), 0755);
    mount_ = on_linux::path_in_root(directory + "/root", setup.at("mount"));
    faults_.emplace(fs::path(directory).filename(), once_set_up(disk_).id(), setup.at("address"));
    if (setup.at("mapped")) setup["store_device"] = faults_->map_store();
    setup["disk"] = once_set_up(disk_).id();

    const std::string secret = directory + "/secret";
    cli::write_new_file(secret, "");
    faults::checked_call(::chmod(secret.c_str(), 0640), "chmod");
    faults::checked_call(::chown(secret.c_str(), 0, kDrillUserId), "chown");
    std::ofstream(secret) << first_line_of("/proc/sys/kernel/random/uuid");
    Message volume = setup.at("volume");
    volume.update({{"disk", once_set_up(disk_).id()},
                   {"mount", mount_},
                   {"secret_file", secret},
                   {"broker_conf", directory + "/broker.conf"}});
    const Message node = {{"node", setup.at("node")},
                          {"user", kDrillUser},
                          {"run_dir", directory},
                          {"audit_log", directory + "/audit.log"},
                          {"volumes", {{"drill", volume}}}};
    cli::write_new_file(directory + "/node.json", node.dump());
    cli::write_new_file(directory + "/broker.conf", setup.at("broker_conf"));
    cli::write_new_file(directory + "/drill.json", setup.dump());
    processes_.emplace(directory);
  }

  void fetch(const std::string& path) const {
    const std::string root = directory_ + "/root";
    std::error_code missing;
    for (const fs::directory_entry& entry :
         fs::recursive_directory_iterator(on_linux::path_in_root(root, path), missing)) {
      if (entry.is_regular_file()) send_file(entry.path(), root);
    }
  }

  void remove_everything() {
    if (processes_) processes_->notices();
    const bool running = processes_ && processes_->kill_all();
    if (faults_) faults_->heal();
    if (running) throw std::runtime_error("a process of the drill does not end");
    // EINVAL and ENOENT mean that nothing is mounted there.
    if (::umount2(mount_.c_str(), UMOUNT_NOFOLLOW) != 0 && errno != EINVAL && errno != ENOENT) {
      faults::checked_call(-1, mount_.c_str());
    }
    if (faults_) faults_->unmap_store();
    fs::remove_all(directory_);
  }

  std::optional<DrillDisk> disk_;
  std::string directory_;
  std::string mount_;
  std::optional<NodeFaults> faults_;
  std::optional<NodeProcesses> processes_;
};

}  // namespace

int serve_host(const ServeHostOptions& options) {
  if (!options.role.empty()) return run_role(options);
  // The session must outlive its parent and its connection, or it could not clean up.
  ::prctl(PR_SET_PDEATHSIG, 0);
  for (const int number : {SIGHUP, SIGPIPE}) std::signal(number, SIG_IGN);
  const cli::InterruptScope interrupts;
  ::umask(S_IWGRP | S_IWOTH);
  const char* const path = std::getenv("PATH");
  ::setenv("PATH", fmt::format("{}:/usr/sbin:/sbin", path == nullptr ? "/usr/bin" : path).c_str(),
           1);
  std::fputc('\n', stdout);  // A login script may have printed an unfinished line.
  NodeSession session;
  const auto succeeds = [](const std::function<void()>& work) {
    try {
      work();
      return true;
    } catch (const std::exception& error) {
      say({{"refused", error.what()}});
      return false;
    }
  };
  const bool served = succeeds([&] { session.serve(interrupts); });
  const bool clean = succeeds([&] { session.clean_up(); });
  std::fflush(stdout);
  return served && clean ? 0 : 1;
}

}  // namespace drydock::hosts
