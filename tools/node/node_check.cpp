#include "tools/node/node_check.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
#include "engine/linux/nvme/commands.hpp"
#include "tools/node/application.hpp"
#include "tools/node/keeper.hpp"
#include "tools/node/volume_control.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

void warn_about(const NodeVolume& volume, const std::string& text) {
  fmt::print(stderr, "drydock: {}\n", printable(volume.name + ": " + text));
}

Result<void> check_reservations(const NodeConf& conf, const NodeVolume& volume,
                                const on_linux::NvmeDevice& disk) {
  const auto refuse = [&](const std::string& why) {
    conf.refuse("/volumes/" + volume.name + "/disk", disk.path + " " + why);
  };
  const Result<on_linux::NvmeNamespace> nvme = on_linux::NvmeNamespace::open(disk);
  const Result<std::uint8_t> offered = nvme ? nvme->reservation_capabilities() : nvme.error();
  if (!offered) return offered.error();
  if ((*offered & on_linux::kOffersWriteExclusive) == 0) {
    refuse(
        "has no Write Exclusive reservations, which fencing needs; see `drydock validate device "
        "--inspect " +
        disk.path + "`");
  }
  if ((*offered & on_linux::kOffersPersistence) == 0) {
    warn_about(volume,
               "warning: the disk forgets its reservation when it restarts or loses power; stop "
               "both nodes "
               "before you restart it");
  }
  const Result<HostIdentifier> host =
      disk.id.host_identifier ? *disk.id.host_identifier : nvme->host_identifier();
  if (!host) return host.error();
  if (*host == HostIdentifier()) {
    if (!on_linux::configured_host_identifier()) refuse(on_linux::kNoHostIdentifier);
    return {};
  }
  const Result<ReservationReport> report = nvme->report();
  if (!report) return report.error();
  FenceKey peer = volume.rules.self;
  peer.node ^= 1;
  if (view_of(*report, peer, *host).own) {
    refuse(
        "has the other node's key under this host's identifier; check `node`, and give each node "
        "its own /etc/nvme/hostid");
  }
  return {};
}

bool is_disk_ready(const NodeConf& conf, const NodeVolume& volume) {
  if (const auto disk = on_linux::find_device(volume.disk)) {
    const Result<void> checked = check_reservations(conf, volume, *disk);
    if (!checked) {
      warn_about(volume, "reservations were not checked: " + disk->path + " " +
                             on_linux::nvme_problem(checked.error()));
      if (checked.error() != ErrorCode::permission_denied) return false;
    }
  }
  if (const auto store = on_linux::find_device(volume.partition(kStorePartition))) {
    for (const on_linux::MountEntry& mount : on_linux::list_mounts()) {
      std::error_code ignored;
      if (mount.number != store->number ||
          std::filesystem::equivalent(mount.mount_point, volume.mount, ignored))
        continue;
      warn_about(volume, "warning: " + store->path + " is mounted at " + mount.mount_point +
                             "; unmount it, because only the agent may mount it");
    }
  }
  const auto partition = find_lease_partition(volume);
  if (!partition) warn_about(volume, partition.error());
  return partition.has_value();
}

void warn_about_application(const NodeConf& conf, const NodeVolume& volume) {
  if (volume.runs_own_broker()) return;
  if (!volume.rules.watchdog)
    warn_about(volume,
               "warning: a fenced RocketMQ acknowledges messages that are lost; set "
               "fencing/watchdog to true");
  if (const auto java = missing_java(volume.application)) {
    warn_about(volume, "warning: mqbroker may not start, because there is no " + *java +
                           "; in application/start, pass JAVA_HOME=DIR of a JDK to /usr/bin/env");
  }
  if (volume.application.ready.empty()) {
    warn_about(volume,
               "note: a broker that answers admin requests keeps the disk even if it refuses all "
               "sends; monitor sends, or set application/ready");
  }
  const std::string& file = volume.broker_conf;
  if (file.empty()) {
    return warn_about(
        volume, "warning: only data below " + volume.mount +
                    " survives a takeover; for RocketMQ, set broker_conf to have that checked");
  }
  warn_about(volume,
             "note: a takeover undoes updateBrokerConfig and changes of plain_acl.yml, which stay "
             "on one node; make them in the files of both nodes");
  if (!command_text(volume.application.start).contains(printable(file)))
    warn_about(
        volume,
        "warning: the store is on the shared disk only if the start command passes -c " + file);
  const BrokerConfiguration broker = read_fenced_broker(conf, volume);
  if (broker.broker_ip1 != 0 && volume.listen.address != 0 &&
      broker.broker_ip1 != volume.listen.address)
    warn_about(volume,
               "warning: brokerIP1 is not the address of listen; check that it leads to this node");
  if (broker.store.flush_disk_type != FlushDiskType::sync_flush)
    warn_about(volume,
               "warning: a takeover loses unflushed messages; set flushDiskType=SYNC_FLUSH in " +
                   file + ", with nothing after it on the line");
}

}  // namespace

int print_node_check(const NodeConf& conf) {
  int status = 0;
  for (const NodeVolume& volume : conf.volumes) {
    if (!is_disk_ready(conf, volume)) status = 1;
    warn_about_application(conf, volume);
    // A keeper gets its right to lock memory from root, so another user cannot test that.
    if (volume.rules.watchdog && ::geteuid() == 0) {
      if (const auto warning = lock_watchdog_memory()) warn_about(volume, "warning: " + *warning);
    }
    if (!volume.rules.quiesce)
      warn_about(volume,
                 "warning: set fencing/quiesce, which a takeover needs after an interrupted claim");
  }
  print_plain(node_conf_text(conf));
  return status;
}

}  // namespace drydock::cli
