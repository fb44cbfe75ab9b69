#include "scenarios/src/traced/archive_cache.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>
#include <utime.h>

#include <filesystem>
#include <fstream>

#include "scenarios/src/drill/digest.hpp"
#include "scenarios/src/world/world.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::size_t kKeptArchives = 4;
constexpr std::size_t kArchiveDigestBytes = 32;

// A file has the archive and then its digest, which the JVM ignores.
bool is_whole_archive(const std::filesystem::path& file) {
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(file, error);
  if (error || size < kArchiveDigestBytes) return false;
  std::string bytes(size, 0);
  std::ifstream(file).read(bytes.data(), std::ssize(bytes));
  return bytes.ends_with(digest(std::string_view(bytes).substr(0, size - kArchiveDigestBytes)));
}

// Each new build of a jar or of Drydock gets another archive.
void make_room_for_archive(const std::filesystem::path& directory) {
  std::multimap<std::filesystem::file_time_type, std::filesystem::path> by_use;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(directory, ignored)) {
    if (entry.path().extension() == ".jsa") by_use.emplace(entry.last_write_time(ignored), entry);
  }
  for (; by_use.size() >= kKeptArchives; by_use.erase(by_use.begin()))
    std::filesystem::remove(by_use.begin()->second, ignored);
}

}  // namespace

CachedArchive::CachedArchive(const std::string& cache, const std::string& name,
                             const std::string& subject, const std::function<std::string()>& make) {
  const std::filesystem::path directory = cache + "/classes";
  const std::filesystem::path file = directory / (name + ".jsa");
  const auto require = [&directory](bool succeeded) {
    if (!succeeded)
      throw NotSimulated(directory.string() +
                         ": cannot be written; free some space, or set XDG_CACHE_HOME");
  };
  std::error_code ignored;
  std::filesystem::create_directories(directory, ignored);
  const on_linux::OwnedDescriptor lock(
      ::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  require(lock.get() >= 0);
  ::flock(lock.get(), LOCK_EX);
  if (!is_whole_archive(file)) {
    fmt::print(stderr,
               "drydock: the first run with {} also makes a class archive, which counts against "
               "--limit and --max-memory\n",
               subject);
    std::string archive;
    try {
      archive = make();
    } catch (const NotSimulated&) {
      return;  // If the user's own run has the same problem, it reports that.
    }
    std::filesystem::remove(file, ignored);
    make_room_for_archive(directory);
    std::ofstream(file) << archive << digest(archive);
    require(is_whole_archive(file));
  }
  ::utime(file.c_str(), nullptr);  // This marks it as used.
  if (std::filesystem::file_size(file, ignored) == kArchiveDigestBytes) return;
  file_ = on_linux::OwnedDescriptor(::open(file.c_str(), O_RDONLY | O_CLOEXEC));
  require(file_.get() >= 0);
}

std::string CachedArchive::path() const {
  return file_.get() < 0 ? "" : fmt::format("/proc/{}/fd/{}", ::getpid(), file_.get());
}

}  // namespace drydock::scenarios
