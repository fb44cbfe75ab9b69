#include "tools/validate/simulated.hpp"

#include <deque>

#include "sim/fs/node_control.hpp"
#include "tools/validate/device_path.hpp"

namespace drydock::validate {
namespace {

class Unconnected final : public Network {
 public:
  Result<std::unique_ptr<Listener>> listen(std::uint16_t) override {
    return ErrorCode::unreachable;
  }
  Task<Result<std::unique_ptr<Stream>>> connect(Endpoint, ConnectOptions) override {
    co_return ErrorCode::unreachable;
  }
  std::uint32_t address() const override { return 0; }
};

struct SimulatedHost {
  SimulatedHost(sim::Kernel& kernel, sim::SimDisk& disk, std::uint32_t number)
      : host(kernel, HostId(number), {.name = "h" + std::to_string(number)}),
        files(kernel, host, sim::FileSystemOptions()),
        device("/dev/d" + std::to_string(number)) {
    files.attach_disk(disk, device);
  }

  sim::Host host;
  sim::HostFiles files;
  std::string device;
};

Task<Result<void>> reconnect_in_simulation(const sim::DiskPath& path) {
  path.disk().controllers_restarted(path.queue());
  co_return Result<void>();
}

std::unique_ptr<Path> simulated_path(Context& context, SimulatedHost& host) {
  OpenDevice device{.name = host.device};
  device.reconnect = [&host](Worker&) {
    return reconnect_in_simulation(host.files.find(host.device)->path);
  };
  device.control = std::make_unique<sim::SimHostControl>(host.files);
  device.direct = device.control->open_device(host.device).value();
  device.reservations = device.control->open_reservations(host.device).value();
  device.cached = sim::open_raw(host.files.find(host.device)->raw, OpenOptions());
  return std::make_unique<DevicePath>(context, std::move(device));
}

// One process of the first host drives all paths.
Task<void> drive_paths(Context& context, std::deque<SimulatedHost>& hosts,
                       const PathProgram& program) {
  std::vector<std::unique_ptr<Path>> owned;
  std::vector<Path*> paths;
  for (SimulatedHost& host : hosts) {
    paths.push_back(owned.emplace_back(simulated_path(context, host)).get());
  }
  co_await program(context, paths);
}

}  // namespace

void simulate(const SimulatedDevice& device, const PathProgram& program) {
  sim::Kernel kernel({.seed = 1});
  sim::SimDisk disk(kernel, DiskId(1),
                    {.name = "shared",
                     .capacity_bytes = kAreaOffset + kAreaBytes,
                     .placement = sim::DiskPlacement::remote,
                     .reservations = device.reservations});
  disk.begin({.commands = {.kind = sim::DiskCommand::Kind::write},
              .effect = sim::Slowness{.per_mille = device.write_slowdown * 1000}});
  std::deque<SimulatedHost> hosts;
  for (std::uint32_t number = 1; number <= 3; ++number) hosts.emplace_back(kernel, disk, number);
  sim::SimProcess& process = hosts.front().host.spawn("validate");
  process.attach(std::make_unique<Unconnected>(), hosts.front().files.attach(process));
  process.start([&](Context& context) { return drive_paths(context, hosts, program); });
  const std::int64_t limit = Duration::s(100'000).count_ns();
  ENSURE(kernel.run_while_not([&process] { return !process.alive(); }, limit));
}

}  // namespace drydock::validate
