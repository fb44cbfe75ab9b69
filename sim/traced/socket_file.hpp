// An Internet socket. Only TCP over IPv4 carries data; it uses the simulated network directly,
// without further buffers. Sources: socket(7), tcp(7).
#pragma once

#include "sim/net/listener.hpp"
#include "sim/traced/socket_base.hpp"

namespace drydock::sim::traced {

class SocketFile final : public SocketBase {
 public:
  SocketFile(Process& process, int type, int its_flags);
  ~SocketFile() override;

  int readiness() const override;
  Word unread_bytes() const override;
  Task<SharedBytes> read(Call& call, Word offset, Word length) override;
  Task<Word> write(Call& call, Word& offset, SharedBytes bytes) override;

  void bind(Endpoint local);
  void listen(int backlog) override;
  Task<std::shared_ptr<SocketFile>> accept(Call& call, int new_flags);
  Task<Word> connect(Call& call, Endpoint to);
  void shutdown(int how) override;
  Endpoint local() const { return stream_ == nullptr ? bound_ : stream_->local(); }
  // Ends the call with ENOTCONN unless it is connected, or with `even_if_broken` has been.
  Endpoint peer(bool even_if_broken) const;

  void set_option(Option name, Word value) override;
  int take_error() override;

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
  bool is_listening() const override { return listener_ != nullptr; }

  ProcessNetwork& network_;
  Endpoint bound_;
  std::unique_ptr<SimListener> listener_;
  std::unique_ptr<SimStream> stream_;
  bool connecting_ = false;  // No call of connect has reported the result of the handshake yet.
  bool reading_shut_ = false;
  bool error_taken_ = false;
};

}  // namespace drydock::sim::traced
