// The contents of 512 consecutive pages of a cached file, or blocks of a disk.
#pragma once

#include <algorithm>
#include <cstdint>
#include <variant>
#include <vector>

#include "sim/kernel/page_packer.hpp"

namespace drydock::sim {

inline constexpr std::int64_t kPageBytes = 4096;

// The slots can be folded into runs, of which only the first slot is kept. The slots of a run have
// the same origin, and either the same bytes or consecutive pages of one packed batch.
template <class Origin = std::monostate>
class PageSlots {
 public:
  static constexpr std::size_t kCount = 512;
  struct Slot {
    SharedBytes bytes;
    [[no_unique_address]] Origin origin;
  };

  bool has(std::size_t index) const { return !slots_[run_of(index)].bytes.empty(); }
  Origin origin(std::size_t index) const { return slots_[run_of(index)].origin; }
  SharedBytes bytes(std::size_t index) const {
    if (starts_.empty()) return slots_[index].bytes;
    const std::size_t run = run_of(index);
    const SharedBytes& first = slots_[run].bytes;
    if (!PagePacker::is_packed(first)) return first;
    return first.whole_block().slice(first.offset_in_block() + index - starts_[run], 1);
  }

  // Unfolds the slots. The reference is valid until they are folded again.
  Slot& edit(std::size_t index) {
    if (!starts_.empty()) [[unlikely]]
      unfold();
    return slots_[index];
  }

  // Folds the slots if that saves at least half of them.
  void fold() {
    if (!starts_.empty()) return;
    std::vector<std::uint16_t> starts = {0};
    for (std::size_t i = 1; i < kCount; ++i) {
      if (!follows(slots_[i - 1], slots_[i])) starts.push_back(static_cast<std::uint16_t>(i));
      if (starts.size() > kCount / 2) return;
    }
    std::vector<Slot> firsts(starts.size());
    for (std::size_t i = 0; i < starts.size(); ++i) firsts[i] = std::move(slots_[starts[i]]);
    slots_ = std::move(firsts);
    starts_ = std::move(starts);
  }
  std::size_t runs() const { return slots_.size(); }

 private:
  static bool follows(const Slot& before, const Slot& slot) {
    const std::size_t step = PagePacker::is_packed(before.bytes) ? 1 : 0;
    return slot.origin == before.origin && slot.bytes.size() == before.bytes.size() &&
           slot.bytes.data() == before.bytes.data() + step;
  }

  std::size_t run_of(std::size_t index) const {
    if (starts_.empty()) return index;
    return static_cast<std::size_t>(std::ranges::upper_bound(starts_, index) - starts_.begin()) - 1;
  }

  [[gnu::noinline]] void unfold() {
    std::vector<Slot> all(kCount);
    for (std::size_t i = 0; i < kCount; ++i) all[i] = {bytes(i), origin(i)};
    slots_ = std::move(all);
    starts_.clear();
  }

  std::vector<Slot> slots_ = std::vector<Slot>(kCount);
  std::vector<std::uint16_t> starts_;  // The first index of each run. It is empty unless folded.
};

}  // namespace drydock::sim
