// Programs with several processes: faults, background processes, deadlocks and limits.
#include <sys/wait.h>

#include <algorithm>

#include "tests/linux_traced/support.hpp"

namespace drydock::library_test {
namespace {

// In the script, $S is the program of subject.c.
Command script(const std::string& text) {
  return {.arguments = {"/bin/bash", "-c", text},
          .environment = {"S=" DRYDOCK_SUBJECT},
          .real_paths = {DRYDOCK_SUBJECT}};
}

// Runs each script as a program on the host "h". The first one is called "p".
RunReport run_scripts(const std::vector<std::string>& scripts, const FaultPlan& plan = {1}) {
  const auto test = [&](Sim& sim) {
    sim.host("h", R"({"boot": "1 s"})");
    std::string name;
    for (const std::string& text : scripts) sim.program("h", name += "p", command(script(text)));
    sim.run({.faults = Duration::s(20)});
    require(true, "the run has ended");
  };
  return replay(test, plan);
}

// Returns the lines that begin with '!', each with its time in whole seconds.
std::string seconds_in(const RunReport& report) {
  std::string said;
  for (const SimLogLine& line : report.log()) {
    if (line.text.starts_with('!'))
      said += std::to_string(line.at.count_ms() / 1000) + line.text + " ";
  }
  return report.passed() ? said : said + report.message();
}

::testing::AssertionResult is_inconclusive(const RunReport& report, const std::string& reason) {
  return report.verdict() == SimVerdict::inconclusive ? prints(report, reason)
                                                      : ::testing::AssertionFailure() << report;
}

bool has_real_children() { return waitpid(-1, nullptr, WNOHANG | __WALL) >= 0; }

}  // namespace

TEST(CommandChildren, AKillOrAPauseHitsEveryProcess) {
  const std::string text = "(setsid $S sleep=1500 say=daemon &); $S sleep=1500 say=child; true";
  EXPECT_EQ(seconds_in(run_scripts({text})).size(), std::string("1!daemon 1!child ").size());
  // The second incarnation starts after 2 s.
  const std::string killed = seconds_in(run_scripts({text}, one_fault("process.kill")));
  EXPECT_TRUE(killed == "3!daemon 3!child " || killed == "3!child 3!daemon ") << killed;
  const std::string paused = seconds_in(run_scripts({text}, one_fault("process.pause")));
  EXPECT_TRUE(paused == "2!daemon 2!child " || paused == "2!child 2!daemon ") << paused;
  EXPECT_FALSE(has_real_children());
}

TEST(CommandChildren, SigtermReachesTheServerOfAStartScript) {
  const std::string text = "test -e /ran && exit; : >/ran; sh -c '$S catch=15 idle; true'; true";
  EXPECT_EQ(seconds_in(run_scripts({text}, one_fault("operator.restart"))), "1!signal 15 ");
}

TEST(CommandChildren, AWrapperPassesOnTheSignalOfItsChild) {
  EXPECT_TRUE(run_scripts({"exec timeout 100 $S idle"}, one_fault("operator.restart")).passed());
  EXPECT_TRUE(prints(run_scripts({"exec timeout 100 $S abort"}), "ends with status 134"));
}

TEST(CommandChildren, AProgramLastsAsLongAsItsDaemon) {
  EXPECT_EQ(seconds_in(run_scripts({"$S sleep=3000 say=alive &"})), "3!alive ");
}

TEST(CommandChildren, AFailureInTheBackgroundFailsTheRun) {
  for (const char* const text :
       {"$S sleep=3000 exit=3 &", "$S sleep=500 abort & $S idle & exec sleep 1",
        "($S sleep=100 exit=1 &); $S idle", "$S sleep=500 abort & exec $S idle",
        "($S sleep=3000 exit=1 & exec $S idle) & sleep 1; kill $!; wait",
        "($S sleep=500 abort & exec $S idle) & sleep 1; kill -9 $!; wait",
        "($S sleep=500 abort & exec $S sleep=1000 exit=1); true",
        R"sh(exec perl -e '$SIG{CHLD} = "IGNORE"; fork or exec $ENV{S}, "abort"; sleep')sh"}) {
    const RunReport report = run_scripts({text});
    EXPECT_EQ(report.verdict(), SimVerdict::fail) << text;
    EXPECT_TRUE(prints(report, "(traced-subject) in the background"));
  }
  EXPECT_TRUE(run_scripts({"$S idle & sleep 1; kill $!"}).passed());
  // A parent that gets the status decides what it means. A crash is still in the log.
  const RunReport handled = run_scripts({"$S abort & wait $!; true"});
  EXPECT_TRUE(handled.passed());
  EXPECT_TRUE(std::ranges::any_of(handled.log(), [](const SimLogLine& line) {
    return line.text.contains("(traced-subject) ends with status 134");
  }));
}

TEST(CommandChildren, AKillDoesNotHideAnUnnoticedFailure) {
  const std::string text = "test -e /ran && exit; : >/ran; sync; $S sleep=500 abort & exec $S idle";
  for (const auto& [kind, on] : {std::pair("process.kill", "p"), std::pair("host.power-loss", "h")})
    EXPECT_EQ(run_scripts({text}, one_fault(kind, on, R"("2s")")).verdict(), SimVerdict::fail);
}

TEST(CommandChildren, AStatusThatALivingParentHasNotTakenIsInconclusive) {
  for (const char* const text : {"$S sleep=500 exit=1 & exec $S idle",
                                 "($S sleep=500 exit=1 & exec $S idle) & sleep 2; kill $!; wait"})
    EXPECT_TRUE(is_inconclusive(run_scripts({text}), "has not waited for its child")) << text;
}

TEST(CommandChildren, AFaultThatStopsTheParentDoesNotBlameItsChild) {
  const std::string once = "test -e /ran && exit; : >/ran; ";
  EXPECT_EQ(seconds_in(run_scripts({once + "$S swallow=15 sleep=1200 exit=1 || true"},
                                   one_fault("operator.restart"))),
            "");
  const FaultPlan plan{1, R"([{"do": "process.pause", "on": "p", "when": "300ms", "for": "5s"},
                              {"do": "process.kill", "on": "p", "when": "3s", "for": "1s"}])"};
  EXPECT_EQ(seconds_in(run_scripts({once + "exec perl -e 'fork or exit 1; sleep 1; wait'"}, plan)),
            "");
}

