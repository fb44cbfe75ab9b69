// What a disk does about reservations: whom it refuses, and how a preempt-and-abort waits.
#include <algorithm>

#include "sim/disk/disk_path.hpp"
#include "sim/disk/reservation_report.hpp"
#include "sim/disk/sim_disk.hpp"

namespace drydock::sim {
namespace {

NvmeCommand nvme_command_of(DiskCommand::Kind kind) {
  switch (kind) {
    case DiskCommand::Kind::read: return NvmeCommand::read;
    case DiskCommand::Kind::write: return NvmeCommand::write;
    case DiskCommand::Kind::flush: return NvmeCommand::flush;
    case DiskCommand::Kind::reservation: break;
  }
  return NvmeCommand::other;
}

bool aborts(const ReservationCommand& command) {
  const auto* const acquire = std::get_if<AcquireRequest>(&command);
  return acquire != nullptr && acquire->action == AcquireAction::preempt_and_abort;
}

}  // namespace

std::uint32_t SimDisk::add_controller(const HostIdentifier& identifier) {
  const auto number = static_cast<std::uint32_t>(controllers_.size());
  controllers_.push_back({.identifier = identifier, .controller = number});
  return number;
}

bool SimDisk::refuses(std::uint32_t controller, DiskCommand::Kind kind) const {
  if (attached_) {
    const auto first = attached_->find(controllers_[controller].identifier);
    if (first == attached_->end() || controller < first->second) return true;
  }
  if (!reservations_) return false;
  ReservationHost host = controllers_[controller];
  if (unidentified_.contains(host.identifier)) host.identifier = {};
  const NvmeStatus status = reservations_->check(host, nvme_command_of(kind));
  return status != NvmeStatus::success;
}

void SimDisk::controllers_restarted(const BlockQueue& queue) {
  if (!reservations_ || !reservations_->options().volatile_host_identifier) return;
  for (const auto& [host, its_queue] : queues_) {
    if (its_queue.get() == &queue) unidentified_.insert(host_identifier_of(HostId(host)));
  }
}

void SimDisk::discard(const DiskPath& path, std::int64_t block, std::int64_t count) {
  if (!refuses(path.controller(), DiskCommand::Kind::write)) store_.discard(block, count);
}

bool SimDisk::execute_reservation(DiskCommand& command) {
  if (is_fence(command)) {  // It has waited for as long as it may.
    drop_fence(command);
    command.decided_ = true;
    command.outcome_ = error_of(NvmeStatus::command_interrupted);
    return true;
  }
  if (const std::optional<Error> failure = injected_failure(command)) {
    command.decided_ = true;
    command.outcome_ = *failure;
    return true;
  }
  ReservationOutcome outcome = change_reservation(command);
  const bool done = outcome.status == NvmeStatus::success;
  if (done) note_owner();
  if (done && witness_ != nullptr) witness_->reservations_changed();
  if (done) tell_hosts(outcome.notices);
  if (done && aborts(*command.reservation_) && begin_fence(command, std::move(outcome.preempted))) {
    return false;
  }
  command.decided_ = true;
  if (!done) command.outcome_ = error_of(outcome.status);
  return true;
}

ReservationOutcome SimDisk::change_reservation(DiskCommand& command) {
  if (!reservations_) {
    return {.status = NvmeStatus::invalid_opcode, .preempted{}, .notices{}};
  }
  const ReservationHost& host = controllers_[command.controller_];
  if (unidentified_.contains(host.identifier)) {
    return {.status = NvmeStatus::host_identifier_not_initialized, .preempted{}, .notices{}};
  }
  const ReservationCommand& request = *command.reservation_;
  if (const auto* const add = std::get_if<RegisterRequest>(&request)) {
    return reservations_->add_or_remove(host, *add);
  }
  if (const auto* const acquire = std::get_if<AcquireRequest>(&request)) {
    return reservations_->acquire(host, *acquire);
  }
  if (const auto* const release = std::get_if<ReleaseRequest>(&request)) {
    return reservations_->release(host, *release);
  }
  const ReportBytes report = encode_report(
      reservations_->report(), std::get<ReportRequest>(request), reservations_->options());
  command.bytes_ = ByteChain(SharedBytes::copy_of(report.bytes));
  return {.status = report.status, .preempted{}, .notices{}};
}

// All controllers of a host, as far as it listens by them.
void SimDisk::tell_hosts(const std::vector<ReservationNoticeTo>& notices) {
  for (const ReservationNoticeTo& notice : notices) {
    for (const auto& [controller, listener] : notice_logs_) {
      if (notice.to.is(controllers_[controller])) listener.log->add(notice.kind);
    }
  }
}

void SimDisk::forget_registrant(const Registrant& registrant) {
  const ReservationHost host{.identifier = registrant.host_identifier, .controller = 0};
  const RegisterRequest request{.action = RegisterAction::unregister, .current = registrant.key};
  const ReservationOutcome outcome = reservations_->add_or_remove(host, request);
  ENSURE(outcome.status == NvmeStatus::success);
  if (witness_ != nullptr) witness_->reservations_changed();
}

void SimDisk::estrange(const HostIdentifier& identifier) {
  HostIdentifier unused = identifier;
  for (std::size_t i = 0; i < 4; ++i)
    unused[4 - i] = static_cast<std::uint8_t>((controllers_.size() + 1) >> (8 * i));
  const std::uint32_t controller = add_controller(unused);
  const ReservationHost host{identifier};
  reservations_->pass_registration(host, controllers_[controller]);
  if (last_owner_ && last_owner_->is(host)) last_owner_ = controllers_[controller];
  for_each_command([this, &host, controller](DiskCommand& command) {
    if (host.is(controllers_[command.controller_])) command.controller_ = controller;
  });
  for (Fence& fence : fences_) {
    for (ReservationHost& awaited : fence.hosts) {
      if (awaited.is(host)) awaited = controllers_[controller];
    }
  }
  if (witness_ != nullptr) witness_->reservations_changed();
}

void SimDisk::attach(const ReservationHost& host) {
  if (!attached_) attached_.emplace();
  (*attached_)[host.identifier] = controllers_.size();
  last_owner_ = host;
  ++generation_;
}

void SimDisk::detach(const ReservationHost& host) {
  ENSURE(attached_.has_value());
  abort_commands_of({host});
  attached_->erase(host.identifier);
}

void SimDisk::revoke(const ReservationHost& host) {
  ENSURE(attached_.has_value());
  attached_->erase(host.identifier);
  for_each_command([this, &host](DiskCommand& command) {
    if (command.started_ && host.is(controllers_[command.controller_])) command.refused_ = true;
  });
}

void SimDisk::note_owner() {
  const std::optional<ReservationHost> owner = reservations_->holder();
  if (!owner || (last_owner_ && last_owner_->is(*owner))) return;
  last_owner_ = owner;
  ++generation_;
}

bool SimDisk::owned_by(const DiskPath& path) const {
  if (!reservations_) return false;
  const std::optional<ReservationHost> owner = reservations_->holder();
  return owner && owner->is(controllers_[path.controller()]);
}

void SimDisk::audit_write(const DiskCommand& command) {
  if (!last_owner_ || command.command_ != DiskCommand::Kind::write) return;
  const bool by_owner = last_owner_->is(controllers_[command.controller_]);
  if (by_owner) written_generation_ = generation_;
  if (options_.owned_from_first_write && written_generation_ != generation_) return;
  // Before the first owner, in generation 0, nobody could be taken by surprise.
  const std::uint32_t stored_in = command.stored_in_.value_or(generation_);
  const bool older = stored_in > 0 && stored_in < generation_;
  if (by_owner && !older) return;
  const std::int64_t end = command.offset_ + command.length_;
  for (std::int64_t block = command.offset_ / kPageBytes; block * kPageBytes < end; ++block) {
    ownership_.written_against_rules(block);
  }
}

bool SimDisk::is_fence(const DiskCommand& command) const {
  return std::ranges::any_of(fences_,
                             [&command](const Fence& fence) { return fence.command == &command; });
}

bool SimDisk::begin_fence(DiskCommand& command, std::vector<ReservationHost> hosts) {
  const ReservationOptions& options = reservations_->options();
  if (options.started_commands == StartedCommands::aborted) abort_commands_of(hosts);
  Fence fence{.command = &command, .hosts = std::move(hosts), .before = next_sequence_};
  if (!holds(fence)) return false;
  fences_.push_back(std::move(fence));
  if (options.wait_at_most) {
    kernel_.at(command, kernel_.now() + options.wait_at_most->count_ns());
  }
  return true;
}

void SimDisk::abort_commands_of(const std::vector<ReservationHost>& hosts) {
  for_each_command([this, &hosts](DiskCommand& command) {
    if (!command.sent_ || command.decided_ || !comes_from(command, hosts)) return;
    land_in_part(command, BlockStore::Landing::cached);
    const bool retried = reservations_ && reservations_->options().aborts_are_retried &&
                         refuses(command.controller_, command.command_);
    decide(command,
           error_of(retried ? NvmeStatus::reservation_conflict : NvmeStatus::aborted_by_preempt));
  });
}

bool SimDisk::comes_from(const DiskCommand& command,
                         const std::vector<ReservationHost>& hosts) const {
  const ReservationHost& sender = controllers_[command.controller_];
  return std::ranges::any_of(hosts,
                             [&sender](const ReservationHost& host) { return host.is(sender); });
}

bool SimDisk::holds(const Fence& fence) {
  bool left = false;
  for_each_command([this, &fence, &left](DiskCommand& command) {
    if (!command.sent_ || command.sequence_ >= fence.before) return;
    left |= comes_from(command, fence.hosts);
  });
  return left;
}

void SimDisk::drop_fence(const DiskCommand& command) {
  std::erase_if(fences_, [&command](const Fence& fence) { return fence.command == &command; });
}

void SimDisk::complete_fences() {
  std::erase_if(fences_, [this](const Fence& fence) {
    if (fence.command->decided_) return true;  // It has been aborted, or its host is gone.
    if (holds(fence)) return false;
    decide(*fence.command, Result<void>());
    return true;
  });
}

}  // namespace drydock::sim
