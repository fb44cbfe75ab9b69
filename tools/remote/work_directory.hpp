// The directory that all shards and the collecting process share. It holds all their state:
//
//   plan.txt               the build, arguments and inputs that every shard must have
//   shard-3.EXT            the result of a finished shard
//   shard-3.RANDOM.part    a result that is being written
//   shard-3.progress       the number of runs that the shard has finished
//   shard-3.refused        why the shard did not match plan.txt
//   lock                   locked by the collecting process
//
// Errors are thrown as scenarios::InputError.
#pragma once

#include <set>

#include "engine/linux/descriptor.hpp"
#include "tools/remote/shards.hpp"

namespace drydock::cli {

class WorkDirectory {
 public:
  // Creates nothing.
  WorkDirectory(const RemoteOptions& options, int shards, std::string extension);

  // Returns the absolute path, without symbolic links.
  const std::string& path() const { return path_; }
  // Returns a short name that identifies this work among the jobs of an engine.
  std::string job_name() const;

  // Returns how this process differs from the plan in the directory, such as "another build".
  // Returns an empty string if it does not differ, or if there is no plan yet.
  std::string difference() const;
  // Creates the directory and its plan, unless they exist.
  void create() const;
  // Excludes other collecting processes for as long as this object exists.
  void lock();

  std::string file(int shard, const std::string& extension) const;
  std::string result(int shard) const { return file(shard, extension_); }
  // Returns the shards that have a file with this extension.
  std::set<int> shards_with(const std::string& extension) const;
  std::set<int> finished() const { return shards_with(extension_); }

  // Returns a new name under which an attempt can write its result.
  std::string partial_result(int shard) const;
  // Makes the file durable, and renames it to the shard's result, unless another attempt was
  // faster.
  void publish(const std::string& partial, int shard) const;
  // Removes the shards' files whose name contains `part`.
  void remove_files(const std::string& part) const;

 private:
  std::vector<std::string> file_names() const;

  int shards_;
  std::string extension_;
  std::string command_;
  std::string inputs_;  // A digest of the files that the command has read.
  std::string path_;
  on_linux::OwnedDescriptor lock_;
};

}  // namespace drydock::cli
