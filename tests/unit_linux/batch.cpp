// Worker processes share a memory limit, and finished runs leave memory.
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <map>

#include "reports/render/text.hpp"
#include "tools/batch/memory_limit.hpp"
#include "tools/batch/run_spool.hpp"
#include "tools/batch/worker_pool.hpp"

namespace drydock::cli {
namespace {

constexpr std::int64_t kMiB = 1 << 20;

// The memory is mapped directly, so that a sanitizer adds nothing to it.
void* occupy(std::int64_t mebibytes) {
  const auto bytes = static_cast<std::size_t>(mebibytes * kMiB);
  void* const memory =
      ::mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  return std::memset(memory, 1, bytes);
}

// Returns counters that the workers share with the test.
std::atomic<int>* shared_counters() {
  return static_cast<std::atomic<int>*>(
      ::mmap(nullptr, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0));
}

// Gives the workers 64 MiB together, and counts how often the work on each number starts.
class MemoryLimit : public testing::Test {
 protected:
  std::map<std::uint64_t, std::string> answers(
      int jobs, std::uint64_t count, const std::function<void(std::uint64_t, int attempt)>& work) {
    set_max_memory(std::to_string(anonymous_memory(::getpid()) / kMiB + 64) + "MiB");
    WorkerPool pool(jobs, Duration::s(60), [&](std::uint64_t number, const auto&) {
      work(number, ++attempts[number]);
      return "done";
    });
    std::map<std::uint64_t, std::string> all;
    pool.run(count, [&](std::uint64_t number, const Answer& answer) {
      EXPECT_TRUE(all.emplace(number, answer.crashed ? answer.cause : answer.text).second);
    });
    return all;
  }

  std::atomic<int>* const attempts = shared_counters();
};

TEST_F(MemoryLimit, WorkThatFitsOnlyAloneIsRepeatedAlone) {
  std::atomic<int>* const pids = shared_counters();
  const auto all = answers(2, 2, [pids](std::uint64_t number, int attempt) {
    if (attempt == 1) pids[number] = ::getpid();
    void* const memory = occupy(40);
    // A first attempt cannot finish until the other one has been killed.
    const std::atomic<int>& other = pids[1 - number];
    while (attempt == 1 && (other == 0 || ::kill(other, 0) == 0)) ::sched_yield();
    ::munmap(memory, 40 * kMiB);
  });
  EXPECT_EQ(all, (decltype(all){{0, "done"}, {1, "done"}}));
  EXPECT_EQ(attempts[0] + attempts[1], 3);
}

TEST_F(MemoryLimit, OnlyTheWorkThatIsTooLargeByItselfGetsNoAnswer) {
  for (const int jobs : {1, 3}) {
    const auto all = answers(jobs, 4, [](std::uint64_t number, int) {
      if (number != 1) return;
      occupy(96);
      ::pause();
    });
    EXPECT_EQ(all, (decltype(all){{0, "done"}, {1, "out-of-memory"}, {2, "done"}, {3, "done"}}));
  }
}

TEST_F(MemoryLimit, MemoryThatEarlierWorkHasLeftIsNotHeldAgainstLaterWork) {
  const auto all = answers(1, 2, [](std::uint64_t number, int attempt) {
    occupy(40);
    if (number == 1 && attempt == 1) ::pause();
  });
  EXPECT_EQ(all, (decltype(all){{0, "done"}, {1, "done"}}));
  EXPECT_EQ(attempts[1], 2);
}

// The files have the formats of cgroups(7) and proc_meminfo(5).
TEST(AvailableMemory, IsTheLeastRoomOfTheMachineAndOfEveryEnclosingCgroup) {
  const std::string root = testing::TempDir() + "drydock-cgroup-" + std::to_string(::getpid());
  const auto put = [&root](const std::string& path, const std::string& text) {
    std::filesystem::create_directories(std::filesystem::path(root + path).parent_path());
    std::ofstream(root + path) << text;
  };
  EXPECT_EQ(available_memory(root), std::nullopt);
  put("/proc/meminfo", "MemTotal: 16 kB\nMemFree: 2 kB\nMemAvailable: 8 kB\n");
  put("/proc/self/cgroup", "0::/job/step\n");
  put("/sys/fs/cgroup/job/step/memory.max", "max\n");
  EXPECT_EQ(available_memory(root), 8192);
  put("/sys/fs/cgroup/job/memory.max", "5000\n");
  put("/sys/fs/cgroup/job/memory.stat", "anon 1000\nfile 3000\nshmem 100\n");
  EXPECT_EQ(available_memory(root), 3900);
  put("/proc/self/cgroup", "5:cpu:/\n4:memory:/docker/not-mounted\n");
  put("/sys/fs/cgroup/memory/memory.limit_in_bytes", "3000\n");
  put("/sys/fs/cgroup/memory/memory.stat", "rss 1\ntotal_cache 900\ntotal_rss 500\n");
  EXPECT_EQ(available_memory(root), 2500);
  std::filesystem::remove_all(root);
}

reports::RunResult varied_run(std::uint64_t seed) {
  const auto number = static_cast<std::int64_t>(seed * 7 % 11);
  reports::RunResult run{.seed = seed, .verdict = reports::Verdict::safety};
  run.fingerprint.assign(100'000, 'f');
  run.note = "the note of seed " + std::to_string(seed);
  run.faults.push_back({"host.power-loss", "h", 1'000'000'000, 2'000'000'000});
  run.loss.acked = 1'000;
  run.loss.lost.resize(seed % 7, {.key = seed, .copies = {reports::CopyFate::flushed}});
  run.rto.fault_ns = run.rto.client_ns = (number + 1) * 1'000'000'000;
  run.waits.push_back({"b", "flush", WaitPlace::writeback, 1, 0, *run.rto.fault_ns, number});
  run.oom_kills.push_back({"b", number});
  run.statuses = {{"acked", 1'000}, {"timed-out", number}};
  run.missing_probes = {reports::Probe::disk_counters};
  if (seed % 2 == 0) run.monitoring = {.baseline_seconds = 3};
  return run;
}

TEST(RunSpool, RunsComeBackUnchangedByCellAndSeedAndGiveTheSameReports) {
  constexpr std::uint64_t kSeeds = 24;  // These fill the buffer more than twice.
  RunSpool spool(2);
  for (std::uint64_t seed = kSeeds; seed-- > 0;) spool.add(seed % 3 == 0, varied_run(seed));
  reports::DrillResult held{.cells = {{.id = {{"cell", "a"}}}, {.id = {{"cell", "b"}}}}};
  reports::DrillResult spooled = held;
  for (std::uint64_t seed = 0; seed < kSeeds; ++seed)
    held.cells[seed % 3 == 0].runs.push_back(varied_run(seed));
  for (std::size_t cell = 0; cell < 2; ++cell) {
    spooled.cells[cell].runs = spool.take(cell);
    EXPECT_TRUE(std::ranges::equal(spooled.cells[cell].runs, held.cells[cell].runs));
  }
  EXPECT_EQ(render_text(spooled, 100), render_text(held, 100));
}

}  // namespace
}  // namespace drydock::cli
