// Bounds the memory of the frames that have arrived only in part, over all connections of a server.
//
// Above half of the limit, large frames wait while the oldest frame is read on. A burst of large
// requests is thus served in turn. The wait is short, because the oldest frame may never end.
// Memory is reclaimed by closing the connection with the oldest frame: at once above the limit, and
// above half of it if that frame is stale.
#pragma once

#include "engine/runtime/context.hpp"
#include "engine/wire/remoting_frame.hpp"
#include "engine/wire/server_connection.hpp"

namespace drydock {

class UnfinishedFrames {
 public:
  explicit UnfinishedFrames(Context& context)
      : context_(context), bytes_max_(context.network.unfinished_bytes_max()) {}

  // The account of one connection. It is linked while `decoder` has a part of a frame.
  class Account : public ListLink {
   public:
    Account(UnfinishedFrames& all, ServerConnection& connection, FrameDecoder& decoder)
        : all_(all), connection_(connection), decoder_(decoder) {}
    ~Account() { all_.bytes_ -= charged_; }

    // Charges what is left in the decoder after a read of `bytes_read` bytes and after all complete
    // frames were taken. This may abort connections, including this one.
    void charge(std::size_t bytes_read);
    // Returns true if the connection must call `wait` before it reads again.
    bool must_wait() const;
    // Returns when `must_wait` is false. Error: cancelled.
    Task<Result<void>> wait();
    // Frees the unfinished frame. The connection must not be read afterwards.
    void close();
    bool closed() const { return closed_; }

   private:
    friend class UnfinishedFrames;
    void release();

    UnfinishedFrames& all_;
    ServerConnection& connection_;
    FrameDecoder& decoder_;
    std::size_t buffered_ = 0;  // The bytes in the decoder at the last charge.
    std::size_t charged_ = 0;   // Those bytes and the overhead of their pieces.
    MonotonicTime began_;
    bool closed_ = false;
  };

 private:
  bool crowded() const { return bytes_ > bytes_max_ / 2; }
  void reclaim();

  Context& context_;
  std::size_t bytes_max_;
  std::size_t bytes_ = 0;
  IntrusiveList accounts_;  // The oldest frame is first.
  Event released_;
  std::uint64_t aborted_ = 0;
  MonotonicTime next_warning_;
};

}  // namespace drydock
