// Keeps the pages of all page caches and disks of a simulation in little memory.
//
// Consecutive pages are compressed in batches (page_codec.hpp).
// Equal pages that are packed at about the same time share one packed form, so a page in a master's
// cache, on its disk and at its slave is kept once.
//
// Packing is lossless and takes no virtual time, so it changes no result.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "engine/types/bytes.hpp"
#include "sim/kernel/page_codec.hpp"

namespace drydock::sim {

class PagePacker {
 public:
  static constexpr std::size_t kPageSize = 4096;
  // A cache or disk packs nothing before it has taken this many pages (64 MiB), so small runs do
  // not pay for it. After that, this many recent pages stay unpacked, as they may change again.
  static constexpr std::size_t kPagesBeforePacking = 16384;
  // Callers collect this many pages for a call of `pack`.
  static constexpr std::size_t kPagesAtOnce = 256;

  // A packed page is a slice of one byte of its batch. The offset of that byte is its number there.
  static bool is_packed(const SharedBytes& page) { return page.size() == 1; }

  // Replaces each page of kPageSize bytes with its packed form, and leaves other values alone.
  // The pages must be distinct objects, and compress best if they follow each other in a file.
  void pack(std::span<SharedBytes* const> pages);
  // Returns the bytes of a packed page, in a block of their own.
  SharedBytes unpack(const SharedBytes& page, std::size_t offset = 0,
                     std::size_t length = kPageSize);

 private:
  struct Known {
    std::array<std::uint64_t, 2> hash{};  // It covers the unpacked bytes.
    SharedBytes packed;
  };
  struct Pending {
    SharedBytes* page = nullptr;
    std::array<std::uint64_t, 2> hash{};
  };
  struct OpenBatch {
    SharedBytes packed;  // One of its pages.
    PageCodec::Outline outline;
  };

  Known& known_at(const std::array<std::uint64_t, 2>& hash);
  void finish_batch();
  const PageCodec::Outline& open(const SharedBytes& page);

  std::vector<Known> known_;  // A two-way cache, allocated by the first `pack`.
  // The batch that is being built: its pages, and their bytes.
  std::vector<Pending> pending_;
  std::vector<std::byte> bytes_;
  std::array<OpenBatch, 32> open_;  // The batches that were decompressed last.
  std::size_t next_open_ = 0;
  std::unique_ptr<PageCodec> codec_;
};

}  // namespace drydock::sim
