// Open file descriptions, and the descriptors that refer to them. Source: open(2).
#pragma once

#include <fcntl.h>
#include <poll.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include <map>
#include <memory>

#include "engine/types/bytes.hpp"
#include "sim/fs/range_locks.hpp"
#include "sim/traced/errors.hpp"

namespace drydock::sim::traced {

struct Call;
struct Process;
using FileStatus = struct stat;

// Returns the status of a file that the program's user owns.
FileStatus plain_status(mode_t mode, Word size = 0);

// The devices of files that lie on no simulated disk. Programs take two files with equal numbers of
// device and inode for the same one; diff(1) then reads neither.
enum class FileDevice : std::uint8_t { text = 0, real = 1, character = 250, terminal, channel };
FileStatus numbered_status(mode_t mode, FileDevice device, ino_t inode, Word size = 0);

// Returns uninitialised bytes for the data of one call.
SharedBytes call_buffer(Word length);

inline std::string_view as_text(const SharedBytes& bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

class OpenFile {
 public:
  explicit OpenFile(int its_flags) : flags(its_flags) {}
  virtual ~OpenFile();

  virtual FileStatus status() const = 0;
  virtual bool seekable() const { return true; }
  // Returns at most `length` bytes, and none at the end of the file.
  virtual Task<SharedBytes> read(Call& /*call*/, Word /*offset*/, Word /*length*/) {
    throw CallError{EINVAL};
  }
  // Returns the number of bytes written. An append changes `offset` to where they begin.
  virtual Task<Word> write(Call& /*call*/, Word& /*offset*/, SharedBytes /*bytes*/) {
    throw CallError{EINVAL};
  }
  // Returns the events of poll(2) that hold, and the list that is woken when they change.
  virtual int readiness() const { return POLLIN | POLLOUT; }
  virtual WakeList* readiness_changes() { return nullptr; }
  // Precedes these two calls, for a file whose events depend on who asks.
  virtual void polled_by(Process& /*process*/) {}
  // Returns true if `other` is the other end of this pipe or Unix socket.
  virtual bool is_peer(const OpenFile& /*other*/) const { return false; }
  // Returns a new description of the same file, or null if it has no position of its own.
  virtual std::shared_ptr<OpenFile> reopened(int /*its_flags*/) const { return nullptr; }
  // Answers FIONREAD.
  virtual Word unread_bytes() const {
    fail_if(!S_ISREG(status().st_mode), ENOTTY);
    return status().st_size - position;
  }
  // It may return null if the file has never been locked.
  virtual RangeLocks* locks() { return shared_locks.get(); }

  bool readable() const { return (flags & O_ACCMODE) != O_WRONLY && (flags & O_PATH) == 0; }
  bool writable() const { return (flags & O_ACCMODE) != O_RDONLY; }

  int flags;
  Word position = 0;
  Mutex position_lock;                       // A call that uses the position holds it.
  std::shared_ptr<RangeLocks> shared_locks;  // For a file that lies on no simulated disk.
  std::string fixed_path;                    // The path of a real file or of /dev/null, or empty.
};

// A file without a position, whose readiness changes.
class PolledFile : public OpenFile {
 public:
  using OpenFile::OpenFile;

  FileStatus status() const override { return plain_status(0600); }
  bool seekable() const override { return false; }
  WakeList* readiness_changes() override { return &changes_; }

 protected:
  // Each wake-up is an edge for epoll(7), so a read must not wake the list of its own file.
  WakeList changes_;
};

// The table's address is the owner of the process's POSIX record locks.
class DescriptorTable {
 public:
  struct Entry {
    std::shared_ptr<OpenFile> file;
    bool close_on_exec = false;
  };

  // `limit` is the current RLIMIT_NOFILE, and must outlive the table.
  explicit DescriptorTable(const rlim_t& limit) : limit_(limit) {}
  ~DescriptorTable() { close_all(); }

  // Copies the descriptors of a parent. Its record locks are not inherited.
  void inherit(const DescriptorTable& parent) { entries_ = parent.entries_; }
  const std::map<int, Entry>& entries() const { return entries_; }

  // Returns null if the descriptor is not open.
  Entry* find(int number);
  // Ends the call with EBADF if the descriptor is not open.
  Entry& at(int number);
  // Ends the call with EMFILE if there is none.
  int lowest_free(int from = 0) const;
  // Both calls return the descriptor, and ignore every flag except O_CLOEXEC.
  int add(std::shared_ptr<OpenFile> file, int flags) {
    return place(lowest_free(), std::move(file), flags);
  }
  int place(int number, std::shared_ptr<OpenFile> file, int flags);
  void close(int number);
  void close_all();
  void close_for_exec();

 private:
  const rlim_t& limit_;
  std::map<int, Entry> entries_;
};

}  // namespace drydock::sim::traced
