#include "faults/nemesis/generators.hpp"
#include "faults/nemesis/controller_episodes.hpp"
#include "faults/nemesis/fence_episodes.hpp"
#include "faults/nemesis/lease_episodes.hpp"
#include "faults/nemesis/pod_episodes.hpp"
#include "faults/nemesis/raft_episodes.hpp"

#include <algorithm>
#include <array>

namespace drydock::faults {
namespace {

using enum FaultKind;

Fault& on_broker(Drawing& drawing, FaultKind kind) {
  return drawing.add(kind, drawing.broker().name);
}

FaultKind any_reboot(Drawing& drawing) {
  return drawing.one_of({host_power_loss, host_power_loss, host_panic});
}

DiskPart any_part(Drawing& drawing) {
  return static_cast<DiskPart>(drawing.random().below(kPartsOfEveryDisk));
}

void kill(Drawing& drawing) { on_broker(drawing, process_kill); }

void power(Drawing& drawing) { on_broker(drawing, any_reboot(drawing)); }

void crash_at_point(Drawing& drawing, FaultKind kind) {
  const auto point = static_cast<CrashPoint>(drawing.random().below(kBrokerCrashPoints));
  const bool in_recovery = drydock::name_of(point).starts_with("store.recovery-");
  if (in_recovery) on_broker(drawing, kind);
  const std::uint64_t most = in_recovery ? 1 : drawing.one_of<std::uint64_t>({2, 10, 200});
  const AtCrashPoint when{point, 1 + drawing.random().below(most)};
  on_broker(drawing, kind).when = when;
}

void kill_at_point(Drawing& drawing) { crash_at_point(drawing, process_kill); }

void power_at_point(Drawing& drawing) { crash_at_point(drawing, any_reboot(drawing)); }

void crash_at_event(Drawing& drawing) {
  const EventName event =
      drawing.one_of({EventName::store_file_created, EventName::store_queue_file_created,
                      EventName::store_file_deleted, EventName::store_queue_flushed,
                      EventName::ha_slave_connected, EventName::ha_slave_acknowledged,
                      EventName::store_recovery_finished, EventName::send_acknowledged});
  const AtEvent when{event, 1 + drawing.random().below(4)};
  on_broker(drawing, drawing.one_of({process_kill, host_power_loss})).when = when;
}

// Further crashes of any broker, while the one before is down or soon after it is back.
void chained_crashes(Drawing& drawing) {
  kill(drawing);
  for (std::int64_t more = drawing.random().between(1, 3); more > 0; --more) {
    const Member* const next = drawing.any(drawing.one_of({"master", "slave"}));
    if (next == nullptr) continue;
    if (next == &drawing.broker()) {
      drawing.afterwards();
    } else {
      drawing.meanwhile();
    }
    drawing.add(drawing.one_of({process_kill, host_power_loss}), next->name);
  }
}

// A rack or a zone loses its power, or stands still.
void hit_domain(Drawing& drawing) {
  const std::vector<std::string>& domains = drawing.broker().domains;
  if (domains.empty()) return;
  const std::string& domain = domains[drawing.random().below(domains.size())];
  drawing.add(drawing.one_of({host_power_loss, host_power_loss, host_pause}), domain).on.by =
      Selector::By::label;
}

void crash_consumer(Drawing& drawing) {
  if (const Member* const consumer = drawing.any("consumer")) {
    drawing.add(drawing.one_of({process_kill, host_power_loss}), consumer->name);
  }
}

void kill_name_server(Drawing& drawing) {
  if (const Member* const server = drawing.any("nameserver"))
    drawing.add(process_kill, server->name);
}

Fault& on_links(Drawing& drawing, FaultKind kind) {
  const Member* const peer = drawing.random().chance(2, 3) ? drawing.peer() : nullptr;
  Fault& fault = on_broker(drawing, kind);
  if (peer != nullptr) fault.separation.from = Selector{Selector::By::name, peer->host};
  return fault;
}

void partition(Drawing& drawing) { on_links(drawing, net_partition); }

void partition_one_way(Drawing& drawing) {
  Fault& fault = on_links(drawing, net_partition);
  fault.separation.direction = drawing.one_of({CutDirection::incoming, CutDirection::outgoing});
}

void lose_replies(Drawing& drawing) {
  on_broker(drawing, net_partition).separation = {{}, CutDirection::outgoing, Traffic::clients};
}

void delay(Drawing& drawing) {
  LinkTrouble& link = on_links(drawing, net_delay).parameters.link;
  link.latency = Duration::ms(drawing.one_of({2, 20, 400}));
  link.loss_percent = drawing.one_of({0, 0, 20});
}

void reset(Drawing& drawing) { on_links(drawing, net_reset); }

void freeze(Drawing& drawing) { on_broker(drawing, drawing.one_of({process_pause, host_pause})); }

void restart(Drawing& drawing) { on_broker(drawing, operator_restart); }

void step_clock(Drawing& drawing) {
  Fault& fault = on_broker(drawing, clock_step);
  fault.parameters.step = Duration::s(drawing.one_of({-3'600, -10, -1, 1, 10, 3'600}));
}

void drift_clock(Drawing& drawing) {
  Fault& fault = on_broker(drawing, clock_drift);
  fault.parameters.drift_ppm = drawing.one_of({-100'000, 100'000});
}

// Short: a run costs what its messages cost.
void burst(Drawing& drawing) {
  Fault& fault = drawing.add(load_burst, drawing.any("producer")->name);
  fault.parameters.rate_per_second = 1'000;
  fault.lasts = std::min(*fault.lasts, Duration::ms(200));
}

void stray_client(Drawing& drawing) {
  const Selector from{Selector::By::name, drawing.any("producer")->host};
  drawing.add(net_stray_client, drawing.any("master")->name).separation.from = from;
}

void hang(Drawing& drawing) {
  Fault& fault = on_broker(drawing, disk_hang);
  fault.trouble.part = any_part(drawing);
}

void lock_directory(Drawing& drawing) {
  const Member& broker = drawing.broker();
  Fault& fault = on_broker(drawing, fs_lock);
  fault.file = drawing.one_of({broker.log_directory, broker.store_root + "/config"});
}

void slow(Drawing& drawing) {
  Fault& fault = on_broker(drawing, disk_slow);
  fault.trouble.factor = drawing.one_of({10, 100, 1'000});
}

void errors(Drawing& drawing) {
  Fault& fault = on_broker(drawing, disk_error);
  fault.trouble.part = any_part(drawing);
  fault.trouble.times = drawing.one_of({0, 1, 3});
}

// Among all writes these are too few to be met.
void errors_of_small_file(Drawing& drawing) {
  const Member& broker = drawing.broker();
  Fault& fault = on_broker(drawing, disk_error);
  fault.lasts = Duration::s(3);
  fault.trouble.part = DiskPart::data_writes;
  fault.trouble.range =
      DiskRange{drawing.one_of({broker.queue_file, broker.store_root + "/checkpoint"})};
}

void cut_disk(Drawing& drawing) { on_broker(drawing, disk_cut); }

// Beyond the level at which old files are deleted, or the one at which sends are refused.
void fill(Drawing& drawing) {
  Fault& fault = on_broker(drawing, disk_fill);
  fault.trouble.used_percent = drawing.one_of({87, 95});
  fault.lasts = drawing.arena().hold;
}

void free_disk(Drawing& drawing) { on_broker(drawing, operator_free_disk); }

// Deleting takes a while; then few queues have anything left in the log.
void free_disk_then_crash(Drawing& drawing) {
  on_broker(drawing, operator_free_disk).when = AtTime{};
  on_broker(drawing, drawing.one_of({process_kill, host_power_loss}));
}

void throttle(Drawing& drawing) {
  const Member& producer = *drawing.any("producer");
  if (producer.rate_per_second == 1) return;
  drawing.add(operator_throttle, producer.name).parameters.rate_per_second = 1;
}

void forbid_writes(Drawing& drawing) {
  if (std::ranges::none_of(drawing.arena().members,
                           [](const Member& member) { return member.role == "nameserver"; })) {
    return;
  }
  drawing.add(operator_wipe_write_permission, drawing.any("master")->name);
}

void lie(Drawing& drawing) {
  if (!drawing.broker().volatile_cache) return;
  on_broker(drawing, disk_flush_lie);
  drawing.meanwhile();
  on_broker(drawing, host_power_loss);
}

void wipe(Drawing& drawing) { on_broker(drawing, disk_wipe); }

void turn_read_only(Drawing& drawing) { on_broker(drawing, fs_read_only); }

void truncate_small_file(Drawing& drawing) {
  Fault& fault = on_broker(drawing, fs_corrupt);
  fault.file = drawing.broker().store_root +
               drawing.one_of({"/config/topics.json", "/config/consumerOffset.json"});
  fault.parameters.damage = {Damage::truncate, drawing.random().between(0, 40)};
}

void remove_file(Drawing& drawing) {
  Fault& fault = on_broker(drawing, fs_remove);
  fault.file = drawing.broker().store_root +
               drawing.one_of({"/checkpoint", "/abort", "/config/consumerOffset.json"});
}

void promote_beside_master(Drawing& drawing) {
  const Member* const slave = drawing.any("slave");
  if (slave == nullptr || drawing.arena().has_elections()) return;
  drawing.add(process_kill, drawing.master_of(*slave).name);
  drawing.meanwhile();
  drawing.add(operator_promote, slave->name);
}

void kill_member(Drawing& drawing) { drawing.add(process_kill, drawing.group_member()->name); }

// The member resumes with queues that may belong to another member by then.
void pause_member(Drawing& drawing) { drawing.add(process_pause, drawing.group_member()->name); }

// Only one broker loses the member, so the brokers return different lists of members.
void separate_member(Drawing& drawing) {
  const Selector member{Selector::By::name, drawing.group_member()->host};
  on_broker(drawing, drawing.one_of({net_reset, net_partition})).separation.from = member;
}

// The masters of all groups fail, each while the previous one is down.
void crash_masters(Drawing& drawing) {
  for (const Member& member : drawing.arena().members) {
    if (member.role != "master") continue;
    drawing.add(drawing.one_of({process_kill, host_power_loss}), member.name);
    drawing.meanwhile();
  }
}

void crash_in_save(Drawing& drawing) {
  const CrashPoint point =
      drawing.one_of({CrashPoint::config_before_save, CrashPoint::config_during_backup,
                      CrashPoint::config_after_backup, CrashPoint::config_during_write,
                      CrashPoint::config_after_write});
  const AtCrashPoint when{point, 1 + drawing.random().below(3)};
  on_broker(drawing, drawing.one_of({process_kill, host_power_loss})).when = when;
}

// A broker removes files when it frees disk space, shuts down cleanly or recovers.
void slow_unlink(Drawing& drawing) {
  Fault& fault = on_broker(drawing, fs_slow_unlink);
  fault.parameters.delay = Duration::ms(drawing.one_of({10, 100, 1'000}));
  fault.lasts = drawing.arena().hold;
  on_broker(drawing, drawing.one_of({operator_free_disk, operator_restart, host_power_loss}));
}

template <auto First, auto Second>
void overlapping(Drawing& drawing) {
  First(drawing);
  drawing.meanwhile();
  Second(drawing);
}

template <auto First, auto Second>
void in_turn(Drawing& drawing) {
  First(drawing);
  drawing.afterwards();
  Second(drawing);
}

// Where a class has several rows, they share its cases.
constexpr auto kGenerators = std::to_array<Generator>({
    {"kill9", "", 36, kill},
    {"power", "", 16, power},
    {"power", "", 5, hit_domain},
    {"power", "", 5, crash_consumer},
    {"restartorder", "", 23, chained_crashes},
    {"partsym", "", 20, partition},
    {"race", "", 15, crash_at_event},
    {"crashpoint", "", 13, kill_at_point},
    {"iostall", "", 8, hang},
    {"iostall", "", 3, lock_directory},
    {"nsfault", "", 8, kill_name_server},
    {"eio", "", 7, errors},
    {"ioslow", "", 7, slow},
    {"pathfault", "", 6, cut_disk},
    {"enospc", "", 4, fill},
    {"partasym", "", 3, partition_one_way},
    {"bogusmsg", "", 1, stray_client},
    {"netdelay", "", 7, delay},
    {"netdelay", "", 3, reset},
    {"pause", "", 10, freeze},
    {"wipe", "", 8, wipe},
    {"roleswitch", "", 7, restart},
    {"load", "", 7, burst},
    {"lostreply", "", 4, lose_replies},
    {"erofs", "", 2, turn_read_only},
    {"clock", "", 1, step_clock},
    {"clock", "", 1, drift_clock},
    {"clock", "power", 2, overlapping<step_clock, power>},
    {"retention", "", 2, free_disk},
    {"retention", "", 5, free_disk_then_crash},
    {"roleswitch", "", 1, throttle},
    {"roleswitch", "", 1, forbid_writes},
    {"ioslow", "load", 9, overlapping<slow, burst>},
    {"crashpoint", "power", 27, power_at_point},
    {"kill9", "restartorder", 24, in_turn<kill, kill>},
    {"corrupt", "power", 12, lie},
    {"metatorn", "power", 4, in_turn<remove_file, power>},
    {"metatorn", "power", 5, in_turn<truncate_small_file, power>},
    {"eio", "power", 6, in_turn<errors, power>},
    {"eio", "power", 3, in_turn<errors_of_small_file, power>},
    {"partsym", "power", 9, overlapping<partition, power>},
    {"kill9", "nsfault", 9, overlapping<kill, kill_name_server>},
    {"kill9", "roleswitch", 9, promote_beside_master},
    // Not in the catalogue: they widen the moment between an append and its flush.
    {"iostall", "power", 9, overlapping<hang, power>},
    {"ioslow", "power", 9, overlapping<slow, power>},
    // Nor are these: a start on what a failed write has left, and a consumer that asks the slave.
    {"eio", "", 5, in_turn<in_turn<errors, kill>, power>},
    {"kill9", "", 5, overlapping<kill, crash_consumer>},
    // Of fenced brokers. These weights are chosen: most goes where there are most steps to hit.
    {"takeover", "", 12, fence_episodes::fail_master, Brokers::fenced},
    {"agent", "", 6, fence_episodes::hit_program, Brokers::fenced},
    {"agent", "", 40, fence_episodes::fail_step, Brokers::fenced},
    {"crashpoint", "", 25, fence_episodes::crash_at_step, Brokers::fenced},
    {"race", "", 8, fence_episodes::race_for_disk, Brokers::fenced},
    {"ghostwrite", "", 6, fence_episodes::ghost_write, Brokers::fenced},
    {"stalecache", "", 4, fence_episodes::dirty_shadow, Brokers::fenced},
    {"stalecache", "", 5, fence_episodes::stale_shadow, Brokers::fenced},
    {"fencefault", "", 16, fence_episodes::lose_registration, Brokers::fenced},
    {"wipe", "", 4, fence_episodes::destroy_node, Brokers::fenced},
    {"crashpoint", "", 4, kill_at_point, Brokers::fenced},
    {"crashpoint", "", 6, power_at_point, Brokers::fenced},
    {"power", "", 4, power, Brokers::fenced},
    {"power", "", 3, hit_domain, Brokers::fenced},
    {"partsym", "", 4, partition, Brokers::fenced},
    {"iostall", "", 4, hang, Brokers::fenced},
    {"ioslow", "", 4, slow, Brokers::fenced},
    {"eio", "", 4, errors, Brokers::fenced},
    {"pathfault", "", 3, cut_disk, Brokers::fenced},
    {"pause", "", 4, freeze, Brokers::fenced},
    {"clock", "", 4, drift_clock, Brokers::fenced},
    {"clock", "", 1, step_clock, Brokers::fenced},
    {"nsfault", "", 2, kill_name_server, Brokers::fenced},
    {"fencefault", "", 5, fence_episodes::change_identity, Brokers::fenced},
    {"netdelay", "", 2, delay, Brokers::fenced},
    {"netdelay", "", 1, reset, Brokers::fenced},
    // These need consumer groups or several broker groups. Their weights are chosen, too.
    {"rebalance", "", 30, kill_member, Brokers::with_consumer_group},
    {"rebalance", "", 15, overlapping<kill_member, kill_member>, Brokers::with_consumer_group},
    {"rebalance", "", 15, separate_member, Brokers::with_consumer_group},
    {"rebalance", "pause", 15, overlapping<pause_member, kill_member>,
     Brokers::with_consumer_group},
    {"rebalance", "kill9", 20, overlapping<kill, kill_member>, Brokers::with_consumer_group},
    {"restartorder", "", 15, crash_masters, Brokers::several_groups},
    // State files, removals and reservation commands. These weights are chosen.
    {"crashpoint", "", 8, crash_in_save},
    {"retention", "", 4, slow_unlink},
    {"crashpoint", "", 3, crash_in_save, Brokers::fenced},
    {"fencefault", "", 8, fence_episodes::fail_reservations, Brokers::fenced},
    // The health checks of fenced brokers. These weights are chosen.
    {"health", "", 25, fence_episodes::isolate_node, Brokers::with_health_checks},
    {"health", "", 15, overlapping<fence_episodes::isolate_node, fence_episodes::isolate_node>,
     Brokers::with_health_checks},
    {"health", "", 25, fence_episodes::fail_handover, Brokers::with_health_checks},
    {"health", "", 30, fence_episodes::flap_link, Brokers::with_health_checks},
    {"health", "", 25, fence_episodes::stop_name_servers, Brokers::with_health_checks},
    // Controller mode. These weights are chosen.
    {"controller", "", 25, controller_episodes::fail_controller, Brokers::with_controllers},
    {"controller", "kill9", 20, overlapping<controller_episodes::fail_controller, kill>,
     Brokers::with_controllers},
    {"controller", "power", 15, overlapping<controller_episodes::fail_quorum, power>,
     Brokers::with_controllers},
    {"controller", "iostall", 10, controller_episodes::lose_controller_writes,
     Brokers::with_controllers},
    {"election", "", 40, controller_episodes::silence_broker, Brokers::with_controllers},
    {"election", "", 25, controller_episodes::cut_from_controllers, Brokers::with_controllers},
    {"syncset", "", 40, controller_episodes::cut_replication, Brokers::with_controllers},
    {"syncset", "election", 20,
     overlapping<controller_episodes::cut_from_controllers, controller_episodes::cut_replication>,
     Brokers::with_controllers},
    {"race", "", 40, controller_episodes::crash_at_change, Brokers::with_controllers},
    {"race", "", 25, controller_episodes::crash_at_rejoin, Brokers::with_controllers},
    {"wipe", "", 25, controller_episodes::lose_replica, Brokers::with_controllers},
    // DLedger mode. These weights are chosen.
    {"election", "", 40, controller_episodes::silence_broker, Brokers::with_raft},
    {"partasym", "", 30, controller_episodes::cut_replication, Brokers::with_raft},
    {"power", "", 30, raft_episodes::crash_majority, Brokers::with_raft},
    {"race", "", 40, raft_episodes::crash_at_election, Brokers::with_raft},
    {"restartorder", "", 40, raft_episodes::replace_leader_while_one_lags, Brokers::with_raft},
    {"iostall", "", 25, raft_episodes::lose_unsynced_entries, Brokers::with_raft},
    {"retention", "", 15, raft_episodes::outrun_follower, Brokers::with_raft},
    {"wipe", "", 25, raft_episodes::lose_member, Brokers::with_raft},
    // Kubernetes. These weights are chosen.
    {"node", "", 25, pod_episodes::silence_node, Brokers::in_pods},
    {"node", "", 40, pod_episodes::abandon_node, Brokers::in_pods},
    {"node", "", 10, pod_episodes::return_to_node, Brokers::in_pods},
    {"wipe", "", 5, pod_episodes::destroy_node, Brokers::in_pods},
    {"drain", "", 15, pod_episodes::move_pods, Brokers::in_pods},
    {"drain", "", 20, pod_episodes::obstruct_move, Brokers::in_pods},
    {"drain", "power", 15, overlapping<pod_episodes::move_pods, pod_episodes::silence_node>,
     Brokers::in_pods},
    {"component", "", 10, pod_episodes::hit_component, Brokers::in_pods},
    {"component", "node", 15, overlapping<pod_episodes::abandon_node, pod_episodes::hit_component>,
     Brokers::in_pods},
    {"kill9", "", 8, chained_crashes, Brokers::in_pods},
    {"crashpoint", "", 4, kill_at_point, Brokers::in_pods},
    {"crashpoint", "", 6, power_at_point, Brokers::in_pods},
    {"power", "", 4, power, Brokers::in_pods},
    {"power", "", 3, hit_domain, Brokers::in_pods},
    {"partsym", "", 4, partition, Brokers::in_pods},
    {"iostall", "", 4, hang, Brokers::in_pods},
    {"ioslow", "", 4, slow, Brokers::in_pods},
    {"eio", "", 2, errors, Brokers::in_pods},
    {"pause", "", 4, freeze, Brokers::in_pods},
    {"clock", "", 2, drift_clock, Brokers::in_pods},
    {"nsfault", "", 2, kill_name_server, Brokers::in_pods},
    {"netdelay", "", 2, delay, Brokers::in_pods},
    // A shared file system. These weights are chosen.
    {"lease", "", 40, lease_episodes::silence_client, Brokers::on_shared_fs},
    {"lease", "", 10, lease_episodes::hit_lock_client, Brokers::on_shared_fs},
    {"fileserver", "", 25, lease_episodes::silence_server, Brokers::on_shared_fs},
    {"fileserver", "lease", 20,
     overlapping<lease_episodes::silence_server, lease_episodes::silence_client>,
     Brokers::on_shared_fs},
    {"fileserver", "kill9", 10, overlapping<lease_episodes::silence_server, kill>,
     Brokers::on_shared_fs},
    {"fileserver", "", 8,
     overlapping<lease_episodes::silence_server, lease_episodes::silence_server>,
     Brokers::on_shared_fs},
    {"lease", "iostall", 8, overlapping<hang, lease_episodes::silence_client>,
     Brokers::on_shared_fs},
    {"wipe", "", 10, lease_episodes::destroy_host, Brokers::on_shared_fs},
    {"kill9", "", 8, chained_crashes, Brokers::on_shared_fs},
    {"kill9", "", 4, restart, Brokers::on_shared_fs},
    {"crashpoint", "", 4, kill_at_point, Brokers::on_shared_fs},
    {"crashpoint", "", 6, power_at_point, Brokers::on_shared_fs},
    {"power", "", 4, power, Brokers::on_shared_fs},
    {"power", "", 3, hit_domain, Brokers::on_shared_fs},
    {"partsym", "", 4, partition, Brokers::on_shared_fs},
    {"partasym", "", 4, partition_one_way, Brokers::on_shared_fs},
    {"iostall", "", 4, hang, Brokers::on_shared_fs},
    {"ioslow", "", 4, slow, Brokers::on_shared_fs},
    {"eio", "", 2, errors, Brokers::on_shared_fs},
    {"pause", "", 4, freeze, Brokers::on_shared_fs},
    {"clock", "", 2, drift_clock, Brokers::on_shared_fs},
    {"nsfault", "", 2, kill_name_server, Brokers::on_shared_fs},
    {"netdelay", "", 2, delay, Brokers::on_shared_fs},
});

}  // namespace

std::span<const Generator> generators() { return kGenerators; }

}  // namespace drydock::faults
