#include "sim/traced/mappings.hpp"

#include <algorithm>

namespace drydock::sim::traced {

Region Region::clipped(Word from, Word to) const {
  Region part = *this;
  part.begin = std::max(begin, from);
  part.end = std::min(end, to);
  part.offset = offset_of(part.begin);
  return part;
}

const Region* Mappings::region_at(Word address) const {
  const auto found = regions_.upper_bound(address);
  return found != regions_.end() && found->second.begin <= address ? &found->second : nullptr;
}

std::vector<Region> Mappings::covering(Word begin, Word end, int error) const {
  std::vector<Region> parts;
  while (begin < end) {
    const Region* const region = region_at(begin);
    if (region == nullptr) throw CallError{error};
    begin = parts.emplace_back(region->clipped(begin, end)).end;
  }
  return parts;
}

Word Mappings::free_address(Word length) const {
  // A free page separates the mappings, so that an overrun faults.
  Word address = kWindowBegin;
  for (const auto& [end, region] : regions_) {
    if (address + length < region.begin) break;
    address = end + kPageBytes;
  }
  fail_if(address + length > kWindowEnd, ENOMEM);
  return address;
}

std::shared_ptr<MappedInode> Mappings::mapped_inode(const SimulatedFile& opened) {
  for (const std::weak_ptr<MappedInode>& slice : slices_) {
    if (auto file = slice.lock(); file != nullptr && &file->inode() == &opened.inode()) return file;
  }
  auto slice = std::ranges::find_if(slices_, &std::weak_ptr<MappedInode>::expired);
  if (slice == slices_.end()) slice = slices_.emplace(slice);
  const PageKey base =
      (1 + (slice - slices_.begin())) * kFilePagesMax;  // The fixed pages come first.
  auto file = std::make_shared<MappedInode>(copies_, opened.mount(), opened.inode(), base);
  *slice = file;
  return file;
}

void Mappings::map(Region region) {
  unsupported_if((region.protection & PROT_EXEC) != 0, "for shared code on the simulated disk");
  unsupported_if(!in_window(region.begin) || region.end > kWindowEnd,
                 "for a shared file at an address of its own choice");
  fail_if((region.protection & PROT_WRITE) != 0 && !region.opened->writable(), EACCES);
  check_file_range(region.offset, region.end - region.begin);
  if (region.protection != PROT_NONE) region.protection |= PROT_READ;
  region.file = mapped_inode(*region.opened);
  tracee_.defer(SYS_mmap,
                {region.begin, region.end - region.begin, PROT_NONE, MAP_SHARED | MAP_FIXED,
                 kSharedDescriptor, region.keys().first * kPageBytes});
  forget(region.begin, region.end);
  copies_.report_again(region.keys());
  regions_.emplace(region.end, region);
}

void Mappings::inherit(const Mappings& parent) {
  ENSURE(regions_.empty());
  for (const auto& [end, region] : parent.regions_) map(region);
}

void Mappings::unmap(Word begin, Word end) {
  tracee_.defer(SYS_munmap, {begin, end - begin});
  forget(begin, end);
}

void Mappings::forget(Word begin, Word end) {
  for (auto next = regions_.upper_bound(begin);
       next != regions_.end() && next->second.begin < end;) {
    const Region old = next->second;
    next = regions_.erase(next);
    if (old.begin < begin) regions_.emplace(begin, old.clipped(old.begin, begin));
    if (old.end > end) regions_.emplace(old.end, old.clipped(end, old.end));
  }
}

void Mappings::settle() {
  for (const PageCopies::Run& run : copies_.refresh()) {
    for (const auto& [end, region] : regions_) {
      const PageRange keys = region.keys();
      const PageKey first = std::max(keys.first, run.keys.first);
      const Word count = std::min(keys.end, run.keys.end) - first;
      if (count <= 0) continue;
      const Word address = region.begin + (first - keys.first) * kPageBytes;
      tracee_.defer(SYS_mprotect, {address, count * kPageBytes, run.access & region.protection});
    }
  }
}

bool Mappings::is_page_fault(Word address) const {
  const Region* const region = region_at(address);
  if (region == nullptr) return false;
  const PageKey key = region->file->base + region->offset_of(address) / kPageBytes;
  return (region->protection & ~copies_.access(key)) != 0;
}

// ptrace does not report the kind of an access. A write to an absent page therefore faults twice.
Task<Result<void>> Mappings::resolve_fault(Worker& worker, Word address) {
  const Region region = *region_at(address);
  MappedInode& file = *region.file;
  const Word page = region.offset_of(address) / kPageBytes;
  const Word offset = page * kPageBytes;
  if (copies_.access(file.base + page) == PROT_NONE) {
    const Result<ByteChain> loaded =
        co_await file.mount().load(file.inode(), worker, file.faults, offset, 1);
    if (!loaded || loaded->empty()) co_return ErrorCode::io_error;
    copies_.allow_read(file, page);
    co_return Result<void>();
  }
  co_await supervisor_.enter_file_call("file.write", region.opened->name);
  const Result<void> dirty =
      co_await file.mount().write_fault(file.inode(), worker, file.faults, offset, offset + 1);
  if (dirty) copies_.allow_write(file, page);
  co_return dirty;
}

Task<SharedBytes> Mappings::load(Worker& worker, Word address, Word length) {
  if (!in_window(address)) {
    SharedBytes bytes = call_buffer(length);
    tracee_.read(address, bytes.writable());
    co_return bytes;
  }
  ByteChain chain;
  for (const Region& part : covering(address, address + length, EFAULT)) {
    MappedInode& file = *part.file;
    const Word wanted = part.end - part.begin;
    fail_if(part.protection == PROT_NONE, EFAULT);
    const Result<ByteChain> loaded =
        co_await file.mount().load(file.inode(), worker, file.faults, part.offset, wanted);
    fail_if(!loaded || part.pages().end > pages_of(0, file.inode().size).end, EFAULT);
    chain.append(*loaded);
    chain.append(SharedBytes::zeros(wanted - loaded->size()));
  }
  co_return chain.flatten();
}

Task<void> Mappings::store(Worker& worker, Word address, SharedBytes bytes) {
  if (!in_window(address)) co_return tracee_.write(address, bytes.span());
  co_await supervisor_.enter_file_call("file.write", "");
  for (const Region& part : covering(address, address + std::ssize(bytes), EFAULT)) {
    MappedInode& file = *part.file;
    fail_if((part.protection & PROT_WRITE) == 0, EFAULT);
    const SharedBytes piece = bytes.slice(part.begin - address, part.end - part.begin);
    const Result<void> stored =
        co_await file.mount().store(file.inode(), worker, file.faults, part.offset, piece);
    fail_if(!stored, EFAULT);
  }
}

Word Mappings::futex_key(Word address) const {
  const Region* const region = in_window(address) ? region_at(address) : nullptr;
  if (region == nullptr) return address;
  return -(region->file->base * kPageBytes + region->offset_of(address));
}

}  // namespace drydock::sim::traced
