#include "faults/real_disk/disk_image.hpp"

#include <unistd.h>

#include <algorithm>
#include <memory>
#include <ranges>

#include "faults/on_linux/child_process.hpp"

namespace drydock::faults {

std::span<std::byte> DiskImage::aligned_buffer(std::size_t size) {
  buffer_.resize(std::max(buffer_.size(), size + kImageBlockBytes));
  void* start = buffer_.data();
  std::size_t space = buffer_.size();
  return {static_cast<std::byte*>(std::align(kImageBlockBytes, size, start, space)), size};
}

SharedBytes DiskImage::read(std::int64_t offset, std::size_t size) {
  const std::span<std::byte> buffer = aligned_buffer(size);
  const int count = checked_call(static_cast<int>(::pread(file_, buffer.data(), size, offset)),
                                 "reading the disk image");
  return SharedBytes::copy_of(buffer.first(static_cast<std::size_t>(count)));
}

void DiskImage::write_to_file(const ImageWrite& write) {
  std::span<std::byte> rest = aligned_buffer(write.bytes.size());
  std::ranges::copy(write.bytes.span(), rest.begin());
  for (std::int64_t at = write.offset; !rest.empty();) {
    const int count = checked_call(static_cast<int>(::pwrite(file_, rest.data(), rest.size(), at)),
                                   "writing the disk image");
    at += count;
    rest = rest.subspan(static_cast<std::size_t>(count));
  }
}

void DiskImage::write(const ImageWrite& write) {
  if (options_.volatile_cache) {
    cache_.push_back({write, read(write.offset, write.bytes.size())});
    cached_bytes_ += std::ssize(write.bytes);
    for (; cached_bytes_ > options_.cache_bytes; cache_.pop_front())
      cached_bytes_ -= std::ssize(cache_.front().previous);
  }
  write_to_file(write);
}

void DiskImage::flush() {
  cache_.clear();
  cached_bytes_ = 0;
}

void DiskImage::lose_power(std::span<const ImageWrite> unfinished, RandomStream& random) {
  using enum sim::BlockStore::Landing;
  sim::BlockStore store(options_);
  const auto put = [&store](std::int64_t offset, const SharedBytes& bytes) {
    store.write(offset, ByteChain(bytes), {}, cached);
  };
  // The store first gets the durable content of every block that is in doubt.
  for (const ImageWrite& each : unfinished) put(each.offset, read(each.offset, each.bytes.size()));
  for (const CachedWrite& each : std::views::reverse(cache_)) put(each.write.offset, each.previous);
  store.make_durable(store.mark());
  for (const CachedWrite& each : cache_) put(each.write.offset, each.write.bytes);
  store.lose_power(random);
  for (const ImageWrite& each : unfinished)
    store.write_in_part(each.offset, ByteChain(each.bytes), {}, durable, random);

  const auto copy_back = [&](const ImageWrite& each) {
    write_to_file({each.offset, store.read(each.offset, std::ssize(each.bytes)).flatten()});
  };
  std::ranges::for_each(unfinished, copy_back);
  std::ranges::for_each(cache_, copy_back, &CachedWrite::write);
  flush();
}

}  // namespace drydock::faults
