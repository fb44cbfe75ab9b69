#include "sim/traced/snapshot_memory.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <fstream>
#include <set>
#include <sstream>

#include "sim/traced/layout.hpp"

namespace drydock::sim::traced {
namespace {

constexpr Word kCopiedPieceBytes = 64 << 10;
// Reading anonymous memory allocates its unused pages too.
constexpr Word kUnownedBytesMax = Word{1} << 30;
// A program has no descriptor above kLentDescriptor, so a new one gets this number.
constexpr int kSpareDescriptor = kLentDescriptor + 1;

struct stat status_of_descriptor(int descriptor) {
  struct stat status{};
  check_real(fstat(descriptor, &status) == 0, "fstat");
  return status;
}

RealDescriptor& add_file(MemoryCopies& files, ino_t inode) {
  if (files.contains(inode)) return files.at(inode);
  return files.try_emplace(inode, memfd_create("drydock", MFD_CLOEXEC), "memfd_create")
      .first->second;
}

// Linux keeps all files in memory and all anonymous shared memory on one internal device.
dev_t device_of_memory() {
  const RealDescriptor probe(memfd_create("drydock", MFD_CLOEXEC), "memfd_create");
  return status_of_descriptor(probe.get()).st_dev;
}

MemoryArea area_in(const std::string& line, dev_t memory) {
  MemoryArea area;
  Word end = 0;
  std::string access;
  unsigned major = 0;
  unsigned minor = 0;
  char separator = 0;
  std::istringstream(line) >> std::hex >> area.begin >> separator >> end >> access >> area.offset >>
      major >> separator >> minor >> std::dec >> area.inode;
  area.bytes = end - area.begin;
  area.protection = (access.contains('r') ? PROT_READ : 0) |
                    (access.contains('w') ? PROT_WRITE : 0) |
                    (access.contains('x') ? PROT_EXEC : 0);
  area.is_shared = access.contains('s');
  if (makedev(major, minor) != memory) area.inode = 0;
  return area;
}

// Returns the areas that a fork does not simply copy.
std::vector<MemoryArea> special_areas(const std::string& file) {
  const dev_t memory = device_of_memory();
  std::vector<MemoryArea> areas;
  std::ifstream lines(file);
  check_real(lines.is_open(), "open");
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("VmFlags:")) {
      areas.back().is_not_forked = line.contains(" dc");
      areas.back().is_wiped = line.contains(" wf");
    } else if (line.find('-') < line.find(' ')) {
      areas.push_back(area_in(line, memory));
    }
  }
  std::erase_if(areas, [](const MemoryArea& area) {
    return area.inode == 0 && !area.is_not_forked && !area.is_wiped;
  });
  return areas;
}

// It leaves a hole for each piece of zeros, and returns the number of bytes that it could read.
Word copy_range(int from, Word from_offset, int to, Word to_offset, Word bytes) {
  std::vector<char> piece(std::min(kCopiedPieceBytes, bytes));
  Word done = 0;
  while (done < bytes) {
    const ssize_t count =
        pread(from, piece.data(), std::min(kCopiedPieceBytes, bytes - done), from_offset + done);
    if (count <= 0) break;
    // A broker's timer wheel has 37 MB of zeros, so this comparison must be quick.
    if (piece.front() != 0 || std::memcmp(piece.data(), piece.data() + 1, count - 1) != 0)
      check_real(pwrite(to, piece.data(), count, to_offset + done) == count, "pwrite");
    done += count;
  }
  return done;
}

void copy_file(int from, int to) {
  check_real(ftruncate(to, status_of_descriptor(from).st_size) == 0, "ftruncate");
  for (off_t end = 0;;) {
    const off_t begin = lseek(from, end, SEEK_DATA);
    if (begin < 0) return check_real(errno == ENXIO, "lseek");
    end = lseek(from, begin, SEEK_HOLE);
    check_real(end > begin && copy_range(from, begin, to, begin, end - begin) == end - begin,
               "pread");
  }
}

std::vector<InjectedCall> advice_for(const std::vector<MemoryArea>& areas, Word if_not_forked,
                                     Word if_wiped) {
  std::vector<InjectedCall> calls;
  for (const MemoryArea& area : areas) {
    if (area.is_not_forked) calls.push_back({SYS_madvise, {area.begin, area.bytes, if_not_forked}});
    if (area.is_wiped) calls.push_back({SYS_madvise, {area.begin, area.bytes, if_wiped}});
  }
  return calls;
}

}  // namespace

