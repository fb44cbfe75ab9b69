// Unix sockets.
#include "contract.h"

#include <netinet/tcp.h>
#include <poll.h>
#include <stddef.h>
#include <sys/socket.h>
#include <sys/un.h>

static struct sockaddr_un address = {AF_UNIX, "socket"};
static struct sockaddr* const kAddress = (struct sockaddr*)&address;
static char bytes[1 << 20];
static int ends[2];

static int ready(int file) {
  struct pollfd polled = {file, POLLIN | POLLOUT | POLLRDHUP, 0};
  poll(&polled, 1, 0);
  return polled.revents;
}

static void close_ends(void) {
  close(ends[0]);
  close(ends[1]);
}

static void send_much(void) {
  const int file = socket(AF_UNIX, SOCK_STREAM, 0);
  if (connect(file, kAddress, sizeof address) != 0) _exit(1);
  _exit(write(file, bytes, sizeof bytes) != sizeof bytes);
}

static void names(void) {
  struct sockaddr_un seen;
  struct ucred peer;
  struct stat status;
  socklen_t length = sizeof seen;
  const int listener = socket(AF_UNIX, SOCK_STREAM, 0);
  const int other = socket(AF_UNIX, SOCK_STREAM, 0);
  SHOW(connect(other, kAddress, sizeof address));
  SHOW(listen(listener, 1));
  SHOW(bind(listener, kAddress, sizeof address));
  SHOW(bind(other, kAddress, sizeof address));
  SHOW(connect(other, kAddress, sizeof address));
  SHOW(read(other, bytes, 1));
  SHOW(write(other, bytes, 1));
  SHOW(stat("socket", &status) + status.st_mode + chmod("socket", 0700));
  SHOW(open("socket", O_RDONLY));
  SHOW(getsockname(listener, (struct sockaddr*)&seen, &length) + length);
  puts(seen.sun_path);
  SHOW(listen(listener, 1) + ready(listener));
  const pid_t child = start_child(send_much);
  const int accepted = accept(listener, (struct sockaddr*)&seen, &length);
  SHOW(length);
  length = sizeof peer;
  SHOW(getsockopt(accepted, SOL_SOCKET, SO_PEERCRED, &peer, &length) + (peer.pid == child));
  SHOW(setsockopt(accepted, SOL_SOCKET, SO_BROADCAST, &length, sizeof length));
  SHOW(setsockopt(accepted, SOL_TCP, TCP_NODELAY, &length, sizeof length));
  SHOW(recv(accepted, bytes, sizeof bytes, MSG_WAITALL));
  SHOW(end_of(child));
  SHOW(ready(accepted));
  SHOW(send(accepted, "a", 1, MSG_NOSIGNAL));
  close(accepted);
  close(listener);
  SHOW(connect(other, kAddress, sizeof address));
  SHOW(unlink("socket"));
  close(other);
}

static void streams(void) {
  socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends);
  SHOW(read(ends[0], bytes, 1));
  SHOW(write(ends[0], "ab", 2) + write(ends[0], "cd", 2));
  SHOW(recv(ends[1], bytes, 3, MSG_PEEK) + read(ends[1], bytes, 9));
  SHOW(shutdown(ends[0], SHUT_WR));
  SHOW(ready(ends[1]));
  SHOW(read(ends[1], bytes, 1));
  // The exact number depends on the kernel's version and settings, but bytes alone would allow far
  // more.
  int writes = 0;
  int size = 0;
  socklen_t length = sizeof size;
  while (write(ends[1], bytes, 1) > 0) ++writes;
  getsockopt(ends[1], SOL_SOCKET, SO_SNDBUF, &size, &length);
  SHOW(writes > size / 2000 && writes < size / 500);
  SHOW(getsockopt(ends[1], SOL_SOCKET, SO_PROTOCOL, &size, &length) + size);
  SHOW(ready(ends[1]));
  close(ends[0]);
  SHOW(read(ends[1], bytes, 1));
  SHOW(read(ends[1], bytes, 1));
  close(ends[1]);
}

static void packets(int type) {
  struct iovec part = {bytes, 2};
  struct msghdr header = {.msg_iov = &part, .msg_iovlen = 1};
  SHOW(socketpair(AF_UNIX, type, 0, ends));
  SHOW(write(ends[0], "abc", 3) + write(ends[0], "d", 1) + send(ends[0], "", 0, 0));
  SHOW(recvmsg(ends[1], &header, 0));
  SHOW(header.msg_flags == MSG_TRUNC);
  SHOW(read(ends[1], bytes, 9));
  SHOW(read(ends[1], bytes, 9));
  close(ends[0]);
  SHOW(recv(ends[1], bytes, 9, MSG_DONTWAIT));
  SHOW(send(ends[1], "a", 1, MSG_NOSIGNAL));
  close(ends[1]);
}

static void datagrams(void) {
  struct sockaddr_un seen = {AF_UNIX, ""};
  socklen_t length = sizeof seen;
  ends[0] = socket(AF_UNIX, SOCK_DGRAM, 0);
  ends[1] = socket(AF_UNIX, SOCK_DGRAM, 0);
  SHOW(bind(ends[0], kAddress, offsetof(struct sockaddr_un, sun_path)));
  SHOW(bind(ends[1], kAddress, sizeof address));
  SHOW(write(ends[0], "a", 1));
  SHOW(sendto(ends[0], "abc", 3, 0, kAddress, sizeof address));
  SHOW(recvfrom(ends[1], bytes, 9, 0, (struct sockaddr*)&seen, &length));
  SHOW(length + seen.sun_path[0]);
  SHOW(connect(ends[1], (struct sockaddr*)&seen, length));
  SHOW(write(ends[1], "de", 2) + read(ends[0], bytes, 9));
  close_ends();
}

union Control {
  struct cmsghdr header;
  char room[CMSG_SPACE(sizeof(int))];
};

static void send_descriptor(void) {
  const int file = create_file("passed", "abcde");
  union Control control = {{CMSG_LEN(sizeof file), SOL_SOCKET, SCM_RIGHTS}};
  memcpy(CMSG_DATA(&control.header), &file, sizeof file);
  struct iovec part = {"x", 1};
  const struct msghdr header = {NULL, 0, &part, 1, &control, sizeof control, 0};
  sendmsg(ends[0], &header, 0);
  sendmsg(ends[0], &header, 0);
}

static void passed_descriptors(void) {
  union Control control;
  int file = -1;
  struct iovec part = {bytes, 9};
  struct msghdr header = {NULL, 0, &part, 1, &control, sizeof control, 0};
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
  end_of(start_child(send_descriptor));
  SHOW(recvmsg(ends[1], &header, MSG_CMSG_CLOEXEC));
  SHOW(header.msg_controllen + control.header.cmsg_len + header.msg_flags);
  memcpy(&file, CMSG_DATA(&control.header), sizeof file);
  SHOW(lseek(file, 0, SEEK_CUR) + fcntl(file, F_GETFD));
  header.msg_controllen = 0;
  SHOW(recvmsg(ends[1], &header, 0) + (header.msg_flags == MSG_CTRUNC));
  close(file);
  close_ends();
}

void unix_contracts(void) {
  names();
  streams();
  packets(SOCK_SEQPACKET);
  packets(SOCK_DGRAM);
  datagrams();
  passed_descriptors();
}
