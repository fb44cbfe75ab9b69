#include "sim/traced/socket_base.hpp"

#include <netinet/in.h>

namespace drydock::sim::traced {
namespace {

constexpr Word kBufferBytesMin = 2304;  // Linux's SOCK_MIN_RCVBUF.

}  // namespace

SocketBase::SocketBase(HostTables& host, int domain, int type, int its_flags)
    : PolledFile(its_flags), domain_(domain), type_(type), inode_(++host.last_inode) {
  for (const int name :
       {SO_SNDTIMEO, SO_RCVTIMEO, SO_LINGER, SO_KEEPALIVE, SO_REUSEADDR, SO_BROADCAST})
    options_[{SOL_SOCKET, name}] = 0;
  for (const int name : {SO_SNDBUF, SO_RCVBUF}) options_[{SOL_SOCKET, name}] = kBufferBytesMax;
}

Word SocketBase::option(Option name) const {
  if (name == Option(SOL_SOCKET, SO_DOMAIN)) return domain_;
  if (name == Option(SOL_SOCKET, SO_TYPE)) return type_;
  if (name == Option(SOL_SOCKET, SO_PROTOCOL))
    return domain_ == AF_UNIX ? 0 : type_ == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP;
  if (name == Option(SOL_SOCKET, SO_ACCEPTCONN)) return is_listening() ? 1 : 0;
  fail_if(domain_ == AF_UNIX && name.first != SOL_SOCKET, EOPNOTSUPP);
  fail_if(!options_.contains(name), ENOPROTOOPT);
  return options_.at(name);
}

// A buffer's option is twice the payload that it holds.
void SocketBase::set_option(Option name, Word value) {
  fail_if(domain_ == AF_UNIX && name.first != SOL_SOCKET, EOPNOTSUPP);
  fail_if(!options_.contains(name), ENOPROTOOPT);
  if (name == Option(SOL_SOCKET, SO_SNDBUF) || name == Option(SOL_SOCKET, SO_RCVBUF))
    value = 2 * std::clamp(value, kBufferBytesMin, kBufferBytesMax);
  options_[name] = value;
}

Timeout SocketBase::timeout_of(const Call& call, int name) const {
  const Word ns = option({SOL_SOCKET, name});
  return ns == 0 ? Timeout() : call.process.clock.after(ns);
}

}  // namespace drydock::sim::traced
