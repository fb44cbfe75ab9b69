#include "reports/replicas/replicas.hpp"

#include <tuple>

#include "engine/types/ensure.hpp"

namespace drydock::reports {
namespace {

// Walks the records of a store that lie wholly within a range.
class RecordsWithin {
 public:
  RecordsWithin(const FinalStore& store, LogRange range)
      : copies_(store.copies),
        range_(range),
        next_(copies_.partition_point(
            [range](const StoredCopy& copy) { return copy.physical_offset < range.from; })) {
    advance();
  }

  // Where the current record begins, or the end of the range if there is none.
  std::int64_t offset() const { return done_ ? range_.to : current_.physical_offset; }
  const StoredCopy& current() const { return current_; }
  void advance() {
    done_ = next_ == copies_.size();
    if (done_) return;
    current_ = copies_[next_++];
    done_ = current_.physical_offset + current_.record_bytes > range_.to;
  }
  bool done() const { return done_; }

 private:
  const PackedTable<StoredCopy>& copies_;
  LogRange range_;
  std::size_t next_;
  StoredCopy current_;
  bool done_ = false;
};

auto identity_of(const StoredCopy& copy) {
  return std::tuple(copy.key, copy.attempt, copy.record_bytes, copy.queue_id, copy.queue_offset);
}

// Of two records at one place; empty if there is none.
std::string_view difference_of(const StoredCopy& original, const StoredCopy& copy) {
  if (identity_of(original) != identity_of(copy)) return "has a different record";
  if (original.intact != copy.intact || original.torn_properties != copy.torn_properties) {
    return "has different bytes in the record";
  }
  return original.in_queue && !copy.in_queue ? "has no ConsumeQueue entry for the record" : "";
}

}  // namespace

ReplicaDifferences compare_replica(const FinalStore& master, const FinalStore& slave) {
  ENSURE(master.read && slave.read);
  const LogRange both{std::max(master.begin_offset, slave.begin_offset),
                      std::min(master.end_offset, slave.end_offset)};
  RecordsWithin originals(master, both);
  RecordsWithin copies(slave, both);
  ReplicaDifferences found;
  while (!originals.done() || !copies.done()) {
    const std::int64_t at = std::min(originals.offset(), copies.offset());
    ++found.compared;
    const bool on_master = originals.offset() == at;
    const bool on_slave = copies.offset() == at;
    std::string_view what = on_master ? "lacks the record" : "has an extra record";
    if (on_master && on_slave) what = difference_of(originals.current(), copies.current());
    if (!what.empty() && ++found.records == 1) {
      found.first = std::string(what) + " at " + std::to_string(at);
    }
    if (on_master) originals.advance();
    if (on_slave) copies.advance();
  }
  if (found.compared == 0 && master.copies.size() > 0) found.empty_slaves = 1;
  return found;
}

}  // namespace drydock::reports
