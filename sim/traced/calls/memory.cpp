// Mappings. Those of private memory are left to the real kernel.
#include "sim/traced/calls/table.hpp"
#include "sim/traced/memory_file.hpp"

namespace drydock::sim::traced {
namespace {

constexpr Word kCopyBytes = 1 << 20;
constexpr Word kFixedFlags = MAP_FIXED | MAP_FIXED_NOREPLACE;

Word whole_pages(Word length) {
  fail_if(length < 0 || length > kWindowEnd - kWindowBegin, ENOMEM);
  return pages_of(0, length).end * kPageBytes;
}

// Returns the mapped range of the first two arguments.
std::vector<Region> regions_of(const Call& call) {
  fail_if(call[0] % kPageBytes != 0, EINVAL);
  return call.mappings.covering(call[0], call[0] + whole_pages(call[1]), ENOMEM);
}

// POSIX leaves open whether a private mapping shows later changes of its file. This one does not.
Task<Word> map_copy(Call& call, OpenFile& file) {
  RealThread& real = call.thread.real;
  const Word length = whole_pages(call[1]);
  const Word flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | (call[3] & kFixedFlags);
  const Word address =
      call.tracee.inject(real, SYS_mmap, {call[0], length, PROT_READ | PROT_WRITE, flags, -1});
  if (address < 0) co_return address;
  for (Word done = 0; done < length && call[5] + done < file.status().st_size; done += kCopyBytes) {
    const SharedBytes bytes =
        co_await file.read(call, call[5] + done, std::min(length - done, kCopyBytes));
    call.tracee.write(address + done, bytes.span());
  }
  if (call[2] != (PROT_READ | PROT_WRITE))
    call.tracee.defer(SYS_mprotect, {address, length, call[2]});
  co_return address;
}

Word map_shared(Call& call, std::shared_ptr<SimulatedFile> file) {
  fail_if((call[3] & MAP_TYPE) == MAP_SHARED_VALIDATE && (call[3] & MAP_SYNC) != 0, EOPNOTSUPP);
  unsupported_if((call[3] & (MAP_FIXED_NOREPLACE | MAP_LOCKED)) != 0,
                 "with MAP_FIXED_NOREPLACE or MAP_LOCKED");
  Mappings& mappings = call.mappings;
  const Word length = whole_pages(call[1]);
  const Word address = (call[3] & MAP_FIXED) != 0 ? call[0] : mappings.free_address(length);
  fail_if(address % kPageBytes != 0, EINVAL);
  mappings.map({address, address + length, call[5], call.integer(2), std::move(file)});
  return address;
}

Task<Word> sys_mmap(Call& call) {
  fail_if(call[1] == 0 || call[5] < 0 || call[5] % kPageBytes != 0 || (call[3] & MAP_TYPE) == 0,
          EINVAL);
  const std::shared_ptr<OpenFile> file = (call[3] & MAP_ANONYMOUS) != 0 ? nullptr : call.file(4);
  fail_if(file != nullptr && !file->readable(), EACCES);
  const auto simulated = std::dynamic_pointer_cast<SimulatedFile>(file);
  if (simulated != nullptr && (call[3] & MAP_SHARED) != 0) co_return map_shared(call, simulated);
  const Arguments given = call.arguments;
  if (in_window(call[0])) {
    unsupported_if((call[3] & kFixedFlags) != 0,
                   "for private memory at an address that is reserved for mapped files");
    call.arguments[0] = 0;
  }
  if (const auto* const real = dynamic_cast<RealFile*>(file.get())) {
    call.tracee.lend_file(real->real_path());
    call.arguments[4] = kLentDescriptor;
  } else if (const auto* const in_memory = dynamic_cast<MemoryFile*>(file.get())) {
    call.tracee.lend_memory(in_memory->object().descriptor(), file->writable());
    call.arguments[4] = kLentDescriptor;
  } else if (file != nullptr && (call[3] & MAP_SHARED) != 0 && S_ISCHR(file->status().st_mode)) {
    fail_if(!file->seekable(), ENODEV);
    call.arguments[3] |= MAP_ANONYMOUS;  // This is /dev/zero, and a child must share the pages.
  } else if (file != nullptr) {
    fail_if(!file->seekable() || S_ISDIR(file->status().st_mode), ENODEV);
    co_return co_await map_copy(call, *file);
  }
  if (call.arguments == given && !call.tracee.has_deferred()) co_return kPassToKernel;
  co_return call.tracee.inject(call.thread.real, SYS_mmap, call.arguments);
}

Word sys_munmap(Call& call) {
  fail_if(call[0] % kPageBytes != 0 || call[1] == 0, EINVAL);
  call.mappings.unmap(call[0], call[0] + whole_pages(call[1]));
  return 0;
}

Word sys_mprotect(Call& call) {
  for (Region& region : regions_of(call)) {
    region.protection = call.integer(2);
    call.mappings.map(region);
  }
  return 0;
}

Word sys_mremap(Call& call) {
  Mappings& mappings = call.mappings;
  const std::vector<Region> old = regions_of(call);
  const Word length = whole_pages(call[2]);
  fail_if(length == 0, EINVAL);
  unsupported_if(old.size() != 1 || (call.integer(3) & ~MREMAP_MAYMOVE) != 0,
                 "in this form for a mapped file");
  Region region = old.front();
  if (length > region.end - region.begin) {
    fail_if(call.integer(3) == 0, ENOMEM);
    region.begin = mappings.free_address(length);
  }
  region.end = region.begin + length;
  mappings.unmap(old.front().begin, old.front().end);
  mappings.map(region);
  return region.begin;
}

// Linux ignores MS_ASYNC, and mappings of files that are open only for reading.
Task<Word> sys_msync(Call& call) {
  fail_if((call[2] & MS_SYNC) != 0 && (call[2] & MS_ASYNC) != 0, EINVAL);
  for (const Region& region : regions_of(call)) {
    if ((call[2] & MS_SYNC) == 0 || !region.opened->writable()) continue;
    const PageRange pages = region.pages();
    const Word synced = co_await region.opened->sync(call, pages, Mount::SyncKind::data);
    if (synced != 0) co_return synced;
  }
  co_return 0;
}

Word sys_madvise(Call& call) {
  for (const Region& region : regions_of(call)) {
    MappedInode& file = *region.file;
    switch (call.integer(2)) {
      case MADV_NORMAL: file.faults.set_pattern(ReadAhead::Pattern::normal); break;
      case MADV_RANDOM: file.faults.set_pattern(ReadAhead::Pattern::random); break;
      case MADV_SEQUENTIAL: file.faults.set_pattern(ReadAhead::Pattern::sequential); break;
      case MADV_WILLNEED: file.mount().will_need(file.inode(), region.pages()); break;
      case MADV_DONTNEED: file.inode().unmap(region.pages()); break;
      // There are no core dumps or huge pages, and a child may keep a mapping that it never uses.
      case MADV_DONTFORK:
      case MADV_DONTDUMP:
      case MADV_NOHUGEPAGE: break;
      default:
        throw Unsupported{"with the advice " + std::to_string(call.integer(2)) +
                          " for a mapped file"};
    }
  }
  return 0;
}

// Private memory is never swapped in the simulator, so it needs no lock. The page cache locks only
// whole files.
Task<Word> sys_mlock(Call& call) {
  if (!in_window(call[0])) co_return 0;
  call.arguments = {call[0] - call[0] % kPageBytes, whole_pages(call[1])};
  for (const Region& region : regions_of(call)) {
    MappedInode& file = *region.file;
    file.set_pinned(call.number == SYS_mlock);
    if (call.number == SYS_munlock) continue;
    const PageRange pages = region.pages();
    const Result<void> locked =
        co_await file.mount().lock_pages(file.inode(), call.thread.worker, file.faults, pages);
    fail_if(!locked, ENOMEM);
  }
  co_return 0;
}

// Programs such as grep(1) probe their stack in this way. The real answer would depend on the real
// machine's memory, so every mapped page counts as resident. msync(2) only checks the range here.
Word report_private_pages(Call& call) {
  const Word mapped = call.tracee.inject(call.thread.real, SYS_msync, {call[0], call[1], MS_ASYNC});
  if (mapped < 0) return mapped;
  call.tracee.write(call[2], std::vector(whole_pages(call[1]) / kPageBytes, std::byte{1}));
  return 0;
}

Word sys_mincore(Call& call) {
  if (!in_window(call[0])) return report_private_pages(call);
  std::vector<std::byte> resident;
  for (const Region& region : regions_of(call)) {
    for (Word page = region.pages().first; page < region.pages().end; ++page)
      resident.push_back(std::byte{region.file->inode().resident(page)});
  }
  call.tracee.write(call[2], resident);
  return 0;
}

}  // namespace

CallFamily memory_calls() {
  return {
      {SYS_brk, Native()},
      {SYS_mmap, sys_mmap, Stops::in_window_or_for_file},
      {SYS_munmap, sys_munmap, Stops::in_window},
      {SYS_mprotect, sys_mprotect, Stops::in_window},
      {SYS_mremap, sys_mremap, Stops::in_window},
      {SYS_msync, sys_msync, Stops::in_window},
      {SYS_madvise, sys_madvise, Stops::in_window},
      {SYS_mlock, sys_mlock},
      {SYS_munlock, sys_mlock},
      {SYS_mincore, sys_mincore},
      {SYS_pkey_alloc, &refused<ENOSYS>},
  };
}

}  // namespace drydock::sim::traced
