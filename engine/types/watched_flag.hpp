// Pure: a boolean setting that notes whether anything has read it.
#pragma once

namespace drydock {

// If nothing reads the flag during a run, its other value gives exactly the same run. The value is
// private, so no reader can escape that note. Copies report to the same place as their original.
class WatchedFlag {
 public:
  WatchedFlag(bool value) : value_(value) {}
  WatchedFlag& operator=(bool value) {
    value_ = value;
    return *this;
  }
  operator bool() const {
    if (was_read_ != nullptr) *was_read_ = true;
    return value_;
  }

  // `was_read` must outlive all reads of this flag and of its later copies.
  void note_reads_in(bool& was_read) { was_read_ = &was_read; }

 private:
  bool value_;
  bool* was_read_ = nullptr;
};

}  // namespace drydock
