// Keeps the pages of all page caches and disks of a simulation in little memory.
//
// Packing replaces each part of a generated message body with a descriptor: its first word and its
// length. The rest, mostly record headers and index entries, is compressed in batches of pages.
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

struct libdeflate_compressor;
struct libdeflate_decompressor;

namespace drydock::sim {

class PagePacker {
 public:
  static constexpr std::size_t kPageSize = 4096;
  // A cache or disk packs nothing before it has taken this many pages (64 MiB), so small runs do
  // not pay for it. It is also more than a broker dirties between two flushes at 80,000 KiB/s.
  static constexpr std::size_t kPagesBeforePacking = 16384;
  // After that, a written page stays unpacked until this many more have been written. Consumers and
  // slaves that keep up read it before then.
  static constexpr std::size_t kRecentPages = 2048;
  // Callers collect this many pages for a call of `pack`.
  static constexpr std::size_t kPagesAtOnce = 256;

  // A packed page is a slice of one byte of its batch.
  static bool is_packed(const SharedBytes& page) { return page.size() == 1; }

  // Replaces each page of kPageSize bytes with its packed form, and leaves other values alone.
  void pack(std::span<SharedBytes* const> pages);
  // Returns the bytes of a packed page, in a block of their own.
  SharedBytes unpack(const SharedBytes& page);
  // Like `unpack`, and records the page's hash, so that packing the same bytes reuses `page`.
  SharedBytes unpack_for_storing(const SharedBytes& page);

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
    std::vector<std::byte> stripped;
  };
  struct FreeCodec {
    void operator()(libdeflate_compressor* compressor) const;
    void operator()(libdeflate_decompressor* decompressor) const;
  };

  Known& known_at(const std::array<std::uint64_t, 2>& hash);
  void finish_batch();
  const std::vector<std::byte>& open(const SharedBytes& page);

  std::vector<Known> known_;  // A two-way cache, allocated by the first `pack`.
  // The batch that is being built: its pages, and their bytes without bodies.
  std::vector<Pending> pending_;
  std::vector<std::uint16_t> starts_;
  std::vector<std::byte> stripped_;
  std::vector<std::byte> compressed_;
  std::array<OpenBatch, 32> open_;  // The batches that were decompressed last.
  std::size_t next_open_ = 0;
  std::unique_ptr<libdeflate_compressor, FreeCodec> compressor_;
  std::unique_ptr<libdeflate_decompressor, FreeCodec> decompressor_;
};

}  // namespace drydock::sim
