#include "faults/real_disk/disk_server.hpp"

#define FUSE_USE_VERSION 35  // NOLINT: libfuse needs a macro.
#include <fcntl.h>
#include <fmt/format.h>
#include <fuse3/fuse_lowlevel.h>
#include <poll.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <csignal>
#include <latch>
#include <list>
#include <map>

#include "faults/on_linux/child_process.hpp"
#include "faults/real_disk/disk_image.hpp"

namespace drydock::faults {
namespace {

using DiskClock = std::chrono::steady_clock;

// An order on the socket. Its ranges follow it.
struct OrderHead {
  DiskOrder order;
  std::size_t ranges = 0;
};

struct DiskRequest {
  fuse_req_t handle = nullptr;
  DiskPart kind = DiskPart::flushes;  // Reads, writes or flushes.
  std::int64_t offset = 0;
  std::int64_t size = 0;
  SharedBytes bytes = {};
  DiskClock::time_point due = {};

  bool touches(std::span<const ByteRange> ranges) const {
    return std::ranges::any_of(ranges, [this](ByteRange range) {
      return offset < range.to && offset + size > range.from;
    });
  }
};

// The state of the server's process.
class ServedDisk {
 public:
  ServedDisk(int image, const sim::DiskProfile& profile, const sim::BlockThrottle& throttle,
             std::uint64_t seed)
      : file_(image),
        bytes_(::lseek(image, 0, SEEK_END)),
        profile_(profile),
        throttle_(throttle),
        image_(image,
               {bytes_, profile.atomic_write_bytes, profile.volatile_cache, profile.cache_bytes}),
        journal_(journal_ranges(image)),
        random_(seed, "disk") {}

  static ServedDisk& of(fuse_req_t handle) {
    return *static_cast<ServedDisk*>(fuse_req_userdata(handle));
  }
  std::int64_t bytes() const { return bytes_; }

  void take(DiskRequest request) {
    if (state_ == DiskOrder::Step::serve) request.due = completion_of(request);
    requests_.push_back(std::move(request));
  }

  void obey(const DiskOrder& order, std::vector<ByteRange> ranges) {
    using enum DiskOrder::Step;
    if (order.step == begin_fault) {
      faults_[order.id] = {order, std::move(ranges)};
    } else if (order.step == end_fault) {
      faults_.erase(order.id);
    } else {
      if (state_ == serve && order.step == lose_host) image_.flush();
      if (state_ == serve && (order.step == lose_host || order.step == lose_power)) crash();
      state_ = order.step;
    }
  }

  // Answers the requests that are due, and returns when the next one is.
  DiskClock::time_point answer() {
    const DiskClock::time_point now = DiskClock::now();
    DiskClock::time_point next = now + std::chrono::minutes(1);
    requests_.remove_if([&](const DiskRequest& request) {
      if (state_ == DiskOrder::Step::fail) {
        fuse_reply_err(request.handle, EIO);
        return true;
      }
      if (state_ != DiskOrder::Step::serve || fault_on(request, FaultKind::disk_hang)) return false;
      if (request.due > now) {
        next = std::min(next, request.due);
        return false;
      }
      complete(request);
      return true;
    });
    return next;
  }

 private:
  struct ActiveFault {
    DiskOrder order;
    std::vector<ByteRange> ranges;
  };

  bool concerns(const ActiveFault& fault, const DiskRequest& request) const {
    using enum DiskPart;
    if (!fault.ranges.empty() && !request.touches(fault.ranges)) return false;
    const DiskPart part = fault.order.part;
    if (part != journal && part != data_writes) return part == all || part == request.kind;
    return request.kind == writes && request.touches(journal_) == (part == journal);
  }

  DiskOrder* fault_on(const DiskRequest& request, FaultKind kind) {
    for (auto& [id, fault] : faults_) {
      if (fault.order.kind == kind && concerns(fault, request)) return &fault.order;
    }
    return nullptr;
  }

