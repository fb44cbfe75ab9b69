#include "scenarios/src/traced/platform.hpp"

#include <fmt/format.h>
#include <sys/utsname.h>

#include <fstream>

#include "scenarios/src/drill/digest.hpp"
#include "scenarios/src/traced/jvm_profile.hpp"

namespace drydock::scenarios {

std::string digest_of_file(const std::string& path) {
  std::ifstream file(path);
  std::string piece(1 << 20, 0);
  std::string digests;
  while (file.read(piece.data(), std::ssize(piece)).gcount() > 0)
    digests += digest(std::string_view(piece).substr(0, file.gcount()));
  return digest(digests);
}

std::map<std::string, std::string> platform_of(const RealUse& used, bool pins_processor) {
  utsname system = {};
  ::uname(&system);
  std::map<std::string, std::string> platform = {
      {"processor", sim::traced::processor_of_programs(pins_processor)},
      {"kernel", system.release}};
  const auto key_of = [](const std::string& name) {
    return name.substr(name.starts_with(fmt::format("{}/", kShownRoot)) ? kShownRoot.size() + 1
                                                                        : 0);
  };
  for (const auto& [name, real] : used.files) platform[key_of(name)] = digest_of_file(real);
  for (const auto& [name, listing] : used.listings)
    platform[key_of(name) + "/ (listing)"] = listing;
  return platform;
}

std::string digest_of_platform(const std::map<std::string, std::string>& platform) {
  std::string all;
  for (const auto& [name, value] : platform) all += fmt::format("{}={}\n", name, value);
  return digest(all);
}

}  // namespace drydock::scenarios
