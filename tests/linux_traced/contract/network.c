// clang-format off
#include "contract.h"
// clang-format on

#include <arpa/inet.h>
#include <net/if.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/timerfd.h>

static char text[1 << 16];
static struct sockaddr_in address;
static struct sockaddr* const kName = (struct sockaddr*)&address;
static int listener, client, server;

// Waits for one of the events, and returns all that hold then.
static int await(int file, short events) {
  struct pollfd polled = {file, events, 0};
  poll(&polled, 1, events == 0 ? 0 : -1);
  polled.events = POLLIN | POLLOUT | POLLRDHUP;
  poll(&polled, 1, 0);
  return polled.revents;
}

static int option(int file, int level, int name) {
  int value = 0;
  socklen_t size = sizeof value;
  return getsockopt(file, level, name, &value, &size) < 0 ? -1 : value;
}

static int set_option(int file, int level, int name, int value) {
  return setsockopt(file, level, name, &value, sizeof value);
}

static int unread(int file) {
  int count = 0;
  return ioctl(file, FIONREAD, &count) < 0 ? -1 : count;
}

static void connect_pair(void) {
  client = socket(AF_INET, SOCK_STREAM, 0);
  if (connect(client, kName, sizeof address) != 0) abort();
  await(listener, POLLIN);
  server = accept(listener, NULL, NULL);
}

static void connecting(void) {
  socklen_t size = sizeof address;
  listener = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  client = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  address = (struct sockaddr_in){AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {0}};
  SHOW(await(client, 0));
  SHOW(read(client, text, 1));
  SHOW(send(client, "a", 1, MSG_NOSIGNAL));
  SHOW(shutdown(client, SHUT_WR));
  SHOW(getpeername(client, kName, &size));
  SHOW(bind(listener, kName, size));
  SHOW(bind(listener, kName, size));
  SHOW(getsockname(listener, kName, &size) == 0 && address.sin_port != 0);
  SHOW(accept(listener, NULL, NULL));
  SHOW(connect(socket(AF_INET, SOCK_STREAM, 0), kName, size));
  SHOW(connect(client, kName, size));
  SHOW(await(client, POLLOUT));
  SHOW(option(client, SOL_SOCKET, SO_ERROR));
  SHOW(option(client, SOL_SOCKET, SO_ERROR));
  SHOW(listen(listener, 8));
  SHOW(accept(listener, NULL, NULL));
  client = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SHOW(bind(client, kName, size));
  SHOW(connect(client, kName, size));
  SHOW(await(client, POLLOUT));
  SHOW(connect(client, kName, size));
  SHOW(connect(client, kName, size));
  SHOW(await(listener, POLLIN));
  struct sockaddr own;
  struct sockaddr seen;
  getsockname(client, &own, &size);
  SHOW(fcntl(accept4(listener, &seen, &size, SOCK_NONBLOCK), F_GETFL));
  SHOW(memcmp(&own, &seen, size));
}

static void* write_late(void* bytes) {
  usleep(1000);
  return (void*)write(client, bytes, strlen(bytes));
}

static void transfers(void) {
  connect_pair();
  struct iovec parts[] = {{"ab", 2}, {"cde", 3}};
  struct msghdr message = {.msg_iov = parts, .msg_iovlen = 2};
  SHOW(recv(server, text, 1, MSG_DONTWAIT));
  SHOW(sendmsg(client, &message, 0));
  SHOW(recv(server, text, 3, MSG_PEEK));
  SHOW(unread(server));
  const pthread_t writer = start_thread(write_late, "fg");
  SHOW(recv(server, text, 7, MSG_WAITALL));
  SHOW(memcmp(text, "abcdefg", 7));
  SHOW(join_thread(writer));
  const struct timeval patience = {0, 20000};
  SHOW(setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience));
  SHOW(read(client, text, 1));
  SHOW(lseek(client, 0, SEEK_SET));
  SHOW(shutdown(client, SHUT_WR));
  SHOW(await(server, POLLIN));
  SHOW(read(server, text, 1));
  SHOW(send(client, "a", 1, MSG_NOSIGNAL));
  SHOW(write(server, "a", 1));
  SHOW(close(server));
  SHOW(await(client, POLLHUP));
  SHOW(read(client, text, 2));
}

static void resets(void) {
  connect_pair();
  SHOW(write(client, "a", 1));
  SHOW(await(server, POLLIN));
  SHOW(close(server));
  SHOW(await(client, POLLERR));
  SHOW(read(client, text, 1));
  SHOW(read(client, text, 1));
  SHOW(send(client, "a", 1, MSG_NOSIGNAL));

  connect_pair();
  SHOW(close(server));
  SHOW(read(client, text, 1));
  SHOW(write(client, "a", 1));
  SHOW(await(client, POLLERR));
  SHOW(send(client, "a", 1, MSG_NOSIGNAL));

  connect_pair();
  const struct linger abruptly = {1, 0};
  SHOW(setsockopt(server, SOL_SOCKET, SO_LINGER, &abruptly, sizeof abruptly));
  SHOW(close(server));
  SHOW(await(client, POLLERR));
  SHOW(send(client, "a", 1, MSG_NOSIGNAL));
}

static int watch(int epoll, int operation, int file, unsigned events) {
  struct epoll_event event = {events, {.fd = file}};
  return epoll_ctl(epoll, operation, file, &event);
}

