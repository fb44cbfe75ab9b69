// Keeps finished runs in a temporary file until the reports read them.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "reports/record/run_list.hpp"

namespace drydock::cli {

// The file is in TMPDIR and has no name, so nothing is left behind. It is created only when the
// runs exceed 1 MiB. If it cannot be written, a warning is printed and further runs stay in memory.
class RunSpool {
 public:
  explicit RunSpool(std::size_t cells);

  // Runs may arrive in any order. `json` is the run's text in result.json, or empty.
  void add(std::size_t cell, const reports::RunResult& run, std::string_view json = {});
  // Returns the cell's runs in the order of their seeds. The list may outlive this object.
  reports::RunList take(std::size_t cell);

 private:
  class File;
  struct Entry {
    std::uint64_t seed = 0;
    std::size_t offset = 0;
    std::size_t length = 0;
    std::size_t json_length = 0;  // That text follows the run.
  };

  std::shared_ptr<File> file_;
  std::vector<std::vector<Entry>> cells_;
};

}  // namespace drydock::cli
