#include "scenarios/src/world_linux/linux_memory.hpp"

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>

#include "faults/on_linux/memory_group.hpp"
#include "faults/real_disk/faulty_disk.hpp"

namespace drydock::scenarios {

std::optional<std::string> why_no_memory_limit(const Drill& drill, const HostSpec& host) {
  if (drill.store != nullptr) return "an aged store uses this machine's page cache";
  const std::int64_t installed = ::sysconf(_SC_PHYS_PAGES) * ::sysconf(_SC_PAGESIZE);
  if (host.memory && host.memory->limit() > installed)
    return fmt::format("this machine has only {} MiB; use a smaller size", installed >> 20);
  if (auto why = faults::why_no_memory_group()) return why;
  // A plain directory may be on tmpfs, whose pages cannot be reclaimed.
  return faults::why_no_faulty_disk({});
}

bool limits_memory(const Drill& drill, const HostSpec& host) {
  return host.memory && !why_no_memory_limit(drill, host);
}

// The kernel makes the copy, so an I/O error shortens it instead of raising SIGBUS.
std::size_t peek_at_file(int file, std::int64_t offset, std::span<std::byte> bytes) {
  const std::int64_t count = std::min(std::ssize(bytes), ::lseek(file, 0, SEEK_END) - offset);
  if (count <= 0) return 0;
  const std::int64_t skipped = offset % ::sysconf(_SC_PAGESIZE);
  const auto length = static_cast<std::size_t>(skipped + count);
  void* const mapping = ::mmap(nullptr, length, PROT_READ, MAP_SHARED, file, offset - skipped);
  if (mapping == MAP_FAILED) return 0;
  ::madvise(mapping, length, MADV_RANDOM);
  const iovec from{static_cast<std::byte*>(mapping) + skipped, static_cast<std::size_t>(count)};
  const iovec to{bytes.data(), from.iov_len};
  ssize_t copied = ::process_vm_readv(::getpid(), &to, 1, &from, 1, 0);
  if (copied < 0) copied = ::preadv(file, &to, 1, offset);  // A container may forbid that call.
  ::munmap(mapping, length);
  return static_cast<std::size_t>(std::max<ssize_t>(copied, 0));
}

}  // namespace drydock::scenarios
