// What cannot be simulated must never pass, and must never reach the real machine.
#include <arpa/inet.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <drydock/rapidcheck.hpp>
#include <filesystem>
#include <fstream>
#include <thread>

#include "tests/linux_traced/support.hpp"

namespace drydock::library_test {
namespace {

template <class Report>
::testing::AssertionResult gives_up(const Report& report, const std::string& reason) {
  return prints(report, "INCONCLUSIVE") ? prints(report, reason) : prints(report, "INCONCLUSIVE");
}

bool has_children() { return waitpid(-1, nullptr, WNOHANG | __WALL) >= 0; }

// Refuses the call for this thread and its children, as a container's profile does.
void refuse_call(unsigned number) {
  sock_filter filter[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 0), BPF_JUMP(BPF_JMP | BPF_JEQ, number, 0, 1),
      BPF_STMT(BPF_RET, SECCOMP_RET_ERRNO | EPERM), BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW)};
  const sock_fprog program{std::size(filter), filter};
  ASSERT_EQ(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), 0);
  ASSERT_EQ(prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program), 0);
}

}  // namespace

TEST(CommandRefusals, AnUnsupportedCallIsNamedWithItsThread) {
  const std::string mount = "call=" + std::to_string(SYS_mount);
  EXPECT_TRUE(gives_up(run_subjects({"thread name=mounter " + mount + " end wait"}),
                       "(mounter) makes the system call mount,"));
  EXPECT_TRUE(gives_up(run_subjects({"call=9999"}), "call 9999,"));
  EXPECT_TRUE(gives_up(run_subjects({"call=" + std::to_string(SYS_clone)}),
                       "clone for a process with these flags"));
  EXPECT_FALSE(has_children());
}

TEST(CommandRefusals, ACallThatOnlyARecoveryMakesEndsEverySearch) {
  const SimTest test = alone_blocking([](Process& p) {
    block_on(run_command(p, subject(p.incarnation() > 1 ? "call=9999" : "idle")));
  });
  EXPECT_TRUE(replay(test, {}).passed());
  EXPECT_TRUE(gives_up(explore(test), "9999"));
  EXPECT_THROW(fault_plans(test), UsageError);
  try {
    rc_assert_passes(test, one_fault("process.kill"));
    FAIL();
  } catch (const rc::detail::CaseResult& result) {
    EXPECT_EQ(result.type, rc::detail::CaseResult::Type::Failure);
  }
}

TEST(CommandRefusals, AThreadThatSpinsWithoutEndIsNamed) {
  EXPECT_TRUE(gives_up(run_subjects({"thread name=waiter spin end wait"}),
                       "(waiter) still spins after 10 s"));
  EXPECT_TRUE(
      gives_up(run_subjects({"name=late sleep=100000 spin"}), "(late) still spins at the end"));
  EXPECT_TRUE(
      gives_up(run_subjects({"name=faulty swallow=11 load"}), "(faulty) spins on a signal"));
  Command counter = subject("name=counter count=-1");
  counter.compute_limit = Duration::ms(100);
  EXPECT_TRUE(gives_up(explore(alone(command(counter))), "(counter) spins or computes"));
  EXPECT_FALSE(has_children());
}

TEST(CommandRefusals, AProgramThatHangsDoesNotPass) {
  EXPECT_TRUE(gives_up(run_subjects({"thread name=second wait end wait"}), "(second) is in futex"));
  EXPECT_TRUE(gives_up(run_subjects({"catch=15 idle idle"}, one_fault("operator.restart")),
                       "has not exited after SIGTERM"));
  EXPECT_TRUE(run_subjects({"thread wait end idle"}).passed());
}

TEST(CommandRefusals, AMachineThatRefusesTracingGetsTheRemedy) {
  for (const auto& [number, name] :
       {std::pair(SYS_ptrace, "ptrace"), std::pair(SYS_personality, "personality"),
        std::pair(SYS_process_vm_readv, "process_vm_readv")}) {
    std::thread([number, name] {
      refuse_call(number);
      const RunReport report = run_subjects({"say=a"});
      EXPECT_TRUE(gives_up(report, name));
      EXPECT_TRUE(gives_up(report, "seccomp.json"));
      EXPECT_TRUE(replay(alone(idle), {}).passed());
    }).join();
  }
  EXPECT_FALSE(has_children());
}

