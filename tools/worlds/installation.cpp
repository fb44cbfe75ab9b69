#include "tools/worlds/installation.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <pwd.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <set>

#include "faults/on_linux/child_process.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"
#include "tools/worlds/jdk_search.hpp"
#include "tools/worlds/search_path.hpp"

namespace drydock::cli {
namespace {

namespace fs = std::filesystem;
using scenarios::InputError;

constexpr const char* kPom = R"(<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>drydock</groupId>
  <artifactId>rocketmq-servers</artifactId>
  <version>1</version>
  <dependencies>
{}  </dependencies>
</project>
)";
constexpr const char* kDependency = R"(    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-{}</artifactId>
      <version>{}</version>
    </dependency>
)";
constexpr const char* kClassPathGoal =
    "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath";

std::string pom_of(const std::string& version, bool with_proxy) {
  if (scenarios::is_grpc(version))
    return fmt::format(
        kPom, fmt::format(kDependency, "client-java", version.substr(version.find('-') + 1)));
  std::string modules =
      fmt::format(kDependency, "broker", version) + fmt::format(kDependency, "namesrv", version);
  if (with_proxy) modules += fmt::format(kDependency, "proxy", version);
  return fmt::format(kPom, modules);
}

fs::path cache_of_release(const std::string& version) {
  fs::path cache = cache_directory() / ("rocketmq-" + version);
  if (!cache.is_absolute()) throw InputError("there is no cache directory; set XDG_CACHE_HOME");
  std::error_code error;
  fs::create_directories(cache, error);
  if (!error && ::access(cache.c_str(), W_OK) == 0) return cache;
  throw InputError(
      printable(fmt::format("cannot write to {}: {}; set XDG_CACHE_HOME to another directory",
                            cache.string(), error ? error.message() : std::strerror(errno))));
}

// Returns nothing if the file is missing, or if a jar has been deleted since it was written.
std::optional<std::string> complete_class_path(const fs::path& file) {
  std::error_code unknown;
  if (!fs::is_regular_file(file, unknown)) return std::nullopt;
  // Each machine has its own cache, so this file must not count as an input of a sharded job.
  std::string class_path;
  if (std::ifstream stream(file); !std::getline(stream, class_path, '\0')) return std::nullopt;
  const std::vector<fs::path> jars = paths_in(class_path);
  const auto exists = [&](const fs::path& jar) { return fs::is_regular_file(jar, unknown); };
  if (jars.empty() || !std::ranges::all_of(jars, exists)) return std::nullopt;
  return class_path;
}

// Java takes the home from the user database, where a container's user may have none.
std::vector<std::string> environment_of_maven() {
  std::vector<std::string> variables;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    if (!std::string_view(*entry).starts_with("MAVEN_OPTS=")) variables.emplace_back(*entry);
  }
  const auto is_writable = [](const std::string& path) {
    return path.starts_with('/') && ::access(path.c_str(), W_OK) == 0;
  };
  std::string options = environment_variable("MAVEN_OPTS");
  if (const passwd* const user = ::getpwuid(::geteuid());
      user == nullptr || !is_writable(user->pw_dir)) {
    const std::string home = environment_variable("HOME");
    // Maven's script splits this variable at blanks. Maven runs in a folder of Drydock's cache.
    options.insert(
        0, fmt::format("-Duser.home={} ", is_writable(home) && !home.contains(' ') ? home : ".."));
  }
  variables.push_back("MAVEN_OPTS=" + options);
  return variables;
}

std::string why_maven_failed(const fs::path& log) {
  std::ifstream file(log);
  for (std::string line; std::getline(file, line);) {
    if (line.contains("Checksum validation failed"))
      return "a file has a wrong checksum or none, so repair or change Maven's mirror";
    if (line.contains("Could not reserve") || line.contains("insufficient memory") ||
        line.contains("Could not allocate"))
      return "its JVM lacks memory, so check ulimit -v";
  }
  return "check the version and that it reaches its repository";
}

// A jar is a zip file, which ends with the record of its central directory and a short comment.
bool has_end_of_zip(const fs::path& jar) {
  constexpr std::uintmax_t kTailBytes = 22 + 65'535;
  std::error_code unknown;
  const std::uintmax_t size = fs::file_size(jar, unknown);
  if (unknown) return false;
  std::string tail(std::min(size, kTailBytes), 0);
  std::ifstream file(jar, std::ios::binary);
  file.seekg(static_cast<std::streamoff>(size - tail.size())).read(tail.data(), std::ssize(tail));
  const std::size_t record = tail.rfind("PK\x05\x06");
  return record != std::string::npos && record + 22 <= tail.size();
}

