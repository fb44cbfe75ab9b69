#include "tools/sweep/store_image.hpp"

#include <algorithm>
#include <filesystem>
#include <functional>

#include "engine/wire/big_endian.hpp"

namespace drydock::cli {
namespace {

using sim::kPageBytes;

// A page that waits for its block is neither dirty nor in an extent. It follows those closely.
constexpr std::int64_t kUnplacedPagesMax = 64;

void add_page(std::int64_t page, const SharedBytes& block, PageContents& contents,
              StoredFile& file) {
  const std::int64_t length = std::min(std::ssize(block), file.size - page * kPageBytes);
  if (length <= 0) return;
  std::string_view bytes = as_text(block.span()).substr(0, static_cast<std::size_t>(length));
  bytes = bytes.substr(0, bytes.find_last_not_of('\0') + 1);
  if (!bytes.empty()) file.pages.push_back({page, contents.add(bytes)});
}

// With data=journal, the journal can have a newer version of a block.
SharedBytes block_on_disk(sim::Mount& mount, sim::BlockRef place) {
  if (!place.written()) return {};
  const auto& logged = mount.image().data_in_log();
  if (const auto newer = logged.find(place.block()); newer != logged.end())
    return newer->second.bytes;
  return mount.path().disk().store().read(place.block() * kPageBytes, kPageBytes).flatten();
}

std::int64_t end_of_extents(const sim::InodeRecord& record) {
  std::int64_t end = 0;
  record.blocks.for_each_from(
      0, [&end](std::int64_t page, std::int64_t count, sim::BlockRef) { end = page + count; });
  return end;
}

void add_cached(sim::Mount& mount, const std::string& path, PageContents& contents,
                StoreImage& image) {
  const sim::Inode* const inode = mount.inode_at(path);
  if (inode == nullptr) return;
  StoredFile& file = image[path] = {.is_directory = inode->record.is_directory};
  for (const auto& [name, number] : inode->record.entries)
    add_cached(mount, (path + "/").append(name), contents, image);
  if (file.is_directory) return;
  file.size = inode->size;
  std::int64_t end = end_of_extents(inode->record);
  for (const sim::PageRange run : inode->dirty_runs({})) end = std::max(end, run.end);
  for (std::int64_t page = 0; page < end + kUnplacedPagesMax; ++page) {
    const SharedBytes cached = inode->content(page);
    add_page(page,
             cached.empty() ? block_on_disk(mount, inode->block_of(page))
                            : inode->slice_of(cached, 0, kPageBytes),
             contents, file);
  }
}

void add_durable(sim::Mount& mount, sim::Metadata& metadata, const sim::InodeRecord& record,
                 const std::string& path, PageContents& contents, StoreImage& image) {
  StoredFile& file = image[path] = {.is_directory = record.is_directory};
  for (const auto& [name, number] : record.entries)
    add_durable(mount, metadata, *metadata.find(number), (path + "/").append(name), contents,
                image);
  if (file.is_directory) return;
  file.size = record.size;
  for (std::int64_t page = 0, end = end_of_extents(record); page < end; ++page)
    add_page(page, block_on_disk(mount, record.block_of(page)), contents, file);
}

const sim::InodeRecord* durable_record(sim::Metadata& metadata, const std::filesystem::path& path) {
  const sim::InodeRecord* record = metadata.find(sim::kRootDirectory);
  for (const std::filesystem::path& name : path.relative_path()) {
    const auto entry = record->entries.find(name.string());
    if (entry == record->entries.end()) return nullptr;
    record = metadata.find(entry->second);
  }
  return record;
}

}  // namespace

std::int64_t PageContents::add(std::string_view bytes) {
  const auto [entry, is_new] =
      by_hash_.try_emplace(std::hash<std::string_view>()(bytes), std::ssize(contents_));
  if (is_new) contents_.emplace_back(bytes);
  return entry->second;
}

StoreImage cached_image(sim::Mount& mount, std::span<const std::string> directories,
                        PageContents& contents) {
  StoreImage image;
  for (const std::string& directory : directories) add_cached(mount, directory, contents, image);
  return image;
}

StoreImage image_after_power_loss(sim::Mount& mount, std::span<const std::string> directories,
                                  PageContents& contents) {
  sim::DiskPath& path = mount.path();
  path.power_lost(path.host());
  auto& volume = static_cast<sim::VolumeImage&>(*path.disk().format());
  sim::MediaLog journal(path.disk().store());
  volume.begin_mount(journal);
  StoreImage image;
  for (const std::string& directory : directories) {
    if (const sim::InodeRecord* const record = durable_record(volume.metadata(), directory))
      add_durable(mount, volume.metadata(), *record, directory, contents, image);
  }
  return image;
}

}  // namespace drydock::cli
