// drydock validate disk: drills on the user's own disk, beside the simulator with its profile.
#pragma once

#include <string>

namespace drydock::cli {

struct ValidateDiskOptions {
  std::string directory;
  std::string out = "my-disk.json";
  bool quick = false;
};

// Returns the exit status. Throws scenarios::InputError.
int validate_disk(const ValidateDiskOptions& options);

}  // namespace drydock::cli
