// Puts the kernel's NVMe target behind the interfaces that the contracts use.
#include "tests/kernel/nvme_target.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <stdio.h>

#include <filesystem>

#include "tests/contract/shared_disk.hpp"

namespace drydock::contract {

NvmeTarget::NvmeTarget(const std::string& commands, std::uint32_t partition) {
  name_ = shell("echo t$$");
  std::istringstream ids(shell("{ " + commands + "; } >&2; echo $(id_of $T a) $(id_of $T b)"));
  for (std::string text; ids >> text;) {
    ids_.push_back(on_linux::parse_device_id(text).value());
    ids_.back().partition = partition;
  }
}

NvmeTarget::~NvmeTarget() {
  shell(
      "awk '/^.dev.nvme/ { print $2 }' /proc/mounts | xargs -r umount;"
      "for host in $(hosts_of $T); do detach $T $host; done");
}

std::string NvmeTarget::shell(const std::string& commands) const {
  const std::string script = "set -eu; . /helpers.sh; T=" + name_ + "; " + commands;
  FILE* const output = ::popen(script.c_str(), "re");
  ENSURE(output != nullptr);
  std::string text;
  for (int c = 0; (c = ::fgetc(output)) != EOF;) text += static_cast<char>(c);
  EXPECT_EQ(::pclose(output), 0) << commands;
  return text.substr(0, text.find('\n'));
}

bool NvmeTarget::run(int host, const Program& program) {
  on_linux::LinuxWorld world(
      {.seed = 1, .log_sink = [](std::string_view, LogLevel, const std::string&) {}});
  on_linux::LinuxProcess& process = world.spawn("p");
  on_linux::LinuxHostControl control(world, process, {{kSharedDevice, id(host)}});
  process.start(
      [&](Context& context) { return program(context.workers.add("w"), control, context.files); });
  return world.run_until([&process] { return !process.alive(); }, Duration::s(120));
}

namespace {

class NvmeDisk final : public SharedDisk {
 public:
  explicit NvmeDisk(const std::string& make) : target_(make + " $T; attach $T a; attach $T b") {}

  bool run(int host, Program program) override {
    return target_.run(
        host, [&program](Worker& worker, HostControl& control, FileSystem&) -> Task<void> {
          const std::unique_ptr<BlockDevice> device = control.open_device(kSharedDevice).value();
          const std::unique_ptr<Reservations> reservations =
              control.open_reservations(kSharedDevice).value();
          co_await program(worker, *device, *reservations);
        });
  }
  void power_cut() override { target_.shell("power_cycle $T"); }

 private:
  NvmeTarget target_;
};

// Linux drops a device's page cache at its last close, and the simulation does not. So each host
// keeps its device open, as udev or a monitoring tool may.
class NvmeNodes final : public Nodes {
 public:
  NvmeNodes() {
    for (const int host : {0, 1})
      kept_open_.emplace_back(::open(target_.path(host).c_str(), O_RDONLY | O_CLOEXEC));
  }

  bool run(int host, Program program) override {
    std::filesystem::remove(kSharedDevice);  // The contracts also open it as a file.
    std::filesystem::create_symlink(target_.path(host), kSharedDevice);
    return target_.run(host, program);
  }

 private:
  NvmeTarget target_{"make_target $T; attach $T a; attach $T b; partition $T a", 1};
  std::vector<on_linux::OwnedDescriptor> kept_open_;
};

}  // namespace

std::unique_ptr<SharedDisk> make_disk_without_reservations() {
  return std::make_unique<NvmeDisk>("make_plain_target");
}

std::vector<const char*> reserving_targets() { return {"linux"}; }

std::unique_ptr<SharedDisk> make_reserving_disk(std::string_view) {
  return std::make_unique<NvmeDisk>("make_target");
}

std::unique_ptr<Nodes> make_nodes() { return std::make_unique<NvmeNodes>(); }

}  // namespace drydock::contract