  // Transfers follow one another, and latencies overlap.
  DiskClock::time_point completion_of(const DiskRequest& request) {
    double factor = 1;
    for (const auto& [id, fault] : faults_) {
      if (fault.order.kind == FaultKind::disk_slow && concerns(fault, request))
        factor *= static_cast<double>(fault.order.factor);
    }
    const auto slowed = [factor](std::int64_t ns) {
      constexpr double kLongestNs = 1e15;
      return std::chrono::nanoseconds(
          static_cast<std::int64_t>(std::min(static_cast<double>(ns) * factor, kLongestNs)));
    };
    const auto after = [&](const sim::QuantileTable& latency) {
      return DiskClock::now() + slowed(latency.at(sim::QuantileTable::kMillion / 2).count_ns());
    };
    if (request.kind == DiskPart::flushes) return after(profile_.flush);
    const auto ns_for = [](std::int64_t amount, std::int64_t per_second) {
      return per_second == 0 ? 0 : amount * Duration::s(1).count_ns() / per_second;
    };
    const bool read = request.kind == DiskPart::reads;
    DiskClock::time_point& busy = busy_until_[read && !profile_.shared_quota ? 0 : 1];
    const auto transfer =
        slowed(ns_for(request.size, read ? profile_.read_bytes_per_s : profile_.write_bytes_per_s));
    const std::chrono::nanoseconds slot(ns_for(1, read ? profile_.read_iops : profile_.write_iops));
    busy = std::max(busy, DiskClock::now()) + std::max(transfer, slot);
    const DiskClock::time_point done = std::max(busy, after(read ? profile_.read : profile_.write));

    const sim::BucketOptions& limit = read ? throttle_.reads : throttle_.writes;
    DiskClock::time_point& allowed = throttled_until_[read ? 0 : 1];
    allowed = std::max(allowed, DiskClock::now()) +
              std::chrono::nanoseconds(std::max(ns_for(request.size, limit.bytes_per_s),
                                                ns_for(1, limit.commands_per_s)));
    const bool passes = !read && throttle_.journal_as_debt && request.touches(journal_);
    return passes ? done : std::max(done, allowed);
  }

  void complete(const DiskRequest& request) {
    const auto size = static_cast<std::size_t>(request.size);
    if (DiskOrder* const failure = fault_on(request, FaultKind::disk_error)) {
      fuse_reply_err(request.handle, failure->error);
      if (--failure->times == 0) faults_.erase(faults_.find(failure->id));
    } else if (request.kind == DiskPart::reads) {
      const SharedBytes bytes = image_.read(request.offset, size);
      fuse_reply_buf(request.handle, reinterpret_cast<const char*>(bytes.data()), bytes.size());
    } else if (request.kind == DiskPart::writes) {
      image_.write({request.offset, request.bytes});
      fuse_reply_write(request.handle, size);
    } else {
      if (profile_.volatile_cache && !fault_on(request, FaultKind::disk_flush_lie)) {
        checked_call(::fdatasync(file_), "syncing the disk image");
        image_.flush();
      }
      fuse_reply_err(request.handle, 0);
    }
  }

  void crash() {
    std::vector<ImageWrite> unfinished;
    for (const DiskRequest& request : requests_) {
      if (request.kind == DiskPart::writes) unfinished.push_back({request.offset, request.bytes});
    }
    image_.lose_power(unfinished, random_);
    busy_until_ = {};
    throttled_until_ = {};
  }

