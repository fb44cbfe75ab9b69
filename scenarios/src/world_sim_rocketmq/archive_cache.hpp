// The class archives in the cache of a release.
#pragma once

#include "engine/linux/descriptor.hpp"
#include "scenarios/src/rocketmq/java_command.hpp"

namespace drydock::scenarios {

class CachedArchive {
 public:
  // Makes the archive if it is missing or damaged, while other runs wait. So the state of the cache
  // does not change a run. Throws NotSimulated if the cache cannot be written.
  explicit CachedArchive(const RocketMqInstall& install);

  // The path stays valid even if the cache is deleted. It is empty if there is no archive.
  std::string path() const;

 private:
  on_linux::OwnedDescriptor file_;
};

}  // namespace drydock::scenarios
