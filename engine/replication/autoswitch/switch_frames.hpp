// Pure: the bytes on the HA port in Controller mode. Everything is big-endian, and each frame
// starts with its sender's state: 1 during the handshake, 2 afterwards.
//
//   slave to master   1:i32 from_last_file:i16 learner:i16 id:i64
//                     2:i32 offset:i64
//   master to slave   1:i32 size:i32 log_end:i64 epoch:i32 { epoch:i32 start:i64 }
//                     2:i32 size:i32 offset:i64 epoch:i32 epoch_start:i64 confirmed:i64 bytes
//
// The last frame is a heartbeat if it has no bytes.
// Source: AutoSwitchHAClient and AutoSwitchHAConnection.
#pragma once

#include <variant>

#include "engine/replication/autoswitch/epochs.hpp"
#include "engine/types/bytes.hpp"

namespace drydock {

// A larger frame does not fit into the buffer of RocketMQ's slave.
inline constexpr std::int32_t kTransferBytesMax = 4 * 1024 * 1024 - 36;

struct SlaveHello {
  std::int64_t id = 0;
  bool from_last_file = false;
  bool learner = false;
};

struct SlaveReport {
  PhysicalOffset end;
};

struct MasterHello {
  PhysicalOffset end;
  Epochs epochs;
};

struct LogTransfer {
  PhysicalOffset offset;
  EpochEntry epoch;
  PhysicalOffset confirmed;
  SharedBytes body = {};
};

struct IncompleteFrame {};
// No RocketMQ broker sends these bytes, so the connection must be closed.
struct ImpossibleFrame {};

using SlaveFrame = std::variant<IncompleteFrame, ImpossibleFrame, SlaveHello, SlaveReport>;
using MasterFrame = std::variant<IncompleteFrame, ImpossibleFrame, MasterHello, LogTransfer>;

SharedBytes encode_frame(const SlaveHello& hello);
SharedBytes encode_frame(const SlaveReport& report);
SharedBytes encode_frame(const MasterHello& hello);
// The frame's bytes are `body`, so that they are copied only once. `transfer.body` is not used.
SharedBytes encode_frame(const LogTransfer& transfer, const ByteChain& body);

// Splits what arrives on one connection into frames.
class SwitchFrameReader {
 public:
  void feed(ByteChain bytes);
  SlaveFrame decode_slave_frame();
  MasterFrame decode_master_frame();

 private:
  std::size_t available() const { return bytes_.size() - at_; }
  // Returns `length` bytes from `skip` bytes after the current position.
  SharedBytes peek(std::size_t skip, std::size_t length) const;

  ByteChain bytes_;
  std::size_t at_ = 0;  // Complete frames have used this many bytes of the chain.
};

}  // namespace drydock
