#include "engine/types/memory_pool.hpp"

#include <array>
#include <new>
#include <utility>

#include "engine/types/memory_pool_exchange.hpp"

extern "C" [[gnu::weak]] int __asan_address_is_poisoned(const volatile void* address);

namespace drydock {
namespace {

constexpr std::size_t kClassBytes = 64;
constexpr std::size_t kClassCount = 65;  // The last one holds a page with its header.
constexpr std::size_t kSlabBytes = 64 * 1024;

// The installed library is built without sanitizers, but a user's program may have them.
bool bypassed() { return __asan_address_is_poisoned != nullptr; }

struct FreeNode {
  FreeNode* next;
};

}  // namespace

struct MemoryPool {
  std::array<FreeNode*, kClassCount> free{};
  std::size_t in_use = 0;
};

namespace {

constinit thread_local MemoryPool pool;

// Cuts a fresh slab into nodes of one class. Slabs are never given back to the system.
[[gnu::noinline]] FreeNode* refill(std::size_t index) {
  const std::size_t node_bytes = (index + 1) * kClassBytes;
  const std::size_t count = kSlabBytes / node_bytes;
  // Aligned to a cache line, so that a node of one class touches as few lines as possible.
  constexpr std::align_val_t kLine{kClassBytes};
  auto* slab = static_cast<std::byte*>(::operator new(kSlabBytes, kLine));
  FreeNode* head = nullptr;
  for (std::size_t i = count; i-- > 0;) {
    head = new (slab + i * node_bytes) FreeNode{head};
  }
  return head;
}

}  // namespace

void* pool_allocate(std::size_t size) {
  pool.in_use += size;
  const std::size_t index = size == 0 ? 0 : (size - 1) / kClassBytes;
  if (bypassed() || index >= kClassCount) return ::operator new(size);
  FreeNode* node = pool.free[index];
  if (node == nullptr) [[unlikely]]
    node = refill(index);
  pool.free[index] = node->next;
  __builtin_prefetch(node->next, 1);
  return node;
}

void pool_free(void* memory, std::size_t size) noexcept {
  pool.in_use -= size;
  const std::size_t index = size == 0 ? 0 : (size - 1) / kClassBytes;
  if (bypassed() || index >= kClassCount) return ::operator delete(memory);
  pool.free[index] = new (memory) FreeNode{pool.free[index]};
}

std::size_t pool_bytes_in_use() { return pool.in_use; }

MemoryPool* this_threads_pool() { return &pool; }

void exchange_pools(MemoryPool& others) { std::swap(pool, others); }

}  // namespace drydock