static int next_events(int epoll, int patience_ms) {
  struct epoll_event event = {0};
  return epoll_wait(epoll, &event, 1, patience_ms) < 0 ? -1 : (int)event.events;
}

static void back_pressure(void) {
  connect_pair();
  const int epoll = epoll_create1(0);
  SHOW(set_option(client, SOL_SOCKET, SO_SNDBUF, 65536));
  SHOW(set_option(server, SOL_SOCKET, SO_RCVBUF, 65536));
  SHOW(option(client, SOL_SOCKET, SO_SNDBUF));
  SHOW(set_option(client, SOL_TCP, TCP_NODELAY, 1));
  SHOW(option(client, SOL_TCP, TCP_NODELAY));
  SHOW(set_option(client, SOL_TCP, TCP_KEEPIDLE, 0));
  SHOW(watch(epoll, EPOLL_CTL_ADD, client, EPOLLOUT | EPOLLET));
  long queued = 0;
  while (next_events(epoll, 50) != 0) {
    for (long count; (count = send(client, text, sizeof text, MSG_DONTWAIT)) > 0;) queued += count;
  }
  SHOW(queued > 65536 && queued < 1000000);
  while (queued > 0) queued -= read(server, text, sizeof text);
  SHOW(queued);
  SHOW(next_events(epoll, -1));
}

static void epoll_modes(void) {
  connect_pair();
  const int epoll = epoll_create(1);
  SHOW(watch(epoll, EPOLL_CTL_MOD, server, EPOLLIN));
  SHOW(watch(epoll, EPOLL_CTL_ADD, server, EPOLLIN));
  SHOW(watch(epoll, EPOLL_CTL_ADD, server, EPOLLIN));
  SHOW(watch(epoll, EPOLL_CTL_ADD, create_file("polled", ""), EPOLLIN));
  SHOW(next_events(epoll, 1));
  SHOW(write(client, "ab", 2));
  SHOW(next_events(epoll, -1));
  SHOW(next_events(epoll, 0));
  SHOW(watch(epoll, EPOLL_CTL_MOD, server, EPOLLIN | EPOLLET));
  SHOW(next_events(epoll, 0));
  SHOW(read(server, text, 1));
  SHOW(next_events(epoll, 0));
  SHOW(write(client, "c", 1));
  SHOW(next_events(epoll, -1));
  SHOW(watch(epoll, EPOLL_CTL_MOD, server, EPOLLIN | EPOLLONESHOT));
  SHOW(next_events(epoll, 0));
  SHOW(write(client, "d", 1));
  SHOW(next_events(epoll, 5));
  SHOW(watch(epoll, EPOLL_CTL_MOD, server, EPOLLIN));
  SHOW(watch(epoll, EPOLL_CTL_ADD, client, EPOLLOUT));
  const int first = next_events(epoll, 0);
  SHOW(first | next_events(epoll, 0));
  SHOW(watch(epoll, EPOLL_CTL_DEL, client, 0));
  const int copy = dup(server);
  SHOW(close(server));
  SHOW(next_events(epoll, 0));
  SHOW(close(copy));
  SHOW(next_events(epoll, 0));
}

static void counters(void) {
  eventfd_t count = 0;
  const int event = eventfd(2, EFD_NONBLOCK);
  SHOW(eventfd_write(event, 3));
  SHOW(read(event, text, 4));
  SHOW(eventfd_read(event, &count) == 0 ? count : 0);
  SHOW(eventfd_read(event, &count));
  SHOW(eventfd_read(eventfd(2, EFD_SEMAPHORE), &count) == 0 ? count : 0);
  const int timer = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK);
  struct itimerspec setting = {{0, 0}, {0, 1000000}};
  SHOW(eventfd_read(timer, &count));
  SHOW(timerfd_settime(timer, 0, &setting, NULL));
  fd_set readable = {0};
  FD_SET(event, &readable);
  FD_SET(timer, &readable);
  SHOW(select(timer + 1, &readable, NULL, NULL, NULL));
  SHOW(FD_ISSET(timer, &readable) && !FD_ISSET(event, &readable));
  SHOW(eventfd_read(timer, &count) == 0 ? count : 0);
  SHOW(timerfd_gettime(timer, &setting) == 0 ? setting.it_value.tv_nsec : 1);
}

static void names_and_interfaces(void) {
  const struct addrinfo wanted = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM};
  struct addrinfo* found = NULL;
  SHOW(getaddrinfo("localhost", NULL, &wanted, &found));
  SHOW(ntohl(((struct sockaddr_in*)found->ai_addr)->sin_addr.s_addr));
  struct ifreq first = {0};
  struct ifconf list = {sizeof first, {.ifcu_req = &first}};
  SHOW(ioctl(listener, SIOCGIFCONF, &list) == 0 ? strcmp(first.ifr_name, "lo") : 1);
  SHOW(ioctl(listener, SIOCGIFFLAGS, &first) == 0 ? first.ifr_flags : 0);
  SHOW(if_nametoindex("lo"));
  SHOW(if_nametoindex("missing"));
}

void network_contracts(void) {
  connecting();
  transfers();
  resets();
  back_pressure();
  epoll_modes();
  counters();
  names_and_interfaces();
}
