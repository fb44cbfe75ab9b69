#include "engine/store/clean_pages.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <vector>

#include "engine/store/mapped_file_queue.hpp"

namespace drydock {

Task<Result<void>> rewrite_cached_pages(Worker& worker, MappedFile& file) {
  static constexpr std::array<std::byte, kPageBytes> kZeroPage{};
  // All are found before any is touched: read-ahead would keep bringing further ones.
  std::vector<std::int64_t> cached;
  for (std::int64_t at = 0; at < file.size(); at += kPageBytes) {
    if (file.resident(at, 1)) cached.push_back(at);
  }
  bool dirty = false;
  for (const std::int64_t at : cached) {
    const std::int64_t length = std::min(kPageBytes, file.size() - at);
    Result<ByteChain> loaded = co_await file.load(worker, at, length);
    if (!loaded) co_return loaded.error();
    SharedBytes page = loaded->flatten();
    // A store into a hole would need a block.
    if (std::memcmp(page.data(), kZeroPage.data(), page.size()) == 0) continue;
    Result<void> stored = co_await file.store(worker, at, std::move(page));
    if (!stored) co_return stored;
    dirty = true;
  }
  if (!dirty) co_return Result<void>();
  Result<void> synced = co_await file.sync(worker, 0, file.size());
  co_return synced;
}

}  // namespace drydock
