// Textbook crash bugs, which a search with the default options must find, and their corrections.
#include <map>

#include "engine/types/present.hpp"
#include "tests/library/support.hpp"

namespace drydock::library_test::crash_bugs {

// Keeps each file open from its first use until it is renamed.
class Files {
 public:
  explicit Files(Process& p) : p_(p) {}

  File& file(const std::string& path) {
    std::unique_ptr<File>& file = open_[path];
    if (file == nullptr) file = must(block_on(p_.open(path)));
    return *file;
  }
  Result<void> try_write(const std::string& path, std::int64_t offset, const std::string& text) {
    return block_on(file(path).write_at(p_.worker, offset, to_bytes(text)));
  }
  void write(const std::string& path, std::int64_t offset, const std::string& text) {
    must(try_write(path, offset, text));
  }
  Result<void> try_sync(const std::string& path) {
    return block_on(file(path).sync_all(p_.worker));
  }
  void sync(const std::string& path) { must(try_sync(path)); }
  void sync_directory(const std::string& path) {
    must(block_on(p_.context.files.sync_directory(p_.worker, path)));
  }
  void rename(const std::string& from, const std::string& to) {
    open_.erase(from);
    must(block_on(p_.context.files.rename(p_.worker, from, to)));
  }
  void make_directory(const std::string& path) {
    must(block_on(p_.context.files.create_directories(p_.worker, path)));
  }
  bool has(const std::string& path) {
    return block_on(p_.context.files.info(p_.worker, path)).has_value();
  }
  Worker& worker() { return p_.worker; }
  std::string read(const std::string& path) {
    return block_on(p_.read_file(path)).value_or("<absent>");
  }

