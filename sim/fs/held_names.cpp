// Changes of names that are held back from the journal (NamesDurable::with_directory_sync).
//
// POSIX does not order changes of different names, so a change can overtake earlier ones. It
// depends on an earlier change only if both use one name in one directory, or if it moves or
// removes a directory or frees an inode. Those three depend on all earlier changes, which keeps the
// tree on the disk consistent.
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
  const auto is_used = [&used](const MetadataOp& op) { return used.contains({op.inode, op.name}); };
  bool all_earlier = false;
  std::list<Transaction> joining;
  for (auto after = names_.end(); after != names_.begin();) {
    const auto change = std::prev(after);
    if (!all_earlier && !chosen(*change) && std::ranges::none_of(change->ops, is_used)) {
      after = change;
      continue;
    }
    for (const MetadataOp& op : change->ops) {
      if (!op.name.empty()) used.emplace(op.inode, op.name);
      all_earlier = all_earlier || op.is_directory || op.kind == MetadataOp::Kind::free;
    }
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
