// The names that a program sees. A path is on the simulated file system, with two exceptions:
//
//   real      The system's directories and Options::real_paths show the real machine, read-only.
//   special   /dev, /proc, /sys and the accounts in /etc have a few fixed files.
//
// A new simulated disk is empty. But /tmp, the first working directory and the parents of real
// paths always seem to exist. Such an implied directory is created when it is first needed.
#pragma once

#include "sim/fs/process_files.hpp"
#include "sim/traced/real_file.hpp"

namespace drydock::sim::traced {

struct Process;

struct Path {
  enum class Kind : std::uint8_t { simulated, real, special };
  Kind kind;
  std::string name;  // It is absolute. Unless it is real, it is also normalised.
  bool must_be_directory;

  bool simulated() const { return kind == Kind::simulated; }
  std::string parent() const { return name.substr(0, std::max<std::size_t>(name.rfind('/'), 1)); }
};

class Paths {
 public:
  explicit Paths(Process& process);

  // Reads a path from the program. A relative one starts at the descriptor `base`, or AT_FDCWD.
  Path resolve(int base, Word address) const;

  Task<FileStatus> status(Call& call, Path path, bool follow_link);
  Task<std::shared_ptr<OpenFile>> open(Call& call, Path path, int flags, mode_t mode);
  // Begins a call that creates or removes the path. Returns its inode, as `find` does.
  Task<Inode*> begin_change(Call& call, Path path, const char* crash_point);
  // Looks up a simulated path, and returns null if it is missing. The pointer is valid until the
  // next wait. Unlike `inode_at`, this reads from the disk if necessary, and reports errors.
  Task<Inode*> find(Call& call, Path path);
  Inode* inode_at(const std::string& name) const;
  // Ends the call with EROFS if the host has no disk there.
  MountTable::Place place_of(const std::string& name) const;
  dev_t device_of(const std::string& name);
  bool is_implied(const std::string& name) const;

  FileSystem& files;
  RealFiles real_files;
  const std::string executable;  // The target of /proc/self/exe.
  std::string working_directory;
  mode_t creation_mask = 022;

 private:
  bool is_real(const std::string& name) const;
  std::optional<MountTable::Place> mounted_at(const std::string& name) const;
  Task<void> create_implied(Call& call, std::string directory);
  Task<std::shared_ptr<OpenFile>> open_simulated(Call& call, Path path, int flags, mode_t mode);
  std::shared_ptr<OpenFile> open_special(const std::string& name, int flags);

  Process& process_;
  std::vector<std::string> real_roots_;
  std::map<std::string, std::string> texts_;
  std::map<const VolumeImage*, dev_t> devices_;
};

}  // namespace drydock::sim::traced
