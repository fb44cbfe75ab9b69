#include "scenarios/src/bind/mount_options.hpp"

#include <algorithm>
#include <array>
#include <sstream>
#include <string_view>

namespace drydock::scenarios {
namespace {

// These do not change what a crash leaves; see mount(8), ext4(5) and xfs(5).
constexpr auto kHarmlessMountOptions = std::to_array<std::string_view>(
    {"attr2",    "defaults",   "discard",  "grpquota", "inode64", "logbsize", "logbufs", "noatime",
     "nodev",    "nodiratime", "noexec",   "nofail",   "noquota", "nosuid",   "nouuid",  "prjquota",
     "relatime", "rw",         "seclabel", "stripe",   "sunit",   "swidth",   "usrquota"});

}  // namespace

Json mount_section(std::string text) {
  std::ranges::replace(text, ',', ' ');
  std::istringstream words(text);
  std::string word;
  words >> word;
  Json mount = {{"type", word}};
  while (words >> word) {
    const std::string key = word.substr(0, word.find('='));
    const std::string value = word.substr(std::min(key.size() + 1, word.size()));
    if (word == "dioread_lock" || word == "nodioread_nolock" || word == "dioread_nolock") {
      mount["dioread"] = word == "dioread_nolock" ? "nolock" : "lock";
    } else if (word == "nobarrier" || key == "barrier") {
      mount["barrier"] = key == "barrier" && value != "0";
    } else if (key == "commit") {
      mount[key] = value + " s";
    } else if (std::ranges::count(kHarmlessMountOptions, key) == 0) {
      mount[key] = value.empty() ? Json(true) : Json(value);
    }
  }
  return mount;
}

}  // namespace drydock::scenarios
