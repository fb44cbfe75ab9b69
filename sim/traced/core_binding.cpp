#include "sim/traced/core_binding.hpp"

#include <fstream>
#include <limits>
#include <utility>

namespace drydock::sim::traced {
namespace {

constexpr unsigned kStopsPerReview = 256;
constexpr std::chrono::milliseconds kReviewPeriod{250};
constexpr std::chrono::milliseconds kStatTick{10};

// Source: proc_stat(5). The result is empty if the file cannot be read.
std::vector<std::int64_t> read_idle_ticks() {
  std::vector<std::int64_t> ticks;
  std::ifstream file("/proc/stat");
  std::int64_t other = 0;
  std::int64_t idle = 0;
  for (std::string name; file.ignore(std::numeric_limits<std::streamsize>::max(), '\n') >> name >>
                             other >> other >> other >> idle &&
                         name.starts_with("cpu");) {
    ticks.resize(std::stoul(name.substr(3)));
    ticks.push_back(idle);
  }
  return ticks;
}

}  // namespace

std::shared_ptr<CoreBinding> CoreBinding::of_this_thread() {
  thread_local std::weak_ptr<CoreBinding> current;
  std::shared_ptr<CoreBinding> binding = current.lock();
  if (binding == nullptr) current = binding = std::make_shared<CoreBinding>();
  return binding;
}

void CoreBinding::bind(pid_t thread, int core) {
  cpu_set_t cores{};
  CPU_SET(core, &cores);
  sched_setaffinity(thread, sizeof cores, &cores);
}

CoreBinding::CoreBinding() {
  if (sched_getaffinity(0, sizeof allowed_, &allowed_) == 0) tighten();
}

CoreBinding::~CoreBinding() { loosen(); }

void CoreBinding::loosen() const { sched_setaffinity(0, sizeof allowed_, &allowed_); }

void CoreBinding::tighten() { bind(0, sched_getcpu()); }

void CoreBinding::review() {
  if (++calls_ % kStopsPerReview != 0) return;
  const auto now = std::chrono::steady_clock::now();
  if (now - reviewed_ < kReviewPeriod) return;
  const std::int64_t passed = (now - std::exchange(reviewed_, now)) / kStatTick;
  const std::vector<std::int64_t> before = std::exchange(idle_ticks_, read_idle_ticks());
  std::vector<int> idle;
  for (int core = 0; core < std::min(std::ssize(before), std::ssize(idle_ticks_)); ++core) {
    if (CPU_ISSET(core, &allowed_) && idle_ticks_[core] - before[core] > passed * 3 / 4)
      idle.push_back(core);
  }
  // It moves only half of the time, so that two tracers on one core do not move together.
  const auto lot = static_cast<std::size_t>(now.time_since_epoch() / std::chrono::microseconds(1));
  if (!idle.empty() && lot % 2 == 0) bind(0, idle[lot / 2 % idle.size()]);
}

}  // namespace drydock::sim::traced
