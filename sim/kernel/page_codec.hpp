// The lossless form in which PagePacker keeps a batch of pages.
//
// Each generated message body is reduced to its first word and its length. What remains is usually
// a table of record headers, queue entries or index entries, whose rows resemble each other. Such a
// table is compressed column by column, as the differences between its rows. Constant columns are
// left out.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

struct libdeflate_compressor;
struct libdeflate_decompressor;

namespace drydock::sim {

// Returns true if a generated body lies in the first KiB of a page.
bool has_body(std::span<const std::byte> page);

class PageCodec {
 public:
  // A decompressed batch whose bodies have not been restored.
  class Outline {
   public:
    // Fills `into` with the original bytes from `offset` on, which must exist.
    void read(std::size_t offset, std::span<std::byte> into) const;

   private:
    friend class PageCodec;
    struct PartStart {
      std::size_t original = 0;
      std::size_t stripped = 0;
    };
    std::vector<std::byte> stripped_;
    std::vector<PartStart> starts_;
  };

  PageCodec();

  // `bytes` must not be empty. The result is valid until the next call of either function.
  std::span<const std::byte> encode(std::span<const std::byte> bytes);
  void decode(const std::byte* encoded, Outline& outline);

 private:
  std::unique_ptr<libdeflate_compressor, void (*)(libdeflate_compressor*)> compressor_;
  std::unique_ptr<libdeflate_decompressor, void (*)(libdeflate_decompressor*)> decompressor_;
  // These three are scratch space.
  std::vector<std::byte> stripped_;
  std::vector<std::byte> columns_;
  std::vector<std::byte> encoded_;
};

}  // namespace drydock::sim