 private:
  Process& p_;
  std::map<std::string, std::unique_ptr<File>> open_;
};

using Step = std::function<void(Files&, int round, bool fixed)>;
using Check = std::function<bool(Files&, bool fixed)>;

SimTest in_rounds(const std::string& host, const Step& step, const Check& is_good, bool fixed) {
  return [=](Sim& sim) {
    int round = 0;
    sim.host("h", host);
    sim.program("h", "p", blocking([&](Process& p) {
                  Files files(p);
                  require(is_good(files, fixed), "bad state");
                  for (; !p.healed(); block_on(p.sleep(Duration::ms(250))))
                    step(files, ++round, fixed);
                }));
    sim.run();
  };
}

void expect_found(const std::string& host, const Step& step, const Check& is_good) {
  int found = 0;
  for (std::uint64_t first = 0; first < 10'000; first += 1'000) {
    const SearchReport report =
        explore(in_rounds(host, step, is_good, false), {.first_seed = first, .shrink_runs = 0});
    // A search also reports a failure of the seeds 0 to 8, which does not count here.
    found += report.message.contains("bad state") && report.seed >= first ? 1 : 0;
  }
  EXPECT_GE(found, 9);
  EXPECT_TRUE(prints(explore(in_rounds(host, step, is_good, true), {}), "PASS"));
}

const std::string kXfs = R"({"disk": {"mount": {"type": "xfs"}}})";
const std::string kContent(100, 'b');

bool is_absent_or_whole(Files& files, bool /*fixed*/) {
  const std::string content = files.read("/f");
  return content == "<absent>" || content == kContent;
}

Step replace_by_rename(bool syncs_directory) {
  return [syncs_directory](Files& files, int, bool fixed) {
    const bool first = files.read("/f") == "<absent>";
    files.write("/t", 0, kContent);
    if (first || fixed) files.sync("/t");
    files.rename("/t", "/f");
    if (first || syncs_directory) files.sync_directory("/");
  };
}

void create_by_rename(Files& files, int /*round*/, bool fixed) {
  if (files.read("/f") != "<absent>") return;
  files.write("/t", 0, kContent);
  if (fixed) files.sync("/t");
  files.rename("/t", "/f");
}

TEST(CrashBugs, ReplacingAnUnsyncedFileOnExt4) {
  expect_found("{}", replace_by_rename(true), is_absent_or_whole);
}

TEST(CrashBugs, ReplacingAnUnsyncedFileOnXfs) {
  expect_found(kXfs, replace_by_rename(false), is_absent_or_whole);
}

TEST(CrashBugs, CreatingAnUnsyncedFileByRename) {
  expect_found("{}", create_by_rename, is_absent_or_whole);
}

// The writeback starts at the close, so the window lasts only as long as one write to the disk.
TEST(CrashBugs, ABugThatHasOneShortWindowInARun) {
  const Step step = [](Files& files, int round, bool fixed) {
    if (round > 2) return;
    must(block_on(files.file("/t").truncate(files.worker(), 0)));
    replace_by_rename(false)(files, round, fixed);
  };
  for (const std::string& host : {std::string("{}"), kXfs})
    expect_found(host, step, is_absent_or_whole);
}

TEST(CrashBugs, PublishingADirectoryWithoutSyncingIt) {
  const Step step = [](Files& files, int round, bool fixed) {
    const std::string directory = "/" + std::to_string(round);
    if (files.read("/d/f") != "<absent>") return;
    files.make_directory(directory);
    files.write(directory + "/f", 0, kContent);
    files.sync(directory + "/f");
    if (fixed) files.sync_directory(directory);
    files.rename(directory, "/d");
    files.sync_directory("/");
  };
  expect_found(R"({"disk": {"mount": {"names": "directory-sync"}}})", step,
               [](Files& files, bool) { return !files.has("/d") || files.has("/d/f"); });
}

TEST(CrashBugs, APointerToUnsyncedData) {
  const Step step = [](Files& files, int round, bool fixed) {
    const bool first = files.read("/pointer").size() != 4;
    files.write("/data", 0, std::to_string(1'000 + round));
    if (first || fixed) files.sync("/data");
    files.write("/pointer", 0, std::to_string(1'000 + round));
    if (first) files.sync("/pointer");
  };
  expect_found("{}", step, [](Files& files, bool) {
    return std::atoi(files.read("/data").c_str()) >= std::atoi(files.read("/pointer").c_str());
  });
}

// The correct log has its valid length in another file.
TEST(CrashBugs, ALogThatTrustsItsSize) {
  const auto length_of = [](Files& files, bool fixed) -> std::int64_t {
    return fixed ? std::atoi(files.read("/length").c_str()) : must(files.file("/log").size());
  };
  const Step step = [=](Files& files, int, bool fixed) {
    const std::int64_t length = length_of(files, fixed);
    files.write("/log", length, std::string(64, 'b'));
    if (fixed) files.sync("/log");
    files.write("/length", 0, std::to_string(length + 64));
    files.sync("/length");
    files.sync("/log");
  };
  expect_found("{}", step, [=](Files& files, bool fixed) {
    const auto length = static_cast<std::size_t>(length_of(files, fixed));
    return files.read("/log").starts_with(std::string(length, 'b'));
  });
}

TEST(CrashBugs, TheStepsBeforeAPowerLossShrinkAndReplay) {
  const SimTest test = in_rounds("{}", create_by_rename, is_absent_or_whole, false);
  const auto power_loss = [](const std::string& more) {
    return FaultPlan{1, R"([{"do": "host.power-loss", "on": "h", "when": "1 s")" + more + "}]"};
  };
  EXPECT_TRUE(replay(test, power_loss("")).passed());
  EXPECT_EQ(replay(test, power_loss(R"(, "first": ["commit"])")).verdict(), SimVerdict::fail);
  EXPECT_THROW((void)replay(test, power_loss(R"(, "first": "commit")")), UsageError);
  EXPECT_THROW((void)replay(test, power_loss(R"(, "first": ["sync"])")), UsageError);

  const SearchReport report = explore(test);
  const RunReport& failure = present(report.failure);
  EXPECT_EQ(failure.fault_count(), 1U) << report;
  EXPECT_TRUE(failure.plan().faults.contains("commit")) << report;
  EXPECT_FALSE(failure.plan().faults.contains("writeback")) << report;
  EXPECT_EQ(replay(test, failure.plan()).fingerprint(), failure.fingerprint());
}

// Linux reports a failed writeback at the next sync, also to the first descriptor opened later.
TEST(CrashBugs, ATornWriteLeavesADiskErrorToTheProgramsSync) {
  const SimTest test = alone_blocking([](Process& p) {
    Files files(p);
    if (p.incarnation() == 1) {
      block_on(p.sleep(Duration::s(2)));
      p.log(files.try_write("/f", 0, std::string(8'192, 'b')) ? "!written" : "!not written");
    }
    p.log(files.try_sync("/f") ? "!synced" : "!not synced");
  });
  for (const std::string kind : {"process.pause", "process.kill"}) {
    const std::string marks = marks_of(replay(test, {1, R"([
        {"do": "disk.error", "on": "h", "when": "1 s", "times": 1, "part": "data-writes"},
        {"do": ")" + kind + R"(", "on": "p", "when": {"crash_point": "file.torn-write"},
         "for": "1 ms"}])"}));
    EXPECT_EQ(marks.contains("!written"), kind == "process.pause") << marks;
    EXPECT_TRUE(marks.contains("!not synced")) << marks;
  }
}

}  // namespace drydock::library_test::crash_bugs
