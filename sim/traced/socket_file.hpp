// A socket of a program. Only TCP over IPv4 carries data; it uses the simulated network directly,
// without further buffers. Sources: socket(7), tcp(7).
#pragma once

#include "sim/net/listener.hpp"
#include "sim/traced/process.hpp"

namespace drydock::sim::traced {

class SocketFile final : public PolledFile {
 public:
  using Option = std::pair<int, int>;  // The level and the name.

  SocketFile(ProcessNetwork& network, int domain, int type, int its_flags);
  ~SocketFile() override;

  FileStatus status() const override { return plain_status(S_IFSOCK | ACCESSPERMS); }
  int readiness() const override;
  Word unread_bytes() const override;
  Task<SharedBytes> read(Call& call, Word offset, Word length) override;
  Task<Word> write(Call& call, Word& offset, SharedBytes bytes) override;

  void bind(Endpoint local);
  void listen(int backlog);
  Task<std::shared_ptr<SocketFile>> accept(Call& call, int new_flags);
  Task<Word> connect(Call& call, Endpoint to);
  void shutdown(int how);
  Endpoint local() const { return stream_ == nullptr ? bound_ : stream_->local(); }
  // Ends the call with ENOTCONN unless it is connected, or with `even_if_broken` has been.
  Endpoint peer(bool even_if_broken) const;

  // A time-out is in nanoseconds, and SO_LINGER is 1 if closing resets the connection. An unknown
  // option ends the call with ENOPROTOOPT.
  Word option(Option name) const;
  void set_option(Option name, Word value);
  // Returns the errno of a broken connection, but only once.
  int take_error();

 private:
  bool in_state(Socket::State state) const {
    return stream_ != nullptr && stream_->socket().state() == state;
  }
  bool closed() const { return stream_ == nullptr || in_state(Socket::State::closed); }
  bool input_ended() const;
  int pending_error() const;
  void require_tcp() const;
  void adopt(std::unique_ptr<SimStream> stream);
  void apply_options();
  void report(Call& call, bool sent, const SharedBytes& bytes) const;
  Timeout timeout_of(const Call& call, int name) const;

  ProcessNetwork& network_;
  int domain_;
  int type_;
  std::map<Option, Word> options_;
  Endpoint bound_;
  std::unique_ptr<SimListener> listener_;
  std::unique_ptr<SimStream> stream_;
  bool connecting_ = false;  // No call of connect has reported the result of the handshake yet.
  bool reading_shut_ = false;
  bool error_taken_ = false;
};

}  // namespace drydock::sim::traced