// The JVM skips a damaged jar in silence, and then misses its classes.
void require_whole_jars(const std::string& class_path) {
  static std::set<std::string> checked;  // Each cell of a drill asks again.
  if (checked.contains(class_path)) return;
  const bool own = class_path.ends_with("/*");
  std::error_code unknown;
  const std::vector<fs::path> jars =
      own ? std::vector<fs::path>(
                fs::directory_iterator(fs::path(class_path).parent_path(), unknown), {})
          : paths_in(class_path);
  for (const fs::path& jar : jars) {
    if (jar.extension() != ".jar" || has_end_of_zip(jar)) continue;
    throw InputError(printable(fmt::format(
        "{} is damaged or cannot be read; {}", jar.string(),
        own ? "replace it with a whole copy" : "delete it, and Maven will download it again")));
  }
  checked.insert(class_path);
}

std::string download_jars(const std::string& version, bool with_proxy, const fs::path& cache,
                          const char* remedy) {
  const std::optional<fs::path> maven = program_on_path("mvn");
  if (!maven) {
    throw InputError(fmt::format(
        "Maven is needed to download RocketMQ {}; install it (apt install maven), or {}", version,
        remedy));
  }
  const fs::path log = cache / "maven.log";
  const fs::path draft = cache / "class-path.new";
  write_file(cache / "pom.xml", pom_of(version, with_proxy));
  write_file(log, "");
  write_file(draft, "");
  const on_linux::OwnedDescriptor output(
      faults::checked_call(::open(log.c_str(), O_WRONLY | O_CLOEXEC), "open"));
  if (::isatty(STDERR_FILENO) == 1)
    fmt::print(stderr, "drydock: downloading RocketMQ {} with Maven\n", version);
  const int status = faults::wait_for_child(faults::start_child(
      {.program = *maven,
       .arguments = {*maven, "--batch-mode", "--update-snapshots", "--strict-checksums",
                     // The TLS library of 4.2.0 needs this property, and no drill loads it.
                     "-Dos.detected.classifier=linux-x86_64", kClassPathGoal,
                     "-Dmdep.outputFile=" + draft.string()},
       .directory = cache,
       .output = output.get(),
       .environment = environment_of_maven()}));
  std::optional<std::string> class_path = complete_class_path(draft);
  fs::remove(draft);
  if (status == 0 && class_path) return std::move(*class_path);
  throw InputError(printable(fmt::format("Maven could not download RocketMQ {} (see {}); {}, or {}",
                                         version, log.string(), why_maven_failed(log), remedy)));
}

// The class path is stored only after Maven has succeeded. The lock makes concurrent commands wait
// for one download.
std::string class_path_from_maven(const std::string& version, bool with_proxy,
                                  const fs::path& cache, const char* remedy) {
  const on_linux::OwnedDescriptor lock(
      faults::checked_call(::open(cache.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC), "open"));
  ::flock(lock.get(), LOCK_EX);
  const fs::path file = cache / (with_proxy ? "class-path-with-proxy" : "class-path");
  if (std::optional<std::string> cached = complete_class_path(file)) return std::move(*cached);
  std::string class_path = download_jars(version, with_proxy, cache, remedy);
  write_file(file, class_path);
  return class_path;
}

}  // namespace

std::string version_in_home(const std::string& home, const char* option) {
  constexpr std::string_view kPrefix = "rocketmq-broker-";
  const fs::path lib = fs::path(home) / "lib";
  std::error_code unknown;
  for (const fs::directory_entry& jar : fs::directory_iterator(lib, unknown)) {
    const std::string name = jar.path().stem();
    if (!name.starts_with(kPrefix) || jar.path().extension() != ".jar") continue;
    std::string version = name.substr(kPrefix.size());
    if (fs::exists(lib / fmt::format("rocketmq-namesrv-{}.jar", version), unknown)) return version;
  }
  throw InputError(
      printable(fmt::format("{}: {} has no rocketmq-broker and rocketmq-namesrv jars; name the "
                            "directory of an unpacked binary distribution",
                            option, lib.string())));
}

scenarios::RocketMqInstall find_rocketmq(const std::string& version, int jdk,
                                         const std::optional<std::string>& home, const char* remedy,
                                         bool with_proxy) {
  scenarios::RocketMqInstall install{.jdk = find_jdk(jdk),
                                     .class_path = "",
                                     .version = version,
                                     .cache = cache_of_release(version)};
  install.class_path = home ? (fs::absolute(*home) / "lib/*").string()
                            : class_path_from_maven(version, with_proxy, install.cache, remedy);
  require_whole_jars(install.class_path);
  install.has_proxy = with_proxy;
  std::error_code unknown;
  if (home && with_proxy &&
      !fs::exists(fs::path(*home) / fmt::format("lib/rocketmq-proxy-{}.jar", version), unknown))
    throw InputError(printable(
        fmt::format("{}/lib has no jar of rocketmq-proxy {}; use a whole binary distribution",
                    *home, version)));
  return install;
}

}  // namespace drydock::cli
