// The names that a program sees. A path is on the simulated file system, with three exceptions:
//
//   real      The system's directories and Options::real_paths show the real machine, read-only.
//   special   /dev, /proc, /sys and the accounts in /etc have a few fixed files.
//   memory    The files of /dev/shm are in the host's memory.
//
// A new simulated disk is empty. But /tmp, the first working directory and the parents of real
// paths always seem to exist. Such an implied directory is created when it is first needed.
#pragma once

#include "sim/fs/process_files.hpp"
#include "sim/traced/host_tables.hpp"
#include "sim/traced/real_file.hpp"

namespace drydock::sim::traced {

struct Process;
struct ProcessTree;

// Whether a symbolic link at the end of a path is followed. A slash after it overrides `kept`, but
// not `changed`, which is for the calls that make, remove or rename a name.
enum class LastLink : std::uint8_t { followed, kept, changed };

struct Path {
  enum class Kind : std::uint8_t { simulated, real, special, memory };
  Kind kind;
  std::string name;  // It is absolute. Unless it is real, it is also normalised.
  bool must_be_directory;
  // How many mounts had symbolic links when the path was resolved. A mount shows none until it is
  // ready, so the path is outdated if this number has grown.
  int mounts_with_links = 0;
  bool ends_with_dots = false;  // Whether its last part was "." or "..", which no call can change.

  bool simulated() const { return kind == Kind::simulated; }
  std::string parent() const { return name.substr(0, std::max<std::size_t>(name.rfind('/'), 1)); }
};

class Paths {
 public:
  explicit Paths(ProcessTree& tree);

  // Makes a real file visible.
  void show_real(const std::string& name);
  // Follows the symbolic links of a path, except the real ones. A relative path starts at the
  // descriptor `base`, or AT_FDCWD.
  Path resolve(Process& process, int base, std::string given, LastLink last) const;
  // Returns the target of a link that is not a real one, or nothing.
  std::optional<std::string> link_at(Process& process, const std::string& name) const;

  Task<FileStatus> status(Call& call, Path path, bool follow_link);
  Task<std::shared_ptr<OpenFile>> open(Call& call, Path path, int flags, mode_t mode);
  // Begins a call that creates or removes the path. Returns its inode, as `find` does.
  Task<Inode*> begin_change(Call& call, Path path, const char* crash_point);
  // Does the same for a call that makes a name, and ends the call unless that name is free.
  Task<void> begin_creation(Call& call, Path path, const char* crash_point, bool is_directory);
  // Looks up a simulated path, and returns null if it is missing. The pointer is valid until the
  // next wait. Unlike `inode_at`, this reads from the disk if necessary, and reports errors.
  Task<Inode*> find(Call& call, Path path);
  Inode* inode_at(const std::string& name) const;
  // Ends the call with EROFS if the host has no disk there.
  MountTable::Place place_of(const std::string& name) const;
  // Returns a text that stands for the inode at this path, and for no other one of the host.
  std::string identity_of(const std::string& name) const;
  std::vector<std::shared_ptr<Mount>> mounts() const;
  dev_t device_of(const std::string& name);
  bool is_implied(const std::string& name) const;
  // Returns the entries of a simulated directory that lead to Options::renamed or Options::texts,
  // and for each whether it is a directory.
  std::map<std::string, bool> given_names_in(const std::string& directory) const;

  FileSystem& files;
  RealFiles real_files;

 private:
  bool is_real(const std::string& name) const;
  Path::Kind kind_of(const std::string& name) const;
  int mounts_with_links() const;
  std::string without_links(Process& process, std::string given, LastLink last) const;
  std::optional<MountTable::Place> mounted_at(const std::string& name) const;
  Task<void> create_implied(Call& call, std::string directory);
  Task<std::shared_ptr<OpenFile>> open_simulated(Call& call, Path path, int flags, mode_t mode);
  std::shared_ptr<OpenFile> open_special(Process& process, const std::string& name, int flags);
  std::shared_ptr<OpenFile> with_locks(std::shared_ptr<OpenFile> file, const std::string& name);

  const Options& options_;
  HostTables& host_;
  const ProcessFiles* mounted_;  // It is null if the host has no disk.
  std::vector<std::string> real_roots_;
  std::map<std::string, std::string> texts_;
  std::map<const VolumeImage*, dev_t> devices_;
};

}  // namespace drydock::sim::traced
