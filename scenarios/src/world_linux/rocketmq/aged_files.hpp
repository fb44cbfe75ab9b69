// Writes an aged store as real files, in RocketMQ's formats.
#pragma once

#include <string>

#include "scenarios/src/drill/aged_store.hpp"

namespace drydock::scenarios {

// All methods throw std::system_error. The shape and the configuration must outlive the object.
class AgedFiles {
 public:
  // `root` is the host's directory, below which the paths of the configuration lie.
  AgedFiles(const AgedStore& shape, const StoreConfiguration& store, std::string root);

  // Writes the CommitLog, the queues and the full index files.
  void write() const;
  // Writes the last index file, the checkpoint and the abort file as that stop leaves them. This
  // undoes what an earlier recovery has changed. Afterwards all files are durable.
  void stop(StopKind kind) const;
  // Removes the contents of all files from the page cache.
  void evict() const;

 private:
  std::string path_of(const std::string& path) const;
  std::int64_t store_ms_of(std::int64_t message) const;
  void write_log() const;
  void write_queue(std::int64_t queue) const;
  std::string index_path_of(std::int64_t file) const;
  void write_index(std::int64_t file) const;

  const AgedStore& shape_;
  const StoreConfiguration& store_;
  std::string root_;
  AgedLayout layout_;
};

}  // namespace drydock::scenarios
