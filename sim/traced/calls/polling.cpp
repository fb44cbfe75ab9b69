// Waiting for several descriptors. Sources: poll(2), select(2), epoll(7).
#include <sys/epoll.h>

#include <deque>

#include "sim/traced/calls/table.hpp"

namespace drydock::sim::traced {
namespace {

constexpr Word kForever = -1;

// One look at the files of a call. Until it is destroyed, their changes wake the thread.
class Scan {
 public:
  explicit Scan(const Call& call) : process_(call.process), thread_(call.thread) {}

  void follow(OpenFile& file) {
    file.polled_by(process_);
    if (WakeList* const changes = file.readiness_changes())
      entries_.emplace_back(*changes, thread_.wake);
  }
  std::uint32_t events_of(OpenFile& file, std::uint32_t wanted) {
    follow(file);
    const int ready = file.readiness();
    const int synonyms =
        ((ready & POLLIN) != 0 ? POLLRDNORM : 0) | ((ready & POLLOUT) != 0 ? POLLWRNORM : 0);
    return (ready | synonyms) & (wanted | POLLERR | POLLHUP);
  }

 private:
  Process& process_;
  Thread& thread_;
  std::deque<WakeList::Entry> entries_;
};

// Repeats `count_ready` until its result is positive, or the time is over.
Task<Word> await_readiness(Call& call, Word patience_ns, std::function<Word(Scan&)> count_ready) {
  const Timeout timeout = patience_ns < 0 ? Timeout() : call.process.clock.after(patience_ns);
  for (bool last_round = patience_ns == 0;;) {
    Scan scan(call);
    const Word ready = count_ready(scan);
    if (ready > 0 || last_round) co_return ready;
    const Word woken = co_await call.process.wait(call.thread, timeout);
    if (woken == -EINTR) co_return woken;
    last_round = woken == -ETIMEDOUT;
  }
}

// Runs `waiting` with the signal mask at this address. If a signal that only this mask lets through
// ends the wait, the thread's loop has the real kernel run its handler.
Task<Word> while_masked(Call& call, Word address, Task<Word> waiting) {
  Thread& thread = call.thread;
  const auto mask = call.tracee.get<SignalSet>(address);
  const SignalSet before = call.tracee.blocked_signals(thread.real);
  call.tracee.set_blocked_signals(thread.real, mask);
  if (const SignalSet pending = call.tracee.pending_signals(thread.real) & ~mask; pending != 0)
    thread.interrupted_by = std::countr_zero(pending) + 1;
  Word result = 0;
  try {
    const Word count = co_await std::move(waiting);
    result = count;
  } catch (const CallError& error) {
    result = -error.number;
  }
  call.tracee.set_blocked_signals(thread.real, before);
  if (result == -EINTR) thread.handler_mask = mask;
  co_return result;
}

Task<Word> with_signal_mask(Call& call, Word address, Task<Word> waiting) {
  if (address == 0) return waiting;
  return while_masked(call, address, std::move(waiting));
}

template <class Time>
Word patience_at(const Call& call, Word address) {
  return address == 0 ? kForever : ns_of(call.tracee.get<Time>(address));
}

Task<Word> poll_for(Call& call, Word patience_ns) {
  fail_if(static_cast<rlim_t>(call[1]) > call.process.limits[RLIMIT_NOFILE].rlim_cur, EINVAL);
  std::vector<pollfd> polled(call[1]);
  call.tracee.read(call[0], std::as_writable_bytes(std::span(polled)));
  return await_readiness(call, patience_ns, [&call, polled](Scan& scan) mutable {
    for (pollfd& each : polled) {
      each.revents = each.fd < 0 ? 0 : POLLNVAL;
      if (const DescriptorTable::Entry* const found = call.process.descriptors.find(each.fd))
        each.revents = static_cast<short>(scan.events_of(*found->file, each.events));
    }
    call.tracee.write(call[0], std::as_bytes(std::span(polled)));
    return std::ranges::count_if(polled, &pollfd::revents);
  });
}

Task<Word> sys_poll(Call& call) { return poll_for(call, Duration::ms(call.integer(2)).count_ns()); }

Task<Word> sys_ppoll(Call& call) {
  return with_signal_mask(call, call[3], poll_for(call, patience_at<timespec>(call, call[2])));
}

using DescriptorSets = std::array<std::vector<std::byte>, 3>;

// Removes the descriptors that are not ready, and returns the number of the others.
Word keep_ready(const Call& call, Scan& scan, DescriptorSets& sets) {
  constexpr std::array<unsigned, 3> kEvents{POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};
  Word count = 0;
  for (std::size_t set = 0; set < sets.size(); ++set) {
    for (int number = 0; number < 8 * std::ssize(sets[set]); ++number) {
      const std::byte bit = std::byte{1} << (number % 8);
      const bool ready = number < call.integer(0) && (sets[set][number / 8] & bit) == bit &&
                         (scan.events_of(*call.process.descriptors.at(number).file, kEvents[set]) &
                          kEvents[set]) != 0;
      if (!ready) sets[set][number / 8] &= ~bit;
      count += ready ? 1 : 0;
    }
  }
  return count;
}

template <class Time, Time (*time_of)(Word)>
Task<Word> sys_select(Call& call) {
  fail_if(static_cast<rlim_t>(call.integer(0)) > call.process.limits[RLIMIT_NOFILE].rlim_cur,
          EINVAL);
  DescriptorSets given;
  for (std::size_t set = 0; set < given.size(); ++set) {
    given[set].resize(call[1 + set] == 0 ? 0 : (call.integer(0) + 7) / 8);
    call.tracee.read(call[1 + set], given[set]);
  }
  DescriptorSets ready;
  const std::function<Word(Scan&)> look = [&](Scan& scan) {
    return keep_ready(call, scan, ready = given);
  };
  const Word patience_ns = patience_at<Time>(call, call[4]);
  const Word end_ns = call.process.clock.now() + patience_ns;
  const Word count = co_await await_readiness(call, patience_ns, look);
  call.tracee.put_unless_null(call[4],
                              time_of(std::max<Word>(end_ns - call.process.clock.now(), 0)));
  for (std::size_t set = 0; set < ready.size() && count >= 0; ++set)
    call.tracee.write(call[1 + set], ready[set]);
  co_return count;
}

// The last argument points to the address and the size of the mask.
Task<Word> sys_pselect6(Call& call) {
  const Word mask_at = call[5] == 0 ? 0 : call.tracee.get<Word>(call[5]);
  return with_signal_mask(call, mask_at, sys_select<timespec, timespec_of>(call));
}

class EpollFile final : public PolledFile {
 public:
  using PolledFile::PolledFile;

