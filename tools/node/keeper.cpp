#include "tools/node/keeper.hpp"

#include <fcntl.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <cstring>
#include <nlohmann/json.hpp>

#include "faults/on_linux/child_process.hpp"
#include "tools/node/application.hpp"
#include "tools/node/node_commands.hpp"
#include "tools/node/node_service.hpp"

namespace drydock::cli {
namespace {

// The prober never sets an expiry that is nearer than the shortest probe interval.
constexpr Duration kKeeperPoll = Duration::ms(100);
// The highest ordinary priority. A real-time one could starve a task for which the kernel waits.
constexpr int kKeeperNice = -20;

// The expiry on CLOCK_MONOTONIC, in ns. It is mapped, because a read of the file could be torn.
using SharedExpiry = std::shared_ptr<std::atomic<std::int64_t>>;

SharedExpiry map_expiry(const std::string& path) {
  const on_linux::OwnedDescriptor file(::open(path.c_str(), O_RDWR | O_CLOEXEC));
  void* const page =
      ::mmap(nullptr, kWatchdogFileBytes, PROT_READ | PROT_WRITE, MAP_SHARED, file.get(), 0);
  if (page == MAP_FAILED) return nullptr;
  return {static_cast<SharedExpiry::element_type*>(page),
          [](void* mapped) { ::munmap(mapped, kWatchdogFileBytes); }};
}

Duration time_to_expiry(const SharedExpiry& expiry) {
  timespec now = {};
  ::clock_gettime(CLOCK_MONOTONIC, &now);
  const std::int64_t expiry_ns = expiry->load();
  if (expiry_ns == 0) return Duration::max();
  return Duration::ns(expiry_ns - now.tv_nsec) - Duration::s(now.tv_sec);
}

// Collects the processes that have ended, and keeps the status of `first`. Returns false if no
// process is left.
bool collect_application(pid_t first, int& first_status, int flags) {
  for (int status = 0;;) {
    const pid_t ended = ::waitpid(-1, &status, flags);
    if (ended <= 0) return ended == 0;
    if (ended == first) first_status = status;
  }
}

}  // namespace

std::optional<std::string> lock_watchdog_memory() {
  if (::mlockall(MCL_CURRENT) == 0) return std::nullopt;
  return fmt::format(
      "the watchdog cannot lock its memory ({}), so a stalled system disk can delay its kill; give "
      "the agent CAP_IPC_LOCK, or set LimitMEMLOCK=infinity in its unit",
      std::strerror(errno));
}

std::vector<std::string> keeper_arguments(const NodeConf& conf, const NodeVolume& volume,
                                          const std::vector<std::string>& command) {
  const nlohmann::json job = {{"command", command},
                              {"stop_signal", volume.application.stop_signal},
                              {"watchdog", conf.run_dir + "/" + watchdog_file(volume)}};
  return {"serve", "keeper", job.dump()};
}

bool set_watchdog(const NodeConf& conf, const NodeVolume& volume, Deadline expiry) {
  const SharedExpiry shared = map_expiry(conf.run_dir + "/" + watchdog_file(volume));
  if (shared) shared->store(expiry.count_ns());
  return shared != nullptr;
}

// Nothing is logged while the application runs, because a full pipe would block the watchdog.
int serve_keeper(const ServeKeeperOptions& options) {
  // Outside of its own namespace, kill(-1) would reach every process of the user.
  if (::getpid() != 1) {
    throw scenarios::InputError("only an agent can start a keeper; run drydock serve agent");
  }
  const nlohmann::json job = nlohmann::json::parse(options.job);
  const std::vector<std::string> command = job.at("command");
  const std::string path = job.at("watchdog");
  const SharedExpiry expiry = map_expiry(path);
  if (!expiry) throw scenarios::InputError(path + ": cannot be opened; restart the agent");
  spdlog::logger logger =
      make_node_logger("keeper", std::make_shared<spdlog::sinks::stderr_sink_st>());
  sigset_t awaited;
  sigemptyset(&awaited);
  sigaddset(&awaited, SIGTERM);
  sigaddset(&awaited, SIGCHLD);
  ::sigprocmask(SIG_BLOCK, &awaited, nullptr);

  if (const auto warning = lock_watchdog_memory()) logger.warn("{}", *warning);
  ::kill(-1, 0);  // Binds the symbol now, which reads from the disk if memory is not locked.
  ::prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0);
  const pid_t first = faults::start_child({command.front(), command});
  ::setpriority(PRIO_PROCESS, 0, kKeeperNice);  // The application would have inherited it earlier.
  int status = 0;
  bool stopping = false;
  while (collect_application(first, status, WNOHANG)) {
    const Duration left = time_to_expiry(expiry);
    if (left <= Duration()) {
      ::kill(-1, SIGKILL);
      logger.warn("the watchdog has killed {}, because the lease was not renewed in time",
                  command_text(command));
      collect_application(first, status, 0);  // A restarted agent finds the keeper until then.
      return 1;
    }
    const timespec wait = {0, std::min(left, kKeeperPoll).count_ns()};
    // A start script such as mqbroker does not pass a signal on, so every process gets it. The
    // agent repeats its signal, but a second one makes some programs abandon their shutdown.
    if (::sigtimedwait(&awaited, nullptr, &wait) == SIGTERM && !std::exchange(stopping, true)) {
      ::kill(-1, job.at("stop_signal").get<int>());
    }
  }
  if (!stopping) logger.warn("{} {}", command_text(command), end_text(status));
  return stopping ? 0 : 1;
}

}  // namespace drydock::cli
