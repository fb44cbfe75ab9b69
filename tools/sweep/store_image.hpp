// The files of a store as a value.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "sim/fs/mount.hpp"

namespace drydock::cli {

// It keeps each content of a page once, because the images of a run share nearly all of theirs.
class PageContents {
 public:
  // Returns the number of this content. New ones count from 0.
  std::int64_t add(std::string_view bytes);
  std::span<const std::string> all() const { return contents_; }

 private:
  std::vector<std::string> contents_;
  std::unordered_map<std::uint64_t, std::int64_t> by_hash_;
};

struct StoredPage {
  std::int64_t page = 0;
  std::int64_t content = 0;  // A number of PageContents.

  friend bool operator==(const StoredPage&, const StoredPage&) = default;
};

struct StoredFile {
  bool is_directory = false;
  std::int64_t size = 0;
  std::vector<StoredPage> pages = {};  // They are sorted. Pages of zeros are left out.

  friend bool operator==(const StoredFile&, const StoredFile&) = default;
};

using StoreImage = std::map<std::string, StoredFile>;  // The keys are absolute paths.

// These read the given directories, with all that is below them. They change the file system, so
// only a process that is about to exit may call them.
//
// Returns what a process would read now, which is also what a kill leaves.
StoreImage cached_image(sim::Mount& mount, std::span<const std::string> directories,
                        PageContents& contents);
// Cuts the power of the mount's disk, and returns what the next mount would find.
StoreImage image_after_power_loss(sim::Mount& mount, std::span<const std::string> directories,
                                  PageContents& contents);

}  // namespace drydock::cli
