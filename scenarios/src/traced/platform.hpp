// What a traced run depends on besides its drill and its seed.
#pragma once

#include <map>
#include <string>

namespace drydock::scenarios {

// What programs have read of the real machine, by the names that they have used.
struct RealUse {
  std::map<std::string, std::string> files = {};     // The real path of each file.
  std::map<std::string, std::string> listings = {};  // The digest of each listed directory.
};

std::string digest_of_file(const std::string& path);

// Returns RunResult::platform: the processor, the kernel, and the digests of what was used.
std::map<std::string, std::string> platform_of(const RealUse& used, bool pins_processor);
// Returns one digest of all these parts.
std::string digest_of_platform(const std::map<std::string, std::string>& platform);

}  // namespace drydock::scenarios
