// A broker on a shared file system, with its hosts and the file servers.
#pragma once

#include <deque>

#include "scenarios/src/ha/moving_broker.hpp"
#include "scenarios/src/ha/shared_fs/lock_client.hpp"

namespace drydock::scenarios {

// The broker has a Node on each client host. The one that started last is listed in the node table.
class SharedFsDeployment final : public Deployment, private Wakeup {
 public:
  explicit SharedFsDeployment(Cluster& cluster);

  void start() override;
  bool settled() const override { return why_unsettled().empty(); }
  std::string why_unsettled() const override;
  bool listens_at(const Node& broker, Endpoint endpoint) const override {
    return broker.conf().listen_port == endpoint.port;
  }

  std::optional<faults::Undo> apply(const faults::Hit& hit) override;
  std::vector<std::string> volumes(const std::string& host,
                                   const faults::Selector& selector) const override;

  bool store_destroyed(const Node& /*broker*/) const override { return disk_.destroyed(); }
  std::string destroyed_note(const std::string& group) const override {
    return "the file system of " + group + " lost its data, and there is no second copy";
  }
  void place(std::vector<reports::MasterLife>& lives) const override { starts_.place(lives); }
  void refine_stages(const reports::RunResult& run, std::int64_t fault_ns, std::int64_t served_ns,
                     reports::StageTimes& ends) const override;
  reports::StageTimeline failover_timeline(const reports::RunResult& run, std::int64_t fault_ns,
                                           std::int64_t served_ns) const override;

 private:
  using Stage = reports::DetailedStage;
  // The stage in which the cluster is from `from_ns` on. It has none while a broker can write.
  struct Span {
    std::optional<Stage> stage;
    std::int64_t from_ns;
    // While the holder's host is off or boots, this says which. If that host then gets the lock
    // again, it has not waited for the lease.
    std::optional<Stage> of_holder = std::nullopt;
    std::size_t holder = 0;
  };

  void step();
  std::optional<Stage> current_stage() const;
  void start_broker(Node& broker);

  Cluster& cluster_;
  const SharedFsSpec& spec_;
  Volume& disk_;
  FileService service_;
  std::deque<LockClient> clients_;  // As SharedFsSpec::clients.
  BrokerStarts starts_;
  std::vector<Span> spans_;
  std::vector<bool> booting_;  // By client: its host has been off, and has no lock client yet.
};

}  // namespace drydock::scenarios