  int readiness() const override { throw Unsupported{"to poll an epoll descriptor"}; }

  void control(int operation, int descriptor, const std::shared_ptr<OpenFile>& file,
               epoll_event event) {
    fail_if(operation < EPOLL_CTL_ADD || operation > EPOLL_CTL_MOD || file.get() == this, EINVAL);
    fail_if(file->readiness_changes() == nullptr, EPERM);
    const auto found = std::ranges::find_if(interests_, [&](const Interest& each) {
      return each.descriptor == descriptor && each.file.lock() == file;
    });
    const bool known = found != interests_.end();
    fail_if(known == (operation == EPOLL_CTL_ADD), known ? EEXIST : ENOENT);
    if (known) interests_.erase(found);
    if (operation != EPOLL_CTL_DEL) interests_.push_back({descriptor, file, event});
    changes_.wake_all();
  }

  std::vector<epoll_event> collect(Scan& scan, int most) {
    scan.follow(*this);
    interests_.remove_if([](const Interest& each) { return each.file.expired(); });
    std::vector<epoll_event> events;
    auto next = interests_.begin();
    for (; next != interests_.end() && std::ssize(events) < most; ++next) {
      if (const std::uint32_t ready = next->take_events(scan))
        events.push_back({ready, next->event.data});
    }
    // The next call begins with the files that this one had no room for.
    interests_.splice(interests_.end(), interests_, interests_.begin(), next);
    return events;
  }

 private:
  struct Interest {
    int descriptor;
    std::weak_ptr<OpenFile> file;  // The interest ends when the file's last descriptor is closed.
    epoll_event event;
    std::optional<std::uint64_t> reported_edge = {};

    std::uint32_t take_events(Scan& scan) {
      const std::shared_ptr<OpenFile> open = file.lock();
      const std::uint32_t ready = scan.events_of(*open, event.events);
      const std::uint64_t edge = open->readiness_changes()->wakes();
      if ((event.events & EPOLLONESHOT) != 0 && reported_edge) return 0;
      if ((event.events & EPOLLET) != 0 && reported_edge == edge) return 0;
      if (ready != 0) reported_edge = edge;
      return ready;
    }
  };

  std::list<Interest> interests_;
};

std::shared_ptr<EpollFile> epoll_of(const Call& call) {
  if (auto epoll = std::dynamic_pointer_cast<EpollFile>(call.file(0))) return epoll;
  throw CallError{EINVAL};
}

Word sys_epoll_create1(Call& call) {
  const int flags = call.number == SYS_epoll_create ? 0 : call.integer(0);
  fail_if((flags & ~EPOLL_CLOEXEC) != 0, EINVAL);
  return call.process.descriptors.add(std::make_shared<EpollFile>(O_RDWR), flags);
}

Word sys_epoll_ctl(Call& call) {
  const int operation = call.integer(1);
  const epoll_event event =
      operation == EPOLL_CTL_DEL ? epoll_event() : call.tracee.get<epoll_event>(call[3]);
  call.file(2)->polled_by(call.process);
  epoll_of(call)->control(operation, call.integer(2), call.file(2), event);
  return 0;
}

Task<Word> sys_epoll_wait(Call& call) {
  fail_if(call.integer(2) <= 0, EINVAL);
  return await_readiness(
      call, Duration::ms(call.integer(3)).count_ns(), [&call, epoll = epoll_of(call)](Scan& scan) {
        const std::vector<epoll_event> events = epoll->collect(scan, call.integer(2));
        if (!events.empty()) call.tracee.write(call[1], std::as_bytes(std::span(events)));
        return std::ssize(events);
      });
}

Task<Word> sys_epoll_pwait(Call& call) {
  return with_signal_mask(call, call[4], sys_epoll_wait(call));
}

}  // namespace

CallFamily polling_calls() {
  return {
      {SYS_poll, sys_poll},
      {SYS_ppoll, sys_ppoll},
      {SYS_select, &sys_select<timeval, timeval_of>},
      {SYS_pselect6, sys_pselect6},
      {SYS_epoll_create, sys_epoll_create1},
      {SYS_epoll_create1, sys_epoll_create1},
      {SYS_epoll_ctl, sys_epoll_ctl},
      {SYS_epoll_wait, sys_epoll_wait},
      {SYS_epoll_pwait, sys_epoll_pwait},
      {SYS_epoll_pwait2, &refused<ENOSYS>},
      {SYS_inotify_init, &refused<ENOSYS>},
      {SYS_inotify_init1, &refused<ENOSYS>},
  };
}

}  // namespace drydock::sim::traced
