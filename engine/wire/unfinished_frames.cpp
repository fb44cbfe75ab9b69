#include "engine/wire/unfinished_frames.hpp"

#include "engine/wire/endpoint_text.hpp"

namespace drydock {
namespace {

// The default sendMsgTimeout of DefaultMQProducer. The sender of an older frame has given up.
constexpr Duration kFrameStaleAfter = Duration::s(3);
// A frame that has waited this long still has time to arrive before it is stale.
constexpr Duration kFrameWaitsAtMost = Duration::s(2);
constexpr std::size_t kLargeFrameBytes = std::size_t{64} * 1024;
// Each read leaves a block with a header, rounded up to a size class, and an entry in the decoder.
constexpr std::size_t kPieceOverheadBytes = 128;
constexpr Duration kAbortWarningEvery = Duration::s(10);

}  // namespace

void UnfinishedFrames::Account::charge(std::size_t bytes_read) {
  const std::size_t buffered = decoder_.buffered();
  const bool same_frame = buffered == buffered_ + bytes_read;
  if (!same_frame) release();
  if (buffered == 0) return;
  if (!linked()) {
    began_ = all_.context_.clock.now();
    all_.accounts_.push_back(*this);
  }
  const std::size_t more = buffered - buffered_ + kPieceOverheadBytes;
  buffered_ = buffered;
  charged_ += more;
  all_.bytes_ += more;
  all_.reclaim();
}

bool UnfinishedFrames::Account::must_wait() const {
  return all_.crowded() && buffered_ >= kLargeFrameBytes && all_.accounts_.front() != this &&
         all_.context_.clock.now() < began_ + kFrameWaitsAtMost;
}

Task<Result<void>> UnfinishedFrames::Account::wait() {
  while (must_wait()) {
    all_.released_.reset();
    Result<void> woken = co_await all_.released_.wait(began_ + kFrameWaitsAtMost);
    if (!woken && woken.error().code() == ErrorCode::cancelled) co_return woken;
    if (!woken) break;
  }
  co_return Result<void>();
}

void UnfinishedFrames::Account::close() {
  closed_ = true;
  decoder_ = FrameDecoder();
  release();
}

void UnfinishedFrames::Account::release() {
  if (!linked()) return;
  const bool oldest = all_.accounts_.front() == this;
  unlink();
  buffered_ = 0;
  all_.bytes_ -= std::exchange(charged_, 0);
  if (oldest || !all_.crowded()) all_.released_.set();
}

void UnfinishedFrames::reclaim() {
  while (crowded()) {
    const MonotonicTime now = context_.clock.now();
    auto& oldest = static_cast<Account&>(*accounts_.front());
    if (bytes_ <= bytes_max_ && now < oldest.began_ + kFrameStaleAfter) return;
    if (++aborted_ == 1 || now >= next_warning_) {
      next_warning_ = now + kAbortWarningEvery;
      context_.observer.log(LogLevel::warning,
                            "unfinished requests hold " + std::to_string(bytes_ >> 20) +
                                " MiB; closing the connection with the oldest one, from " +
                                to_text(oldest.connection_.peer()) + " (" +
                                std::to_string(aborted_) + " closed so far)");
    }
    oldest.close();
    oldest.connection_.abort();
  }
}

}  // namespace drydock
