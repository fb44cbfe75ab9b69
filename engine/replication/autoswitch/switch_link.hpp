// A master's connection to one slave in Controller mode (AutoSwitchHAConnection).
#pragma once

#include <memory>
#include <optional>

#include "engine/replication/autoswitch/switch_frames.hpp"
#include "engine/replication/autoswitch/switch_master.hpp"

namespace drydock {

class SwitchMaster::Link {
 public:
  Link(SwitchMaster& master, std::unique_ptr<Stream> stream, Worker& worker);

  // Reads the slave's frames until the connection ends or is silent for too long.
  Task<void> read_frames();
  // Ships the log from the offset of the slave's first report, until the connection ends.
  Task<void> ship();
  // Makes `ship` look for new data at once.
  void wake();

  // The id is 0 before the handshake.
  const SlaveHello& slave() const { return slave_; }
  std::optional<PhysicalOffset> acknowledged() const { return acknowledged_; }
  // Returns true while everything has been sent, whether or not the slave has received it.
  bool idle() const { return idle_; }
  std::uint32_t address() const { return stream_->peer().address; }

 private:
  // These return false if the connection must end.
  Task<bool> take(SlaveFrame frame);
  bool take_report(PhysicalOffset end);
  Task<bool> ship_some();
  Task<bool> send(ByteChain body);
  Task<bool> next_look();
  bool refuse(const std::string& why);

  void begin_transfer();
  void enter_epoch(std::size_t index);
  // Returns how many bytes the next frame may have.
  std::int64_t shippable() const;

  SwitchMaster& master_;
  Context& context_;
  MessageStore& store_;
  std::unique_ptr<Stream> stream_;
  Worker& worker_;
  SlaveHello slave_;
  std::optional<PhysicalOffset> acknowledged_;
  Event reported_;
  PhysicalOffset next_;
  std::optional<EpochEntry> epoch_;  // The label of the next frame.
  std::optional<PhysicalOffset>
      epoch_end_;  // Empty if that was the last epoch when it was entered.
  PhysicalOffset log_end_at_transfer_;
  MonotonicTime last_transfer_;
  MonotonicTime last_write_;
  bool idle_ = false;
  bool woken_ = false;
  bool stranded_ = false;
};

}  // namespace drydock
