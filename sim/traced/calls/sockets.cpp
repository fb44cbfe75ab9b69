// Creating, connecting and configuring sockets, and the host's network interfaces.
#include <fmt/format.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <sys/ioctl.h>

#include "sim/traced/calls/envelopes.hpp"
#include "sim/traced/calls/table.hpp"
#include "sim/traced/socket_file.hpp"
#include "sim/traced/unix_socket.hpp"

namespace drydock::sim::traced {
namespace {

constexpr int kSocketFlags = SOCK_NONBLOCK | SOCK_CLOEXEC;

// Returns null if the socket of the first argument is of another class.
template <class Kind = SocketBase>
std::shared_ptr<Kind> socket_of(const Call& call) {
  fail_if(dynamic_cast<SocketBase*>(call.file(0).get()) == nullptr, ENOTSOCK);
  return std::dynamic_pointer_cast<Kind>(call.file(0));
}

// Returns the address of the second and third arguments.
Endpoint given_endpoint(const Call& call) {
  fail_if(std::cmp_less(call.integer(2), sizeof(sockaddr_in)), EINVAL);
  const auto address = call.tracee.get<sockaddr_in>(call[1]);
  fail_if(address.sin_family != AF_INET, EAFNOSUPPORT);
  return {ntohl(address.sin_addr.s_addr), ntohs(address.sin_port)};
}

sockaddr socket_address(Endpoint endpoint) {
  return std::bit_cast<sockaddr>(
      sockaddr_in{AF_INET, htons(endpoint.port), {htonl(endpoint.address)}});
}

// Writes a result to the argument `index`. The next argument points to the length of its buffer.
template <class T>
Word report_sized(const Call& call, std::size_t index, const T& value) {
  return report_sized(call, call[index], call[index + 1],
                      {reinterpret_cast<const char*>(&value), sizeof value});
}

std::shared_ptr<UnixSocket> open_unix(const Call& call) {
  const int type = call.integer(1) & ~kSocketFlags;
  fail_if(type != SOCK_STREAM && type != SOCK_DGRAM && type != SOCK_SEQPACKET, ESOCKTNOSUPPORT);
  fail_if(call.integer(2) != 0 && call.integer(2) != AF_UNIX, EPROTONOSUPPORT);
  return std::make_shared<UnixSocket>(call.process, type,
                                      O_RDWR | (call.integer(1) & kSocketFlags));
}

Word sys_socket(Call& call) {
  const int domain = call.integer(0);
  const int type = call.integer(1) & ~kSocketFlags;
  const int protocol = call.integer(2);
  if (domain == AF_UNIX) return call.process.descriptors.add(open_unix(call), call.integer(1));
  fail_if(domain != AF_INET, EAFNOSUPPORT);
  fail_if(protocol != 0 && protocol != (type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP),
          EPROTONOSUPPORT);
  const int flags = O_RDWR | (call.integer(1) & kSocketFlags);
  return call.process.descriptors.add(std::make_shared<SocketFile>(call.process, type, flags),
                                      flags);
}

Word sys_socketpair(Call& call) {
  fail_if(call.integer(0) != AF_UNIX, call.integer(0) == AF_INET ? EOPNOTSUPP : EAFNOSUPPORT);
  const std::shared_ptr<UnixSocket> first = open_unix(call);
  const std::shared_ptr<UnixSocket> second = open_unix(call);
  UnixSocket::pair(*first, *second);
  return add_pair(call, {first, second}, call.integer(1), call[3]);
}

Task<Word> sys_bind(Call& call) {
  if (const std::shared_ptr<UnixSocket> local = socket_of<UnixSocket>(call)) {
    co_await local->bind(call, given_unix_name(call, call[1], call.integer(2)));
  } else {
    socket_of<SocketFile>(call)->bind(given_endpoint(call));
  }
  co_return 0;
}

Word sys_listen(Call& call) {
  socket_of(call)->listen(call.integer(1));
  if (const std::shared_ptr<SocketFile> socket = socket_of<SocketFile>(call))
    call.process.supervisor.listens(socket->local().port);
  return 0;
}

Task<Word> sys_accept4(Call& call) {
  const int flags = call.number == SYS_accept ? 0 : call.integer(3);
  fail_if((flags & ~kSocketFlags) != 0, EINVAL);
  if (const std::shared_ptr<UnixSocket> local = socket_of<UnixSocket>(call)) {
    const std::shared_ptr<UnixSocket> accepted = co_await local->accept(call, O_RDWR | flags);
    if (call[1] != 0) report_sized(call, call[1], call[2], unix_address(accepted->peer_name()));
    co_return call.process.descriptors.add(accepted, flags);
  }
  const std::shared_ptr<SocketFile> listener = socket_of<SocketFile>(call);
  const std::shared_ptr<SocketFile> accepted = co_await listener->accept(call, O_RDWR | flags);
  if (call[1] != 0) report_sized(call, 1, socket_address(accepted->peer(true)));
  co_return call.process.descriptors.add(accepted, flags);
}

Task<Word> sys_connect(Call& call) {
  if (const std::shared_ptr<UnixSocket> local = socket_of<UnixSocket>(call)) {
    co_await local->connect(call, given_unix_name(call, call[1], call.integer(2)));
    co_return 0;
  }
  const std::shared_ptr<SocketFile> socket = socket_of<SocketFile>(call);
  const Endpoint to = given_endpoint(call);
  call.process.supervisor.connects(to);
  co_return co_await socket->connect(call, to);
}

Word sys_shutdown(Call& call) {
  socket_of(call)->shutdown(call.integer(1));
  return 0;
}

Word sys_getsockname(Call& call) {
  const bool own = call.number == SYS_getsockname;
  if (const std::shared_ptr<UnixSocket> local = socket_of<UnixSocket>(call))
    return report_sized(call, call[1], call[2],
                        unix_address(own ? local->name() : local->peer_name()));
  const std::shared_ptr<SocketFile> socket = socket_of<SocketFile>(call);
  return report_sized(call, 1, socket_address(own ? socket->local() : socket->peer(false)));
}

bool is_timeout(SocketBase::Option name) {
  return name.first == SOL_SOCKET && (name.second == SO_RCVTIMEO || name.second == SO_SNDTIMEO);
}

template <class T>
T given_option(const Call& call) {
  fail_if(std::cmp_less(call.integer(4), sizeof(T)), EINVAL);
  return call.tracee.get<T>(call[3]);
}

Word sys_setsockopt(Call& call) {
  const std::shared_ptr<SocketBase> socket = socket_of(call);
  const SocketBase::Option name{call.integer(1), call.integer(2)};
  if (name == std::pair(SOL_SOCKET, SO_LINGER)) {
    const auto wanted = given_option<linger>(call);
    unsupported_if(wanted.l_onoff != 0 && wanted.l_linger != 0, "to make close wait (SO_LINGER)");
    socket->set_option(name, wanted.l_onoff != 0);
  } else {
    socket->set_option(
        name, is_timeout(name) ? ns_of(given_option<timeval>(call)) : given_option<int>(call));
  }
  return 0;
}

Word sys_getsockopt(Call& call) {
  const std::shared_ptr<SocketBase> socket = socket_of(call);
  const SocketBase::Option name{call.integer(1), call.integer(2)};
  if (name == std::pair(SOL_SOCKET, SO_ERROR)) return report_sized(call, 3, socket->take_error());
  const std::shared_ptr<UnixSocket> local = socket_of<UnixSocket>(call);
  if (local != nullptr && name == std::pair(SOL_SOCKET, SO_PEERCRED))
    return report_sized(call, 3, ucred{local->peer_process(), kUserId, kUserId});
  if (is_timeout(name)) return report_sized(call, 3, timeval_of(socket->option(name)));
  const auto value = static_cast<int>(socket->option(name));
  if (name == std::pair(SOL_SOCKET, SO_LINGER)) return report_sized(call, 3, linger{value, 0});
  return report_sized(call, 3, value);
}

struct Interface {
  std::string_view name;
  int index;
  std::uint32_t address;
  short flags;
  int mtu;
};

Word list_interfaces(const Call& call, std::span<const Interface> interfaces) {
  auto list = call.tracee.get<ifconf>(call[2]);
  const auto buffer = reinterpret_cast<Word>(list.ifc_buf);
  const int room = std::exchange(list.ifc_len, 0);
  for (const Interface& interface : interfaces) {
    ifreq entry{};
    if (buffer != 0 && std::cmp_greater(list.ifc_len + sizeof entry, room)) break;
    interface.name.copy(entry.ifr_name, IFNAMSIZ);
    entry.ifr_addr = socket_address({interface.address});
    if (buffer != 0) call.tracee.put(buffer + list.ifc_len, entry);
    list.ifc_len += sizeof entry;
  }
  call.tracee.put(call[2], list);
  return 0;
}

}  // namespace

// Source: netdevice(7).
Word interface_request(Call& call) {
  const std::array interfaces{
      Interface{"lo", 1, INADDR_LOOPBACK, IFF_UP | IFF_RUNNING | IFF_LOOPBACK, 65536},
      Interface{"eth0", 2, call.process.network.address(), IFF_UP | IFF_RUNNING, 1500}};
  if (call.integer(1) == SIOCGIFCONF) return list_interfaces(call, interfaces);
  auto entry = call.tracee.get<ifreq>(call[2]);
  const auto found =
      std::ranges::find(interfaces, call.tracee.text(call[2], IFNAMSIZ), &Interface::name);
  fail_if(found == interfaces.end(), ENODEV);
  switch (call.integer(1)) {
    case SIOCGIFFLAGS: entry.ifr_flags = found->flags; break;
    case SIOCGIFINDEX: entry.ifr_ifindex = found->index; break;
    case SIOCGIFMTU: entry.ifr_mtu = found->mtu; break;
    case SIOCGIFADDR: entry.ifr_addr = socket_address({found->address}); break;
    case SIOCGIFNETMASK: entry.ifr_netmask = socket_address({IN_CLASSA_NET}); break;
    case SIOCGIFHWADDR:
      // The Ethernet address is 02:00, followed by the IP address.
      entry.ifr_hwaddr = socket_address({found->address, 0x0200});
      entry.ifr_hwaddr.sa_family = ARPHRD_ETHER;
      if ((found->flags & IFF_LOOPBACK) != 0) entry.ifr_hwaddr = {ARPHRD_LOOPBACK};
      break;
    default: throw Unsupported{fmt::format("with the request {:#x}", call.integer(1))};
  }
  call.tracee.put(call[2], entry);
  return 0;
}

CallFamily socket_calls() {
  return {
      {SYS_socket, sys_socket},
      {SYS_socketpair, sys_socketpair},
      {SYS_bind, sys_bind},
      {SYS_listen, sys_listen},
      {SYS_accept, sys_accept4},
      {SYS_accept4, sys_accept4},
      {SYS_connect, sys_connect},
      {SYS_shutdown, sys_shutdown},
      {SYS_setsockopt, sys_setsockopt},
      {SYS_getsockopt, sys_getsockopt},
      {SYS_getsockname, sys_getsockname},
      {SYS_getpeername, sys_getsockname},
  };
}

}  // namespace drydock::sim::traced
