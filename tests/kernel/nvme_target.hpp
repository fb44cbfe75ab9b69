// A namespace of the guest's NVMe target, with two hosts attached. It works only inside a guest.
#pragma once

#include "engine/linux/nvme/host_control.hpp"
#include "tests/contract/node.hpp"

namespace drydock::contract {

class NvmeTarget {
 public:
  using Program = Nodes::Program;

  // `commands` make the target $T and attach the hosts a and b. Each host's HostControl calls the
  // partition, or the namespace if that is 0, kSharedDevice.
  explicit NvmeTarget(const std::string& commands = "make_target $T; attach $T a; attach $T b",
                      std::uint32_t partition = 0);
  ~NvmeTarget();

  // Runs commands that must succeed, with the functions of guest/helpers.sh and the target's name
  // in $T. Returns the first line of their output.
  std::string shell(const std::string& commands) const;
  // These take host 0 (a) or 1 (b).
  const on_linux::DeviceId& id(int host) const { return ids_.at(static_cast<std::size_t>(host)); }
  std::string path(int host) const { return on_linux::find_device(id(host)).value().path; }
  // Runs a process of the host to its end. Returns false if it hangs.
  bool run(int host, const Program& program);

 private:
  std::string name_;
  std::vector<on_linux::DeviceId> ids_;
};

}  // namespace drydock::contract