TEST(CommandRefusals, NoRealFileChanges) {
  namespace fs = std::filesystem;
  std::string folder = fs::temp_directory_path() / "drydock-XXXXXX";
  ASSERT_NE(mkdtemp(folder.data()), nullptr);
  const std::string path = folder + "/file";
  std::ofstream(path) << "real";
  const auto state = [&] {
    return std::tuple((std::ostringstream() << std::ifstream(path).rdbuf()).str(),
                      fs::status(path).permissions(),
                      std::distance(fs::directory_iterator(folder), {}));
  };
  const auto before = state();
  Command changer = subject("change=" + path);
  changer.directory = folder;
  EXPECT_EQ(said_in(replay(alone(command(changer)), {})),
            "0!5 changes ");  // On the simulated disk.
  changer.real_paths = {folder};
  EXPECT_EQ(said_in(replay(alone(command(changer)), {})), "0!0 changes ");
  changer.arguments.insert(
      changer.arguments.begin(),
      {"/bin/sh", "-c", R"(ln -s a b; mkfifo c; touch file; "$0" "$1"; true)"});
  changer.real_paths.emplace_back(DRYDOCK_SUBJECT);
  EXPECT_EQ(said_in(replay(alone(command(changer)), {})), "0!0 changes ");
  EXPECT_TRUE(state() == before);
  fs::remove_all(folder);
}

TEST(CommandRefusals, NoRealSocketIsOpened) {
  const int listener = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  sockaddr_in address{AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
  socklen_t size = sizeof address;
  ASSERT_EQ(bind(listener, reinterpret_cast<sockaddr*>(&address), size), 0);
  ASSERT_EQ(getsockname(listener, reinterpret_cast<sockaddr*>(&address), &size), 0);
  ASSERT_EQ(listen(listener, 4), 0);
  const std::string step = "connect=localhost:" + std::to_string(ntohs(address.sin_port));
  EXPECT_EQ(said_in(run_subjects({step})), "0!Connection refused ");
  const Command child{.arguments = {"/bin/sh", "-c", R"("$0" "$1"; true)", DRYDOCK_SUBJECT, step},
                      .real_paths = {DRYDOCK_SUBJECT}};
  EXPECT_EQ(said_in(replay(alone(command(child)), {})), "0!Connection refused ");
  EXPECT_EQ(accept(listener, nullptr, nullptr), -1);
  // The control: on Linux, the same step connects.
  ASSERT_EQ(std::system(("'" DRYDOCK_SUBJECT "' " + step).c_str()), 0);
  EXPECT_EQ(close(accept(listener, nullptr, nullptr)), 0);
  close(listener);
}

TEST(CommandRefusals, NoProcessRemainsAfterAnAbortOfTheTest) {
  const LeaksAllowed leaks;
  Command line{.arguments = {"/bin/sh", "-c", "sleep 9 & sleep 9 | (sleep 1; echo a)"}};
  line.on_line = [](const std::string&) { std::abort(); };
  EXPECT_EQ(replay(alone(command(line)), {}).verdict(), SimVerdict::fail);
  EXPECT_FALSE(has_children());
}

TEST(CommandRefusals, AWrongCommandIsAUsageError) {
  const std::vector<Command> wrong = {{},
                                      {.arguments = {"echo hello"}},
                                      {.arguments = {"./missing"}},
                                      {.arguments = {"/usr"}},
                                      {.arguments = {"true", std::string(1, '\0')}},
                                      {.arguments = {"true"}, .environment = {"NAME"}},
                                      {.arguments = {"true"}, .directory = "relative"},
                                      {.arguments = {"true"}, .real_paths = {"/missing"}},
                                      {.arguments = {"true"}, .real_paths = {"/usr/.."}},
                                      {.arguments = {"true"}, .compute_limit = Duration()}};
  for (const Command& line : wrong)
    EXPECT_THROW(marks_of(replay(alone(command(line)), {})), UsageError);
}

}  // namespace drydock::library_test
