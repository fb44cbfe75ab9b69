#include "scenarios/src/ha/shared_fs/file_service.hpp"

#include <algorithm>

namespace drydock::scenarios {
namespace {

// The process only stands for the server as a target of faults.
Task<void> run_file_server(Context& context) {
  [[maybe_unused]] Result<void> stopped = co_await context.terminate.wait();
}

}  // namespace

FileService::FileService(Cluster& cluster)
    : locks(shared_fs_of(cluster.drill).rules, bugs_in(cluster.drill),
            [this](std::size_t client) {
              const SeededBugs bugs = bugs_in(cluster_.drill);
              if (spec_.fencing && !bugs.has(SeededBug::expiry_keeps_access))
                export_->revoke(*clients_[client]);
            }),
      cluster_(cluster),
      spec_(shared_fs_of(cluster.drill)),
      export_(cluster.world.shared_storage()->make_export(spec_.disk)) {
  ENSURE(export_ != nullptr);
  for (const std::string& host : spec_.servers) {
    Node& server = cluster.nodes.add(NodeKind::companion, file_server_name(host), "file-server",
                                     cluster.world.host(host));
    server.program = [] { return ProgramSpec{Program(run_file_server)}; };
    servers_.push_back(&server);
  }
  active_ = servers_.front();
  for (const std::string& host : spec_.clients) {
    const std::size_t client = clients_.size();
    clients_.push_back(&cluster.world.host(host));
    export_->connect(*clients_.back(), [this, client] { return serves(client); });
  }
}

// The first server has been up for days, so it has no grace period.
void FileService::start() {
  for (Node* const server : servers_) cluster_.supervisor.start(*server);
  serving_ = active_->process;
}

void FileService::step() {
  fail_over();
  if (!is_running(*active_)) return;
  if (std::exchange(serving_, active_->process) != active_->process) locks.restart(now());
  renew_by_io();
  locks.expire(now());
  export_->retry();
}

bool FileService::up() const { return active_->process == serving_ && is_running(*active_); }

bool FileService::reaches(std::size_t client) const {
  return up() && export_->linked(*clients_[client], active_->host);
}

bool FileService::try_lock(std::size_t client, SessionId session) {
  if (!locks.try_lock(session)) return false;
  export_->grant(*clients_[client]);
  return true;
}

bool FileService::is_healthy(const Node& server) const {
  return is_running(server) && std::ranges::any_of(clients_, [&](const HostHandle* client) {
           return export_->linked(*client, server.host);
         });
}

void FileService::fail_over() {
  if (is_healthy(*active_)) return failover_end_.reset();
  const auto next =
      std::ranges::find_if(servers_, [this](const Node* server) { return is_healthy(*server); });
  if (next == servers_.end()) return failover_end_.reset();
  if (!failover_end_) {
    const std::string stream = "file-server/failover/" + std::to_string(failovers_++);
    failover_end_ = now() + draw_time(spec_.server_failover, cluster_.seed, stream);
  }
  if (now() < *failover_end_) return;
  failover_end_.reset();
  active_ = *next;
  serving_ = nullptr;
}

void FileService::renew_by_io() {
  if (!spec_.io_renews || locks.holder() == kNoSession) return;
  const std::size_t client = locks.holding_client();
  const std::int64_t commands = cluster_.world.disk_commands(*clients_[client], spec_.disk);
  const bool busy = std::exchange(holder_commands_, commands) != commands;
  if (busy && !locks.in_grace() && clients_[client]->powered()) locks.renew(now(), locks.holder());
}

}  // namespace drydock::scenarios