TEST(CommandChildren, ASearchDoesNotPassWhileAFilterMayHoldALine) {
  Command line = script("exec > >(sort); sleep 100 & echo a");
  line.on_line = [](const std::string& /*line*/) {};
  const auto test = [&line](Sim& sim) {
    sim.host("h");
    sim.program("h", "p", idle);
    sim.verifier("h", command(line));
    sim.run();
  };
  const SearchReport report = explore(test, {.runs = 4, .faults = {"process.kill"}});
  EXPECT_EQ(report.verdict, SimVerdict::inconclusive);
  EXPECT_TRUE(prints(report, "would not reach Command::on_line"));
}

TEST(CommandChildren, TheLastLinesOfAClientPassThroughItsFilter) {
  const auto test = [](Sim& sim) {
    sim.host("h");
    sim.program("h", "p", idle);
    sim.client("c", command(script("exec > >(sleep 0.5; cat); ls /tmp && echo '!last'")));
    sim.run();
  };
  EXPECT_EQ(seconds_in(replay(test, {})), "0!last ");
}

TEST(CommandChildren, ClosingEveryDescriptorIsNotTakenForPolling) {
  EXPECT_EQ(seconds_in(run_scripts(
                {"perl -MPOSIX -e 'POSIX::close($_) for 3..20000, reverse 3..20000'; echo '!a'"})),
            "0!a ");
}

TEST(CommandChildren, AFailureNamesTheRightProcess) {
  EXPECT_TRUE(prints(run_scripts({"$S sleep=500 exit=1 & exec $S sleep=1000 exit=9"}),
                     "p ends with status 9"));
  const RunReport report =
      run_scripts({"(echo own >&2; sleep 1; exit 3) & (sleep 0.5; echo other >&2) &"});
  EXPECT_TRUE(report.message().ends_with("status 3: own")) << report;
}

TEST(CommandChildren, ADaemonOutlivesRunCommand) {
  const auto run_with = [](const Command& start) {
    return replay(alone_blocking([&](Process& p) {
                    block_on(run_command(p, start));
                    block_on(run_command(p, script("sleep 1; kill -USR1 $(cat /pid); sleep 1")));
                  }),
                  {});
  };
  Command start = script("$S catch=10 idle & echo $! >/pid");
  EXPECT_EQ(seconds_in(run_with(start)), "2!signal 10 ");
  start.on_line = [](const std::string& /*line*/) {};
  EXPECT_TRUE(is_inconclusive(run_with(start), "would not reach Command::on_line"));
  start.arguments.back() = "$S catch=10 idle >/dev/null & echo $! >/pid";
  EXPECT_TRUE(run_with(start).passed());
}

