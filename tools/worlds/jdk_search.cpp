#include "tools/worlds/jdk_search.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <map>

#include "faults/on_linux/child_process.hpp"
#include "scenarios/src/rocketmq/log_text.hpp"
#include "tools/support/terminal.hpp"
#include "tools/worlds/search_path.hpp"

namespace drydock::cli {
namespace {

namespace fs = std::filesystem;
using scenarios::InputError;
using scenarios::Jdk;

// Returns a system property of the JVM, or an empty string. A version manager's script can choose
// the JVM by the working directory.
std::string property_of(const fs::path& java, std::string_view name) {
  std::error_code unknown;
  faults::Pipe output;
  const pid_t child =
      faults::start_child({.program = java,
                           .arguments = {java, "-Xmx16m", "-XshowSettings:properties", "-version"},
                           .directory = fs::current_path(unknown),
                           .output = output.write_end.get()});
  output.write_end.close();
  const std::string text = faults::read_to_end(output.read_end);
  faults::wait_for_child(child);
  const std::string_view rest =
      scenarios::text_after(text, fmt::format(" {} = ", name)).value_or("");
  return std::string(rest.substr(0, rest.find('\n')));
}

// The client is compiled from source, so a JRE is not enough. `java` may be a link.
std::optional<Jdk> jdk_around(const fs::path& java) {
  std::error_code unknown;
  fs::path home = fs::canonical(java, unknown).parent_path().parent_path();
  if (unknown) return std::nullopt;
  if (home.filename() == "jre") home = home.parent_path();
  const bool is_8 = fs::exists(home / "jre/lib/rt.jar", unknown);
  if (!is_program(home / "bin/java") || !is_program(home / "bin/javac") ||
      !(is_8 || fs::exists(home / "lib/modules", unknown)))
    return std::nullopt;
  Jdk jdk{home, is_8 ? "8" : ""};
  std::ifstream release(home / "release");
  for (std::string line; std::getline(release, line);) {
    std::erase(line, '"');
    if (line.starts_with("JAVA_VERSION=")) jdk.version = line.substr(line.find('=') + 1);
  }
  // Some builds have no such file.
  if (jdk.version.empty()) jdk.version = property_of(jdk.java(), "java.version");
  jdk.major = is_8 ? 8 : static_cast<int>(std::strtol(jdk.version.c_str(), nullptr, 10));
  return jdk.major >= 8 ? std::optional(jdk) : std::nullopt;
}

// A version manager puts a script in place of `java`, so only the JVM knows its directory.
std::optional<Jdk> jdk_behind(const fs::path& java) {
  if (std::optional<Jdk> jdk = jdk_around(java); jdk || !is_program(java)) return jdk;
  const fs::path home = property_of(java, "java.home");
  return home.empty() ? std::nullopt : jdk_around(home / "bin/java");
}

std::optional<Jdk> jdk_on_path() {
  const std::optional<fs::path> compiler = program_on_path("javac");
  if (!compiler) return std::nullopt;
  if (std::optional<Jdk> jdk = jdk_around(*compiler)) return jdk;
  return jdk_behind(compiler->parent_path() / "java");
}

std::optional<Jdk> default_jdk() {
  const fs::path home = environment_variable("JAVA_HOME");
  if (home.empty()) return jdk_on_path();
  if (std::optional<Jdk> jdk = jdk_behind(fs::absolute(home / "bin/java"))) return jdk;
  throw InputError(printable(fmt::format(
      "JAVA_HOME: {} has no bin/java and bin/javac that run; set it to a JDK, or unset it",
      home.string())));
}

// Packages, version managers and the setup-java action of GitHub install JDKs in these places.
std::vector<fs::path> jdk_candidates(int major) {
  std::vector<fs::path> homes = {
      environment_variable(fmt::format("JAVA_HOME_{}_X64", major).c_str())};
  const fs::path user = environment_variable("HOME");
  for (const fs::path& parent :
       {cache_directory(), user / ".sdkman/candidates/java", user / ".asdf/installs/java",
        user / ".local/share/mise/installs/java", user / ".jenv/versions", user / ".jdks",
        fs::path("/usr/lib/jvm"), fs::path("/usr/java"), fs::path("/opt/java")}) {
    std::error_code unknown;
    std::vector<fs::path> inside(fs::directory_iterator(parent, unknown), {});
    std::ranges::sort(inside, std::greater());
    homes.insert(homes.end(), inside.begin(), inside.end());
  }
  std::erase_if(homes, [](const fs::path& home) { return !home.is_absolute(); });
  return homes;
}

Jdk search_jdk(int major) {
  const std::optional<Jdk> usual = default_jdk();
  if (usual && (major == 0 || usual->major == major)) return *usual;
  if (major != 0) {
    if (const std::optional<Jdk> jdk = jdk_on_path(); jdk && jdk->major == major) return *jdk;
    for (const fs::path& home : jdk_candidates(major)) {
      const std::optional<Jdk> jdk = jdk_around(home / "bin/java");
      if (jdk && jdk->major == major) return *jdk;
    }
  }
  if (usual) return *usual;
  throw InputError(
      "no JDK was found on PATH; install one (apt install default-jdk-headless), or set JAVA_HOME");
}

}  // namespace

Jdk find_jdk(int major) {
  static std::map<int, Jdk> found;  // Each cell of a drill asks again.
  if (!found.contains(major)) found.emplace(major, search_jdk(major));
  return found.at(major);
}

}  // namespace drydock::cli