SavedMemory::SavedMemory(const std::vector<pid_t>& processes)
    : own_areas_(special_areas("/proc/self/maps")) {
  for (const SharedMemory* const memory : SharedMemory::all())
    owned_[status_of_descriptor(memory->get()).st_ino] = memory->get();
  for (const pid_t process : processes) {
    areas_[process] = special_areas(fmt::format("/proc/{}/smaps", process));
    for (const MemoryArea& area : areas_[process]) {
      if (area.inode != 0 && area.is_shared && !owned_.contains(area.inode))
        rescue_unowned(process, area);
    }
  }
  // Such a mapping shows later changes of its file, in the pages that it has not written itself.
  for (const auto& [process, areas] : areas_) {
    for (const MemoryArea& area : areas) {
      if (!area.is_shared && (owned_.contains(area.inode) || unowned_.contains(area.inode)))
        throw GiveUp{"a program has a private mapping of a file in memory"};
    }
  }
}

void SavedMemory::rescue_unowned(pid_t process, const MemoryArea& area) {
  const bool is_known = std::ranges::any_of(areas_, [&](const auto& other) {
    return other.first != process && std::ranges::any_of(other.second, [&](const MemoryArea& each) {
             return std::tie(each.inode, each.offset, each.bytes) ==
                    std::tie(area.inode, area.offset, area.bytes);
           });
  });
  if (is_known) return;
  unowned_bytes_ += area.bytes;
  if (unowned_bytes_ > kUnownedBytesMax)
    throw GiveUp{"the programs have more than 1 GiB of anonymous shared memory"};
  const int file = add_file(unowned_, area.inode).get();
  const RealDescriptor memory(
      open(fmt::format("/proc/{}/mem", process).c_str(), O_RDONLY | O_CLOEXEC), "open");
  if (copy_range(memory.get(), area.begin, file, area.offset, area.bytes) != area.bytes)
    throw GiveUp{"a program has shared memory that cannot be read"};
  const Word bytes = std::max(status_of_descriptor(file).st_size, area.offset + area.bytes);
  check_real(ftruncate(file, bytes) == 0, "ftruncate");
}

std::vector<InjectedCall> SavedMemory::calls_before_fork(pid_t process) const {
  return advice_for(areas_.at(process), MADV_DOFORK, MADV_KEEPONFORK);
}

std::vector<InjectedCall> SavedMemory::calls_after_fork(pid_t process) const {
  return advice_for(areas_.at(process), MADV_DONTFORK, MADV_WIPEONFORK);
}

MemoryCopies SavedMemory::copy() const {
  MemoryCopies copies;
  for (const auto& [inode, file] : owned_) copy_file(file, add_file(copies, inode).get());
  for (const auto& [inode, file] : unowned_) copy_file(file.get(), add_file(copies, inode).get());
  return copies;
}

void SavedMemory::map_in_fork(pid_t process, pid_t fork, int own, std::byte* fixed,
                              const MemoryCopies& copies) const {
  const auto map = [&](ino_t inode, const std::vector<InjectedCall>& more) {
    const std::string path = path_of_own(copies.at(inode).get());
    std::memcpy(fixed + (kScratchPage - kGadgetPage), path.c_str(), path.size() + 1);
    std::vector<InjectedCall> calls = {{SYS_open, {kScratchPage, O_RDWR}}};
    std::ranges::copy(more, std::back_inserter(calls));
    std::optional<InjectedCall> of_batch;
    for (const MemoryArea& area : areas_.at(process)) {
      if (area.inode != inode) continue;
      const InjectedCall call{SYS_mmap,
                              {area.begin, area.bytes, area.protection, MAP_SHARED | MAP_FIXED,
                               kSpareDescriptor, area.offset}};
      if (area.begin <= kBatchPage && kBatchPage < area.begin + area.bytes) {
        of_batch = call;
      } else {
        calls.push_back(call);
      }
    }
    // The list of calls is in that page, so no call can follow.
    if (of_batch) calls.push_back(*of_batch);
    inject_uncounted(fork, calls, fixed);
    inject_uncounted(fork, {SYS_close, {kSpareDescriptor}});
  };
  const ino_t with_fixed_pages = status_of_descriptor(own).st_ino;
  std::set<ino_t> others;
  for (const MemoryArea& area : areas_.at(process)) {
    if (area.inode != with_fixed_pages && copies.contains(area.inode)) others.insert(area.inode);
  }
  for (const ino_t inode : others) map(inode, {});
  map(with_fixed_pages, {{SYS_dup2, {kSpareDescriptor, kSharedDescriptor}}});
}

void SavedMemory::map_in_simulator(const MemoryCopies& copies) const {
  for (const auto& [inode, file] : owned_)
    check_real(dup3(copies.at(inode).get(), file, O_CLOEXEC) >= 0, "dup3");
  for (const MemoryArea& area : own_areas_) {
    if (!owned_.contains(area.inode)) continue;
    check_real(
        mmap(reinterpret_cast<void*>(area.begin), area.bytes, static_cast<int>(area.protection),
             MAP_SHARED | MAP_FIXED, owned_.at(area.inode), area.offset) != MAP_FAILED,
        "mmap");
  }
}

}  // namespace drydock::sim::traced