TEST(CommandChildren, ProgramsOfOneHostShareSocketsAndFutexes) {
  const std::string python =
      "/usr/bin/python3 -Ic 'import socket; s = socket.socket(socket.AF_UNIX); ";
  EXPECT_EQ(seconds_in(run_scripts(
                {python + R"(s.bind("/s"); s.listen(); print(s.accept()[0].recv(9).decode())')",
                 "sleep 2; " + python + R"(s.connect("/s"); s.send(b"!hello")')"})),
            "2!hello ");
  EXPECT_EQ(seconds_in(run_scripts({"$S map=1 wait say=woken", "$S sleep=2000 map=1 post"})),
            "2!woken ");
}

TEST(CommandChildren, DeadlocksAreFound) {
  // In each case, another process of the program is idle or busy.
  const std::vector<std::pair<std::string, std::string>> deadlocks = {
      {"$S wait & $S idle", "(traced-subject) is in futex"},
      {"($S map=1 wait; true) & while sleep 1; do :; done", "is in wait4"},
      {"$S idle & $S wait | cat", "(cat) is in read"},
      {"$S idle & /usr/bin/python3 -Ic 'import subprocess as s; "
       "s.Popen([\"seq\", \"100000\"], stdout=s.PIPE).wait()'",
       "(seq) is in write"},
      {"mkfifo a b; $S idle & (exec 3>a 4<b; read -u 4) & exec 3<a 4>b; read -u 3", "is in read"},
      {"mkfifo a b; (echo >a; cat b) & echo >b; cat a", "is in openat"},
      {"$S idle & flock /a sh -c 'sleep 1; exec flock /b true' & "
       "flock /b sh -c 'sleep 1; exec flock /a true'",
       "(flock) is in flock"}};
  for (const auto& [text, sign] : deadlocks) {
    const RunReport report = run_scripts({text});
    EXPECT_TRUE(is_inconclusive(report, "look for a deadlock")) << text;
    EXPECT_TRUE(prints(report, sign));
  }
}

TEST(CommandChildren, AWaitForAnIdleProcessIsNoDeadlock) {
  for (const char* const text :
       {"$S idle | cat", "$S map=1 wait & $S sleep=500 map=1 idle", "mkfifo /f; cat <>/f",
        "flock /a $S idle & sleep 1; flock /a true"})
    EXPECT_EQ(seconds_in(run_scripts({text})), "") << text;
}

TEST(CommandChildren, EndlessForksMeetALimit) {
  EXPECT_TRUE(
      is_inconclusive(run_scripts({"while :; do $S idle & done"}), "256 processes at a time"));
  EXPECT_TRUE(is_inconclusive(run_scripts({"$S forks"}), "20000 calls of fork and execve"));
  EXPECT_FALSE(has_real_children());
}

TEST(CommandChildren, WhatAChildCannotSimulateDoesNotPass) {
  EXPECT_TRUE(is_inconclusive(run_scripts({"$S call=9999; true"}), "call 9999"));
  EXPECT_TRUE(is_inconclusive(run_scripts({"$S spin & $S idle"}), "still spins"));
  EXPECT_TRUE(is_inconclusive(run_scripts({"$S map=1 robust; true"}), "robust mutex"));
  EXPECT_TRUE(is_inconclusive(run_scripts({"$S idle & kill -STOP $!"}), "stops a process"));
}

TEST(CommandFiles, ModesAndLinksSurviveAPowerLossOnlyAfterASync) {
  const auto after_power_loss = [](const std::string& sync) {
    return seconds_in(run_scripts(
        {"if test -e /link/f; then echo !$(stat -c '%a %h %Y' /d/f) $(stat -c %a /d); exit; fi; "
         "mkdir -m 710 /d; (umask 077; echo a >/d/f); ln -s d /link; touch -d @5 /d/f; sync; "
         "chmod 444 /d/f; ln /d/f /g; touch -d @7 /d/f; " +
         sync},
        one_fault("host.power-loss", "h")));
  };
  EXPECT_EQ(after_power_loss("true"), "3!600 1 5 710 ");
  EXPECT_EQ(after_power_loss("sync /d/f"), "3!444 2 7 710 ");
}

TEST(CommandFiles, SharedMemorySurvivesAKillButNoReboot) {
  const std::string text = "echo -n a >>/dev/shm/f; sync; echo !$(cat /dev/shm/f); $S idle";
  EXPECT_EQ(seconds_in(run_scripts({text}, one_fault("process.kill"))), "0!a 2!aa ");
  EXPECT_EQ(seconds_in(run_scripts({text}, one_fault("host.power-loss", "h"))), "0!a 3!a ");
}

}  // namespace drydock::library_test
