// What TCP sockets and Unix sockets have in common. Source: socket(7).
#pragma once

#include "sim/traced/process.hpp"

namespace drydock::sim::traced {

class SocketBase : public PolledFile {
 public:
  using Option = std::pair<int, int>;  // The level and the name.

  FileStatus status() const override {
    return numbered_status(S_IFSOCK | ACCESSPERMS, FileDevice::channel, inode_);
  }
  int type() const { return type_; }

  // A time-out is in nanoseconds, and SO_LINGER is 1 if closing resets the connection. An unknown
  // option ends the call with ENOPROTOOPT.
  Word option(Option name) const;
  virtual void set_option(Option name, Word value);
  // Returns the errno of a broken connection, but only once.
  virtual int take_error() = 0;
  virtual void listen(int backlog) = 0;
  virtual void shutdown(int how) = 0;

 protected:
  static constexpr unsigned kBacklogMax = 4096;  // The default of net.core.somaxconn.
  static constexpr Word kBufferBytesMax =
      212'992;  // The default of net.core.wmem_max and rmem_max.

  SocketBase(HostTables& host, int domain, int type, int its_flags);

  virtual bool is_listening() const = 0;
  Timeout timeout_of(const Call& call, int name) const;

  int domain_;
  int type_;
  std::map<Option, Word> options_;

 private:
  ino_t inode_;
};

}  // namespace drydock::sim::traced
