// The class archives in a directory of the cache.
#pragma once

#include <functional>
#include <string>

#include "engine/linux/descriptor.hpp"

namespace drydock::scenarios {

class CachedArchive {
 public:
  // Calls `make` if the archive is missing or damaged, while other runs wait. So the state of the
  // cache does not change a run. `name` is a digest of all that `make` depends on, and `subject`
  // names the classes for the user. Throws NotSimulated if the cache cannot be written.
  CachedArchive(const std::string& cache, const std::string& name, const std::string& subject,
                const std::function<std::string()>& make);

  // The path stays valid even if the cache is deleted. It is empty if there is no archive.
  std::string path() const;

 private:
  on_linux::OwnedDescriptor file_;
};

}  // namespace drydock::scenarios
