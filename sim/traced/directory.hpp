// An open directory, real or simulated.
#pragma once

#include <string>
#include <vector>

#include "sim/traced/open_file.hpp"

namespace drydock::sim::traced {

struct DirectoryEntry {
  std::string name;
  FileStatus status;
};

// A subclass of OpenFile also has this interface.
class Directory {
 public:
  // Returns the path that it has now.
  virtual std::string path() const = 0;
  // Returns its entries, without "." and "..".
  virtual Task<std::vector<DirectoryEntry>> list(Call& call) = 0;

  std::vector<DirectoryEntry> listed;  // The file's position is an index into this snapshot.

 protected:
  ~Directory() = default;
};

}  // namespace drydock::sim::traced
