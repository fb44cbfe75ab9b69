#include "scenarios/src/readers/store_paths.hpp"
#include "engine/types/release_rules.hpp"

namespace drydock::readers {

StorePaths store_paths_of(scenarios::UserConfiguration file, RocketMqRelease release) {
  file.release = release;
  const bool dledger = parsed_with(file, {}).ha.dledger.enabled;
  StorePaths paths{value_of(file, "storePathRootDir"),
                   value_of(file, dledger ? "storePathDLedgerCommitLog" : "storePathCommitLog")};
  if (paths.root.empty()) paths.root = "~/store";
  if (!paths.log.empty()) return paths;
  // Up to 4.9.3, the default in MessageStoreConfig does not follow storePathRootDir.
  paths.log = dledger                                                 ? paths.root
              : has_rule(release, ReleaseRule::log_path_ignores_root) ? "~/store/commitlog"
                                                                      : paths.root + "/commitlog";
  return paths;
}

bool leaves_log_behind(const scenarios::UserConfiguration& file, RocketMqRelease release) {
  const StorePaths paths = store_paths_of(file, release);
  return paths.log.starts_with('~') && !paths.root.starts_with('~');
}

}  // namespace drydock::readers
