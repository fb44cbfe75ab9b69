// The log of system calls, and the inputs that can make two runs differ.
#include <filesystem>
#include <fstream>
#include <regex>

#include "tests/linux_traced/support.hpp"

namespace drydock::library_test {
namespace {

namespace fs = std::filesystem;

class CommandLog : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_NE(mkdtemp(folder_.data()), nullptr); }
  void TearDown() override {
    unsetenv("DRYDOCK_CALL_LOG");
    fs::remove_all(folder_);
  }
  std::string text_of(const std::string& name) const {
    return (std::ostringstream() << std::ifstream(folder_ + "/" + name).rdbuf()).str();
  }
  // Returns a test whose command finds another text in a real file in each run.
  SimTest with_changing_file() {
    return [this](Sim& sim) {
      std::ofstream(folder_ + "/input") << "run " << runs_++ % 10 << "\n";
      alone(command({.arguments = {"cat", folder_ + "/input"}, .real_paths = {folder_}}))(sim);
    };
  }

  std::string folder_ = fs::temp_directory_path() / "drydock-XXXXXX";
  int runs_ = 0;
};

}  // namespace

TEST_F(CommandLog, HasTimesThreadsArgumentsAndResults) {
  const std::vector<std::string> steps = {"map=1 store=7 thread name=w sleep=500 say=a end wait"};
  const std::string without = run_subjects(steps).fingerprint();
  setenv("DRYDOCK_CALL_LOG", folder_.c_str(), 1);
  EXPECT_EQ(run_subjects(steps).fingerprint(), without);
  const std::string log = text_of("seed-1.calls");
  EXPECT_TRUE(log.contains(R"(openat(dirfd=AT_FDCWD, path="/data", flags=0x42, mode=0600) = 3)"));
  EXPECT_TRUE(log.contains("--- page fault"));
  EXPECT_TRUE(std::regex_search(
      log,
      std::regex(R"(\n0\.5\d{8} p\S* 100/101 "w" write\(fd=1, buffer="!a\\n", size=3\) = 3)")));
  // The call that never returns is there too.
  EXPECT_TRUE(std::regex_search(log, std::regex(R"(100/100 \S+ futex\(.*\) \.\.\.\n)")));
}

TEST_F(CommandLog, AMissingDirectoryIsAUsageError) {
  setenv("DRYDOCK_CALL_LOG", (folder_ + "/missing").c_str(), 1);
  EXPECT_THROW(run_subjects({"say=a"}), UsageError);
}

TEST_F(CommandLog, AReplayNamesTheFirstCallThatDiffers) {
  const RunReport report = replay(with_changing_file(), {});
  EXPECT_EQ(report.verdict(), SimVerdict::not_deterministic);
  EXPECT_TRUE(std::regex_search(report.message(), std::regex(R"(first .* read\(.* = 6 "run 0)")));
  EXPECT_TRUE(std::regex_search(report.message(), std::regex(R"(second .* read\(.* = 6 "run 1)")));
}

TEST_F(CommandLog, ASearchNamesItToo) {
  const SearchReport report = explore(with_changing_file());
  EXPECT_EQ(report.verdict, SimVerdict::not_deterministic);
  EXPECT_TRUE(std::regex_search(report.message, std::regex(R"(second .* read\(.* = 6 "run )")));
}

// The command prints nothing, and its calls have the same results in both runs.
TEST_F(CommandLog, AChangedListingOfARealDirectoryIsNamed) {
  std::ofstream(folder_ + "/0") << "";
  const auto test = [&](Sim& sim) {
    fs::rename(folder_ + "/" + std::to_string(runs_), folder_ + "/" + std::to_string(runs_ + 1));
    ++runs_;
    alone(command({.arguments = {"find", folder_, "-false"}, .real_paths = {folder_}}))(sim);
  };
  const RunReport report = replay(test, {});
  EXPECT_EQ(report.verdict(), SimVerdict::not_deterministic);
  EXPECT_TRUE(prints(report, "the listing of the real directory " + folder_));
}

TEST(CommandLines, EachStreamHasItsOwnFunction) {
  std::string lines;
  const Command line{.arguments = {"sh", "-c", "echo a; echo b >&2; echo c"},
                     .on_line = [&](const std::string& text) { lines += "1" + text; },
                     .on_error_line = [&](const std::string& text) { lines += "2" + text; }};
  EXPECT_TRUE(replay(alone(command(line)), {}).passed());
  EXPECT_EQ(lines, "1a2b1c1a2b1c");
}

}  // namespace drydock::library_test
