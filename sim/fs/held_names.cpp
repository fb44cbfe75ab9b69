// Changes of names that are held back from the journal (NamesDurable::with_directory_sync).
//
// POSIX does not order changes of different names, so a change can overtake earlier ones. These
// dependencies keep the tree on the disk consistent:
//   - A change depends on earlier ones that use the same name in the same directory.
//   - The move of a directory depends on earlier moves and removals of directories.
//   - The removal of a directory and the freeing of an inode depend on all earlier changes.
#include <algorithm>
#include <iterator>
#include <set>

#include "sim/fs/journal.hpp"

namespace drydock::sim {

Transaction& Journal::names() {
  if (!holds_names_) return running();
  if (names_.empty()) names_due_ = interval_end();
  Transaction& change = names_.emplace_back();
  running();  // Its timer also commits the held changes.
  return change;
}

void Journal::join_names() {
  join_names([](const Transaction&) { return true; });
}

void Journal::join_names_in(InodeNumber directory) {
  join_names([directory](const Transaction& change) {
    return std::ranges::count(change.ops, directory, &MetadataOp::inode) > 0;
  });
}

void Journal::join_names(const std::function<bool(const Transaction&)>& chosen) {
  std::set<std::pair<InodeNumber, std::string>> used;
  bool all_earlier = false;
  bool directories = false;
  const auto is_needed = [&](const MetadataOp& op) {
    return all_earlier || (directories && op.is_directory) || used.contains({op.inode, op.name});
  };
  std::list<Transaction> joining;
  for (auto after = names_.end(); after != names_.begin();) {
    const auto change = std::prev(after);
    if (std::ranges::none_of(change->ops, is_needed) && !chosen(*change)) {
      after = change;
      continue;
    }
    for (const MetadataOp& op : change->ops) {
      if (!op.name.empty()) used.emplace(op.inode, op.name);
      all_earlier = all_earlier || op.kind == MetadataOp::Kind::free;
    }
    const auto unlinked = std::ranges::count(change->ops, true, &MetadataOp::is_directory);
    const auto linked = std::ranges::count(change->ops, MetadataOp::Kind::link, &MetadataOp::kind);
    directories = directories || unlinked > 0;
    all_earlier = all_earlier || unlinked > linked;
    joining.splice(joining.begin(), names_, change);
  }
  for (Transaction& change : joining) {
    Transaction& transaction = running();
    names_joined_ = transaction.tid;
    std::ranges::move(change.ops, std::back_inserter(transaction.ops));
    std::ranges::copy(change.ordered, std::back_inserter(transaction.ordered));
    std::ranges::copy(change.freed, std::back_inserter(transaction.freed));
    transaction.homes.merge(change.homes);
  }
}

}  // namespace drydock::sim
