#include "tools/batch/huge_pages.hpp"

#include <malloc.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cstdint>
#include <cstdlib>

namespace drydock::cli {

void prefer_huge_pages() {
  constexpr int kHeapBytes = 512 << 20;
  constexpr int kMappedFromBytes = 16 << 20;  // Larger blocks are not taken from the heap.
  constexpr int kDefaultPadBytes = 128 << 10;
  for (const auto resource : {RLIMIT_AS, RLIMIT_DATA}) {
    rlimit limit = {};
    if (::getrlimit(resource, &limit) != 0 || limit.rlim_cur != RLIM_INFINITY) return;
  }
  ::mallopt(M_MMAP_THRESHOLD, kMappedFromBytes);
  ::mallopt(M_TRIM_THRESHOLD, 2 * kHeapBytes);
  // The advice holds only for memory that is mapped now, so one allocation extends the heap first.
  auto* const begin = static_cast<char*>(::sbrk(0));
  ::mallopt(M_TOP_PAD, kHeapBytes);
  void* volatile block = std::malloc(kMappedFromBytes / 2);
  std::free(block);
  ::mallopt(M_TOP_PAD, kDefaultPadBytes);
  ::madvise(begin, static_cast<std::size_t>(static_cast<char*>(::sbrk(0)) - begin), MADV_HUGEPAGE);
}

}  // namespace drydock::cli
