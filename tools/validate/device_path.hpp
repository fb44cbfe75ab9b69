// Executes the commands of a path through the runtime interfaces, on Linux or in the simulator.
#pragma once

#include <functional>
#include <memory>

#include "engine/runtime/context.hpp"
#include "engine/runtime/host_control.hpp"
#include "tools/validate/path.hpp"

namespace drydock::validate {

struct OpenDevice {
  std::string name;  // As `control` knows it.
  std::string identity;
  std::unique_ptr<HostControl> control;
  std::unique_ptr<BlockDevice> direct;
  std::unique_ptr<Reservations> reservations;
  std::unique_ptr<File> cached;  // The device, opened through the page cache.
  // Resets the connection to the device, and completes when it works again.
  std::function<Task<Result<void>>(Worker&)> reconnect;
};

// It must be made inside a task of `context.scope`.
class DevicePath final : public Path {
 public:
  DevicePath(Context& context, OpenDevice device);
  Task<std::string> run(std::string command) override;

 private:
  using Arguments = std::vector<std::int64_t>;

  // Returns nothing unless `verb` is a command that only succeeds or fails.
  std::optional<Task<Result<void>>> action(const std::string& verb, const Arguments& arguments);
  Task<std::string> timed(std::string command);
  Task<std::string> report(std::string verb);
  Task<std::string> read(std::string verb, std::int64_t offset);
  Task<std::string> snapshot();
  Task<Result<void>> wipe();
  Task<Result<void>> start_writes();
  Task<std::string> finish_writes();
  Task<void> keep_writing(std::size_t writer);

  Context& context_;
  OpenDevice device_;
  Worker& worker_;
  std::vector<Worker*> writers_;
  std::int64_t writes_started_ = 0;
  std::int64_t last_early_write_ = 0;  // The last one that began before `start-writes` ended.
  std::int64_t early_writes_refused_ = 0;
  Event write_completed_;
  bool writing_ = false;
  bool write_aborted_ = false;
  TaskScope background_;  // Last, because its tasks use the other members.
};

}  // namespace drydock::validate
