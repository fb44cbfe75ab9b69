// drydock serve agent: the privileged process that carries out the steps of a node's probers.
#include <grp.h>
#include <sys/file.h>
#include <sys/fsuid.h>
#include <unistd.h>

#include <filesystem>

#include "engine/fencing/agent.hpp"
#include "scenarios/src/readers/input_file.hpp"
#include "tools/node/application.hpp"
#include "tools/node/audit_log.hpp"
#include "tools/node/brokers.hpp"
#include "tools/node/health_servers.hpp"
#include "tools/node/node_check.hpp"
#include "tools/node/node_commands.hpp"
#include "tools/node/node_drill.hpp"
#include "tools/node/node_service.hpp"
#include "tools/node/volume_control.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

// While it lives, root opens files with the rights of a broker, which has no supplementary groups.
// Root needs none either, so they are not restored. It has no effect for other users.
class FileAccessAs {
 public:
  explicit FileAccessAs(NodeUser user) {
    ::setgroups(0, nullptr);
    ::setfsgid(user.group);
    ::setfsuid(user.id);
  }
  ~FileAccessAs() {
    ::setfsuid(::geteuid());
    ::setfsgid(::getegid());
  }
  FileAccessAs(const FileAccessAs&) = delete;
  FileAccessAs& operator=(const FileAccessAs&) = delete;
};

AgentConfiguration whitelist_of(const NodeConf& conf, NodeUser user) {
  const FileAccessAs prober_and_broker(user);
  AgentConfiguration agent{.port = kAgentPort};
  for (const NodeVolume& volume : conf.volumes) {
    const AgentSecret secret = load_secret(conf, volume);
    // Requests name a volume by its position, which an edit of the file can change.
    if (std::ranges::count(agent.volumes, secret, &VolumeGrant::secret) > 0) {
      conf.refuse("/volumes/" + volume.name + "/secret_file",
                  "another volume has the same secret; give each volume its own");
    }
    // A shadow would otherwise find these mistakes only when it has to take over.
    read_fenced_broker(conf, volume);
    check_commands(conf, volume);
    health_servers_of(conf, volume);  // It throws if the prober could not start.
    agent.volumes.push_back({.secret = secret,
                             .self = volume.rules.self,
                             .device = volume.name,
                             .mount_point = volume.mount,
                             .program = volume.name,
                             .keeps_first_key = volume.target == "spdk"});
  }
  return agent;
}

// The lock keeps a second agent from replacing the socket.
on_linux::OwnedDescriptor take_run_directory(const NodeConf& conf) {
  if (::geteuid() != 0) {
    throw scenarios::InputError("the agent mounts disks and starts brokers; run it as root");
  }
  require_owned_by_root(conf.source.file);
  make_root_directory(conf.run_dir);
  for (const NodeVolume& volume : conf.volumes) {
    // Otherwise a user could redirect the mount with a symbolic link.
    make_root_directory(std::filesystem::path(volume.mount).parent_path());
  }
  on_linux::OwnedDescriptor lock = open_lock_file(conf, "agent.lock");
  if (::flock(lock.get(), LOCK_EX | LOCK_NB) != 0) {
    conf.refuse("/run_dir", "another agent uses " + conf.run_dir + "; stop that one first");
  }
  return lock;
}

std::string agent_metrics(const NodeConf& conf, const AuditLog& audit, NodeBrokers& brokers) {
  const std::string node = std::to_string(conf.volumes.front().rules.self.node);
  MetricsText text({{"node", node}});
  audit.add_metrics(text);
  text.family("drydock_agent_broker_running", MetricKind::gauge,
              "1 if the volume's broker has a process on this node, 0 otherwise.");
  for (const NodeVolume& volume : conf.volumes) {
    text.sample(brokers.process_of(volume.name).has_value(), {{"volume", volume.name}});
  }
  return text.take();
}

}  // namespace

int serve_agent(const ServeAgentOptions& options) { return run_node_agent(options, NodeDrill()); }

int run_node_agent(const ServeAgentOptions& options, const NodeDrill& drill) {
  const NodeConf conf = parse_node_conf(options.conf, readers::read_file(options.conf));
  const NodeUser user = find_node_user(conf);
  AgentConfiguration whitelist = whitelist_of(conf, user);
  whitelist.bugs = drill.bugs;
  if (options.check) return print_node_check(conf);
  const on_linux::OwnedDescriptor lock = take_run_directory(conf);

  AuditLog audit(conf);
  on_linux::LinuxWorld world(
      {.seed = on_linux::draw_seed(),
       .log_sink = [&audit](std::string_view, LogLevel level, const std::string& line) {
         audit.log(level, line);
       }});
  on_linux::LinuxProcess& process = world.spawn("agent");
  VolumeControl disks(world, process, conf, user);
  NodeBrokers brokers(world.executor(), world.operations(), conf, user, process.observer());
  const auto process_of = [&brokers](const std::string& name) { return brokers.process_of(name); };
  const auto require_unused = [&disks](Worker& worker, const std::string& name) {
    return disks.require_unused(worker, name);
  };
  const std::string& first = conf.volumes.front().name;
  if (!drill.store_device.empty()) disks.stack(first, drill.store_device);
  if (!drill.broker_arguments.empty()) brokers.set_arguments(first, drill.broker_arguments);

  NodeService service;
  service.chaos = drill.chaos;
  service.socket = {kAgentPort, conf.socket(), user.id,
                    [&](on_linux::PeerCredentials caller) { return audit.admit(caller, user); }};
  service.metrics_at = conf.agent_metrics;
  service.metrics = [&] { return agent_metrics(conf, audit, brokers); };
  service.program = [&](Context& context) {
    audit.log(LogLevel::info,
              fmt::format("started on {} for the user {}", conf.socket(), conf.user));
    for (const NodeVolume& volume : conf.volumes) {
      audit.log(LogLevel::info, volume.name + " is the disk " + on_linux::to_string(volume.disk));
    }
    return run_agent(context, whitelist, {disks, brokers, process_of, require_unused});
  };
  run_node_service(world, process, service);
  if (!process.context().terminate.is_set()) {
    conf.refuse("/run_dir", "cannot listen on " + conf.socket() + "; choose another directory");
  }
  audit.log(LogLevel::info, "stopped; brokers and mounts are left as they are");
  return 0;
}

}  // namespace drydock::cli