  int file_;
  std::int64_t bytes_;
  const sim::DiskProfile& profile_;
  sim::BlockThrottle throttle_;
  DiskImage image_;
  std::vector<ByteRange> journal_;
  RandomStream random_;
  DiskOrder::Step state_ = DiskOrder::Step::serve;
  std::map<std::size_t, ActiveFault> faults_;
  std::list<DiskRequest> requests_;
  std::array<DiskClock::time_point, 2> busy_until_ = {};  // For reads and for writes.
  std::array<DiskClock::time_point, 2> throttled_until_ = {};
};

fuse_lowlevel_ops disk_operations() {
  fuse_lowlevel_ops operations = {};
  // With the default of 12, a few hung requests would block all others.
  operations.init = [](void*, fuse_conn_info* connection) { connection->max_background = 4096; };
  operations.getattr = [](fuse_req_t handle, fuse_ino_t inode, fuse_file_info*) {
    struct stat status = {};
    status.st_ino = inode;
    status.st_mode = S_IFREG | S_IRUSR | S_IWUSR;
    status.st_nlink = 1;
    status.st_size = ServedDisk::of(handle).bytes();
    fuse_reply_attr(handle, &status, 1e9);
  };
  operations.open = [](fuse_req_t handle, fuse_ino_t, fuse_file_info* file) {
    file->direct_io = 1;
    fuse_reply_open(handle, file);
  };
  operations.read = [](fuse_req_t handle, fuse_ino_t, std::size_t size, off_t at, fuse_file_info*) {
    ServedDisk::of(handle).take({handle, DiskPart::reads, at, static_cast<std::int64_t>(size)});
  };
  operations.write = [](fuse_req_t handle, fuse_ino_t, const char* data, std::size_t size, off_t at,
                        fuse_file_info*) {
    ServedDisk::of(handle).take({handle, DiskPart::writes, at, static_cast<std::int64_t>(size),
                                 SharedBytes::copy_of(std::string_view(data, size))});
  };
  operations.fsync = [](fuse_req_t handle, fuse_ino_t, int, fuse_file_info*) {
    ServedDisk::of(handle).take({handle});
  };
  return operations;
}

// Returns false if the other end is closed.
bool take_order(int orders, ServedDisk& disk) {
  OrderHead head;
  if (::recv(orders, &head, sizeof head, MSG_WAITALL) != sizeof head) return false;
  std::vector<ByteRange> ranges(head.ranges);
  if (!ranges.empty()) ::recv(orders, ranges.data(), std::span(ranges).size_bytes(), MSG_WAITALL);
  disk.obey(head.order, std::move(ranges));
  return ::send(orders, "", 1, MSG_NOSIGNAL) == 1;
}

void serve_disk(ServedDisk& disk, int fuse, int orders) {
  fuse_args arguments = {};
  fuse_opt_add_arg(&arguments, "drydock");
  const fuse_lowlevel_ops operations = disk_operations();
  fuse_session* const session = fuse_session_new(&arguments, &operations, sizeof operations, &disk);
  if (fuse_session_mount(session, fmt::format("/dev/fd/{}", fuse).c_str()) != 0) return;
  for (fuse_buf buffer = {};;) {
    const DiskClock::time_point next = disk.answer();
    const std::int64_t ns = std::max<std::int64_t>((next - DiskClock::now()).count(), 0);
    const timespec wait{ns / 1'000'000'000, ns % 1'000'000'000};
    std::array<pollfd, 2> inputs = {{{orders, POLLIN, 0}, {fuse, POLLIN, 0}}};
    ::ppoll(inputs.data(), inputs.size(), &wait, nullptr);
    if (inputs[0].revents != 0 && !take_order(orders, disk)) return;
    if (inputs[1].revents != 0 && fuse_session_receive_buf(session, &buffer) > 0)
      fuse_session_process_buf(session, &buffer);
    if (fuse_session_exited(session) != 0) return;
  }
}

void close_all_but(std::array<int, 4> kept) {
  std::ranges::sort(kept);
  unsigned first = STDERR_FILENO + 1;
  for (const int descriptor : kept) {
    ::close_range(first, static_cast<unsigned>(descriptor) - 1, 0);
    first = static_cast<unsigned>(descriptor) + 1;
  }
  ::close_range(first, ~0U, 0);
}

// Returns a mount that is attached nowhere, and whose root is a regular file.
on_linux::OwnedDescriptor mount_fuse(int fuse) {
  const on_linux::OwnedDescriptor context(checked_call(::fsopen("fuse", FSOPEN_CLOEXEC), "fsopen"));
  const std::map<std::string, std::string> options = {{"fd", fmt::to_string(fuse)},
                                                      {"rootmode", fmt::format("{:o}", S_IFREG)},
                                                      {"user_id", fmt::to_string(::geteuid())},
                                                      {"group_id", fmt::to_string(::getegid())}};
  for (const auto& [key, value] : options)
    ::fsconfig(context.get(), FSCONFIG_SET_STRING, key.c_str(), value.c_str(), 0);
  // The loop driver's threads need this, because they may have other credentials.
  ::fsconfig(context.get(), FSCONFIG_SET_FLAG, "allow_other", nullptr, 0);
  checked_call(::fsconfig(context.get(), FSCONFIG_CMD_CREATE, nullptr, nullptr, 0), "fsconfig");
  return on_linux::OwnedDescriptor(
      checked_call(::fsmount(context.get(), FSMOUNT_CLOEXEC, 0), "fsmount"));
}

}  // namespace

DiskServer::DiskServer(int image, const sim::DiskProfile& profile,
                       const sim::BlockThrottle& throttle, std::uint64_t seed, int lifeline) {
  const on_linux::OwnedDescriptor fuse(
      checked_call(::open("/dev/fuse", O_RDWR | O_CLOEXEC | O_NONBLOCK), "/dev/fuse"));
  mount_ = mount_fuse(fuse.get());
  std::array<int, 2> ends = {};
  checked_call(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()), "socketpair");
  orders_ = on_linux::OwnedDescriptor(ends[0]);
  const on_linux::OwnedDescriptor servers_end(ends[1]);
  std::latch forked(1);
  parent_ = std::jthread([&] {
    const pid_t child = ::fork();
    if (child != 0) {
      forked.count_down();
      if (child > 0) wait_for_child(child);
      return;
    }
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    ::prctl(PR_SET_IO_FLUSHER, 1, 0, 0, 0);  // Its allocations must not wait for this disk.
    ::prctl(PR_SET_NAME, "drydock-disk");
    ::setpgid(0, 0);
    close_all_but({image, fuse.get(), servers_end.get(), lifeline});
    try {
      ServedDisk disk(image, profile, throttle, seed);
      serve_disk(disk, fuse.get(), servers_end.get());
    } catch (const std::exception& error) {
      fmt::print(stderr, "drydock: {}\n", error.what());
    }
    ::_exit(0);
  });
  forked.wait();
}

DiskServer::~DiskServer() { ::shutdown(orders_.get(), SHUT_RDWR); }

on_linux::OwnedDescriptor DiskServer::open() const {
  const std::string path = fmt::format("/proc/self/fd/{}", mount_.get());
  return on_linux::OwnedDescriptor(
      checked_call(::open(path.c_str(), O_RDWR | O_CLOEXEC | O_DIRECT), "opening a FUSE file"));
}

void DiskServer::order(const DiskOrder& order, std::span<const ByteRange> ranges) {
  const std::scoped_lock lock(ordering_);
  const OrderHead head{order, ranges.size()};
  ::send(orders_.get(), &head, sizeof head, MSG_NOSIGNAL);
  if (!ranges.empty()) ::send(orders_.get(), ranges.data(), ranges.size_bytes(), MSG_NOSIGNAL);
  char done = 0;
  while (::read(orders_.get(), &done, 1) < 0 && errno == EINTR) {
  }
}

bool DiskServer::ended() const {
  pollfd socket{orders_.get(), POLLRDHUP, 0};
  return ::poll(&socket, 1, 0) > 0;
}

}  // namespace drydock::faults
