// The real copies of simulated pages, which a program reads and writes through shared mappings.
//
// Each mapped file has a slice of the memory that the program shares with the tracer, so all its
// mappings in one program show the same bytes. A page of a slice is in one of three states:
//
//   absent     It contains zeros, and any access faults.
//   readable   It equals the page cache, and a write faults.
//   writable   The simulated page is dirty. Changes are copied into it at every stop.
//
// The page cache changes only while the program is stopped. `refresh` restores these invariants
// before a thread continues. So copying a change never has to wait, and a kill cannot lose it.
#pragma once

#include <deque>
#include <optional>
#include <set>

#include "sim/fs/mount.hpp"
#include "sim/traced/program.hpp"
#include "sim/traced/real_handles.hpp"

namespace drydock::sim::traced {

inline constexpr Word kFilePagesMax = Word{1} << 32;  // As on ext4. It is also a slice's length.

// The number of a page in the shared memory.
using PageKey = Word;

class PageCopies;

// A file that the program has mapped.
class MappedInode final : public PageWatcher {
 public:
  MappedInode(PageCopies& copies, Mount& mount, Inode& inode, PageKey its_base);
  ~MappedInode();

  Mount& mount() const { return handle_.mount(); }
  Inode& inode() const { return handle_.inode(); }
  void set_pinned(bool pinned);
  // Returns the tracer's view of the page's copy. It is valid until the next call.
  std::byte* view(Word page);

  void pages_change(PageRange range) override;

  const PageKey base;  // The key of its first page.
  PageFaults faults;

 private:
  PageCopies& copies_;
  InodeHandle handle_;
  std::optional<RealMapping> view_;
  bool pinned_ = false;
};

class PageCopies {
 public:
  // Consecutive keys whose pages allow the same access (PROT_*).
  struct Run {
    PageRange keys;
    int access;
  };

  PageCopies(int shared_memory, Supervisor& supervisor)
      : shared_memory_(shared_memory), supervisor_(supervisor) {}

  int access(PageKey key) const;
  // The simulated page has just been faulted in. Its mapped neighbours become readable too.
  void allow_read(MappedInode& file, Word page);
  // The simulated page has just been dirtied.
  void allow_write(MappedInode& file, Word page);
  // The next `refresh` reports these copies again, because their mapping has changed.
  void report_again(PageRange keys);

  // Copies the program's writes into the page cache.
  void publish();
  // Follows the changes of the page cache, and returns the pages whose protection must change.
  std::vector<Run> refresh();

 private:
  friend class MappedInode;
  struct Copy {
    MappedInode* file;
    int access;
  };
  struct Writable {
    MappedInode* file;
    Word page;
    int idle_stops = 0;
  };

  void add_copies_to(std::set<PageKey>& set, PageRange keys) const;
  void fill(MappedInode& file, Word page);
  void protect_from_writes(PageKey key);
  void discard(PageRange keys);

  int shared_memory_;
  Supervisor& supervisor_;
  std::map<PageKey, Copy> copies_;
  std::deque<Writable> writable_;  // The oldest comes first.
  std::set<PageKey> stale_;        // Their simulated pages may have changed.
  std::set<PageKey> changed_;      // Their protection in the program is out of date.
};

}  // namespace drydock::sim::traced
