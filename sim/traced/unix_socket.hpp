// Sockets between the processes of one host. No fault of the network reaches them. Source: unix(7).
#pragma once

#include <deque>

#include "sim/traced/socket_base.hpp"

namespace drydock::sim::traced {

// A name is the content of sun_path. An abstract one begins with a null byte.
class UnixSocket final : public SocketBase, public std::enable_shared_from_this<UnixSocket> {
 public:
  UnixSocket(Process& process, int type, int its_flags);
  ~UnixSocket() override;

  // Connects two new sockets.
  static void pair(UnixSocket& first, UnixSocket& second);

  int readiness() const override;
  bool is_peer(const OpenFile& other) const override;
  Word unread_bytes() const override;
  // These two also use Call::envelope.
  Task<SharedBytes> read(Call& call, Word offset, Word length) override;
  Task<Word> write(Call& call, Word& offset, SharedBytes bytes) override;

  // An empty name asks for a free abstract one.
  Task<void> bind(Call& call, std::string name);
  void listen(int backlog) override;
  Task<std::shared_ptr<UnixSocket>> accept(Call& call, int new_flags);
  Task<void> connect(Call& call, std::string name);
  void shutdown(int how) override;
  int take_error() override { return std::exchange(error_, 0); }

  const std::string& name() const { return name_; }
  // Ends the call with ENOTCONN unless it has been connected.
  const std::string& peer_name() const;
  int peer_process() const { return peer_process_; }

 private:
  struct Message {
    std::string bytes;
    Envelope envelope;
    Word charge = 0;  // What it takes of the sender's buffer.
  };

  bool is_listening() const override { return backlog_max_ > 0; }
  bool has_room_for(const UnixSocket& sender) const;
  std::shared_ptr<UnixSocket> find(Call& call, const std::string& name) const;
  std::shared_ptr<UnixSocket> receiver_of(Call& call) const;
  void deliver(Call& call, UnixSocket& receiver, std::string_view bytes) const;
  std::string take(Call& call, Word length);
  Task<void> await_room(Call& call, WakeList& room, Timeout timeout) const;
  Task<Word> write_datagram(Call& call, SharedBytes bytes);

  const ProcessTree* tree_;  // It is only compared.
  int process_;
  std::string name_;
  bool connected_ = false;
  std::weak_ptr<UnixSocket> peer_;
  std::string peer_name_;
  int peer_process_ = 0;
  bool input_ended_ = false;
  bool output_ended_ = false;
  int error_ = 0;

  std::deque<Message> queue_;
  Word queued_bytes_ = 0;
  Word charged_bytes_ = 0;
  std::deque<std::shared_ptr<UnixSocket>> backlog_;
  std::size_t backlog_max_ = 0;
  WakeList room_;  // For those who wait to connect or to send a datagram.
};

}  // namespace drydock::sim::traced
