// A program's shared mappings of simulated files: their addresses, protection and page faults.
#pragma once

#include "sim/traced/page_copies.hpp"
#include "sim/traced/simulated_file.hpp"
#include "sim/traced/tracee.hpp"

namespace drydock::sim::traced {

// The addresses [begin, end) show a file. A copy keeps the file alive while its holder waits.
struct Region {
  Word begin;
  Word end;
  Word offset;     // The offset in the file that `begin` shows.
  int protection;  // What the program has asked for.
  std::shared_ptr<SimulatedFile> opened;
  std::shared_ptr<MappedInode> file;

  Word offset_of(Word address) const { return offset + (address - begin); }
  PageRange pages() const { return pages_of(offset, end - begin); }
  PageRange keys() const { return {file->base + pages().first, file->base + pages().end}; }
  // Returns the part that lies in [from, to).
  Region clipped(Word from, Word to) const;
};

class Mappings {
 public:
  Mappings(Tracee& tracee, Supervisor& supervisor)
      : tracee_(tracee), supervisor_(supervisor), copies_(tracee.shared_memory(), supervisor) {}

  // Returns free addresses in the window, or ends the call with ENOMEM.
  Word free_address(Word length) const;
  // Maps the region, in place of what was there. `region.file` need not be set.
  void map(Region region);
  void unmap(Word begin, Word end);
  // Maps all regions of the process from which this one was forked.
  void inherit(const Mappings& parent);
  const std::map<Word, Region>& regions() const { return regions_; }
  // Returns null if no file is mapped there.
  const Region* region_at(Word address) const;
  // Returns the regions of [begin, end), or ends the call with `error` if they leave a gap.
  std::vector<Region> covering(Word begin, Word end, int error) const;

  // `settle` must be called before a thread runs, and `publish` after it has stopped. Changes of
  // the real mappings are left to Tracee::inject_deferred.
  void settle();
  void publish() { copies_.publish(); }

  // Returns false if a SIGSEGV at this address is the program's own.
  bool is_page_fault(Word address) const;
  // Waits where the kernel would. An error stands for SIGBUS.
  Task<Result<void>> resolve_fault(Worker& worker, Word address);

  // Access a buffer of a system call, which may lie in a mapping. Errors end the call with EFAULT.
  Task<SharedBytes> load(Worker& worker, Word address, Word length);
  Task<void> store(Worker& worker, Word address, SharedBytes bytes);
  // Returns a number that is equal for all addresses of one futex in this memory.
  Word futex_key(Word address) const;

 private:
  std::shared_ptr<MappedInode> mapped_inode(const SimulatedFile& opened);
  void forget(Word begin, Word end);

  Tracee& tracee_;
  Supervisor& supervisor_;
  PageCopies copies_;
  std::vector<std::weak_ptr<MappedInode>> slices_;
  std::map<Word, Region> regions_;  // By their end.
};

}  // namespace drydock::sim::traced
