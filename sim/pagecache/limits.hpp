// What reports say about this folder: what it does not model, and what it assumes. Whoever changes
// the model changes the lines.
#pragma once

#include <array>
#include <string_view>

#include "sim/pagecache/page_cache.hpp"

namespace drydock::sim {

inline constexpr auto kPageCacheNotModelled = std::to_array<std::string_view>({
    "page cache: flushers and bandwidth estimates per memory cgroup; the higher dirty limit of "
    "real-time tasks",
    "page cache: reads and reclaim of large folios; the CPU time of a page fault",
    "page cache: multi-gen LRU, NUMA nodes and zones, executable mappings, more than one cgroup",
    "page cache: slab memory; memory for the pages of file holes",
    "page cache: stable pages; page locks during a commit, rename or close, for single pages of a "
    "batch, and for pages that are only read",
});

static_assert(PageCacheOptions().dirty_bytes == std::int64_t{4} << 30);
static_assert(PageCacheOptions().dirty_background_bytes == std::int64_t{2} << 30);
static_assert(PageCacheOptions().expire == Duration::s(30));
static_assert(PageCacheOptions().interval == Duration::s(5));
static_assert(PageCacheOptions().initial_bandwidth_bytes == 100 << 20);
static_assert(PageCacheOptions().queue_bytes == INT64_MAX);
static_assert(PageCacheOptions().command_bytes == 1 << 20);
static_assert(KernelProfile().hz == 250);
static_assert(KernelProfile().folio_pages_max == 1);
inline constexpr auto kPageCacheAssumed = std::to_array<std::string_view>({
    "page cache: unless the scenario sets them, vm.dirty_bytes 4 GiB, vm.dirty_background_bytes 2 "
    "GiB, dirty pages expire after 30 s, and the flusher runs every 5 s",
    "page cache: writers are throttled as in Linux 6.x with HZ=250, unless the scenario names "
    "another kernel; the initial bandwidth estimate is that of the disk's profile, or else 100 "
    "MiB/s; writeback uses 1 MiB commands, which the device queue always accepts",
    "page cache: the flusher and syncs write pages back in batches of one command; a batch keeps "
    "its own pages locked while it waits for writeback throttling, a tag or the journal, but not "
    "for the block throttle",
    "page cache: on a host with limited memory, kernel 6.x reclaims like Linux 5.16 or later; "
    "scanning a page takes 0.3 us, or 1 us if it is mapped; a thread that finds nothing to reclaim "
    "waits 100 ms "
    "(writeback), 20 ms (dirty pages) or 500 ms, and after 16 such rounds without any completed "
    "I/O a process is killed",
});

}  // namespace drydock::sim
