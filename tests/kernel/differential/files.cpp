// Runs the same file operations and disk faults on the simulated ext4 and on the kernel's. The job
// provides the program `disk ACTION`, which controls the disk below the directory MOUNT_POINT.
//
//   write FILE PAGE LETTER   fills a page; FILE' is a second descriptor of FILE
//   read FILE                returns the first letter of each page, and 0 for a page of zeros
//   open FILE, fsync FILE, fdatasync FILE, sync-range FILE, sync-directory
//   rename FILE NEW, remove FILE
//   fail, hang, heal         all commands of the disk fail or hang, until `heal`
//   power-loss               the host loses its page cache, and mounts the disk again
//
// A command that waits for a hung disk returns "blocks", and `heal` returns its final answer.
#include <fmt/format.h>

#include <map>

#include "engine/types/random_stream.hpp"
#include "tests/kernel/differential/compare.hpp"
#include "tests/support/file_world.hpp"
#include "tools/support/linux_program.hpp"

namespace drydock::test::differential_files_test {
namespace {

using validate::Exchange;
using validate::split;
using validate::Transcript;

constexpr std::int64_t kPage = 4096;

// What the two worlds do differently.
struct Machine {
  std::function<void(const std::string&)> control;  // Takes fail, hang or heal.
  // Returns how long to wait for the command with this index before it counts as blocked.
  std::function<Duration(std::size_t)> patience;
};

// Executes commands in one process, each on a worker of its own.
class Interpreter {
 public:
  Interpreter(Context& context, const Machine& machine, Transcript& transcript)
      : context_(context), machine_(machine), transcript_(transcript), commands_(context.scope) {}

  Task<void> run(std::string line) {
    const std::size_t index = transcript_.size();
    std::string answer = "ok";
    if (line == "fail" || line == "hang" || line == "heal") {
      machine_.control(line);
      if (line == "heal") co_await commands_.join();
      for (const std::size_t blocked : std::exchange(blocked_, {}))
        answer += " " + answers_[blocked];
    } else {
      commands_.spawn(execute_into(line, index));
      const Deadline deadline = context_.clock.now() + machine_.patience(index);
      Result<void> done = co_await done_[index].wait(deadline);
      if (!done) blocked_.push_back(index);
      answer = done ? answers_[index] : "blocks";
    }
    transcript_.push_back(Exchange{line, answer});
  }

 private:
  Task<void> execute_into(std::string line, std::size_t index) {
    Worker& worker = context_.workers.add(std::to_string(index));
    std::string text = "ok";
    const std::vector<std::string> words = split(line, ' ');
    Result<void> result = co_await execute(worker, words, text);
    answers_[index] = result ? text : std::string(name_of(result.error().code()));
    done_[index].set();
  }

  Task<Result<void>> execute(Worker& worker, const std::vector<std::string>& words,
                             std::string& text) {
    FileSystem& files = context_.files;
    const std::string& verb = words[0];
    if (verb == "sync-directory") co_return co_await files.sync_directory(worker, "/");
    const std::string path = "/" + words.at(1).substr(0, 1);
    if (verb == "rename" || verb == "remove") open_.clear();
    if (verb == "rename") co_return co_await files.rename(worker, path, "/" + words.at(2));
    if (verb == "remove") co_return co_await files.remove(worker, path);
    if (!open_.contains(words[1])) {
      const OpenOptions options{.create = verb == "write" ? Create::if_missing : Create::never};
      Result<std::unique_ptr<File>> opened = co_await files.open(worker, path, options);
      if (!opened) co_return opened.error();
      open_[words[1]] = std::move(*opened);
    }
    File& file = *open_[words[1]];
    if (verb == "open") co_return Result<void>();
    if (verb == "fsync") co_return co_await file.sync_all(worker);
    if (verb == "fdatasync") co_return co_await file.sync_data(worker);
    if (verb == "sync-range") co_return co_await file.sync_range(worker, 0, 64 * kPage);
    if (verb == "write") {
      const std::int64_t offset = words.at(2) == "end" ? *file.size() : std::stoi(words[2]) * kPage;
      const SharedBytes page = SharedBytes::copy_of(std::string(kPage, words.at(3)[0]));
      co_return co_await file.write_at(worker, offset, page);
    }
    Result<ByteChain> bytes = co_await file.read_at(worker, 0, 64 * kPage);
    if (!bytes) co_return bytes.error();
    const std::string all = text_of(*bytes);
    text = all.empty() ? "empty" : "";
    for (std::size_t at = 0; at < all.size(); at += kPage) text += all[at] == 0 ? '0' : all[at];
    co_return Result<void>();
  }

  Context& context_;
  const Machine& machine_;
  Transcript& transcript_;
  std::map<std::string, std::unique_ptr<File>> open_;
  std::map<std::size_t, std::string> answers_;
  std::map<std::size_t, Event> done_;
  std::vector<std::size_t> blocked_;
  TaskScope commands_;
};

// Runs the lines that the transcript lacks, up to the next power loss.
Task<void> run_until_power_loss(Context& context, const Machine& machine,
                                const std::vector<std::string>& lines, Transcript& transcript) {
  Interpreter interpreter(context, machine, transcript);
  while (transcript.size() < lines.size() && lines[transcript.size()] != "power-loss") {
    co_await interpreter.run(lines[transcript.size()]);
  }
}

// The job turns periodic commits and writeback off. The simulated scripts end before any is due.
Transcript simulated_transcript(const std::vector<std::string>& lines) {
  FileWorld world;
  sim::DiskFaultId fault{};
  const Machine machine{[&](const std::string& action) {
                          if (action == "heal") world.disk.end(fault);
                          if (action == "fail") fault = world.disk.begin({{}, sim::Failure()});
                          if (action == "hang") fault = world.disk.begin({{}, sim::Hang()});
                        },
                        [](std::size_t) { return Duration::ms(200); }};
  Transcript transcript;
  while (true) {
    sim::SimProcess& process = world.host.spawn("script" + std::to_string(transcript.size()));
    process.attach(std::make_unique<NoNetwork>(), world.files.attach(process));
    process.start([&](Context& context) {
      return run_until_power_loss(context, machine, lines, transcript);
    });
    const std::int64_t limit = world.kernel.now() + Duration::s(60).count_ns();
    ENSURE(world.kernel.run_while_not([&process] { return !process.alive(); }, limit));
    if (transcript.size() == lines.size()) return transcript;
    world.power_cut();
    transcript.push_back({"power-loss", "ok"});
  }
}

void control_disk(const std::string& action) {
  const std::string command = "disk " + action;
  if (std::system(command.c_str()) != 0) throw std::runtime_error(command + " failed");
}

// A slow machine cannot cause a difference: only a command that blocks in the simulator gets a
// short time to show that it does not block here.
Transcript kernel_transcript(const std::vector<std::string>& lines, const Transcript& simulated) {
  const Machine machine{control_disk, [&simulated](std::size_t index) {
                          const bool blocks = simulated.at(index).answer == "blocks";
                          return blocks ? Duration::ms(300) : Duration::s(30);
                        }};
  control_disk("format");
  Transcript transcript;
  while (true) {
    {
      on_linux::LinuxWorld world({.seed = 0});
      on_linux::LinuxProcess& process = world.spawn("script", {.root = job_setting("MOUNT_POINT")});
      process.start([&](Context& context) {
        return run_until_power_loss(context, machine, lines, transcript);
      });
      cli::run_to_end(world, process);
    }
    if (transcript.size() == lines.size()) return transcript;
    control_disk("power-loss");
    transcript.push_back({"power-loss", "ok"});
  }
}

void expect_agreement(const std::string& script) {
  const std::vector<std::string> lines = split(script, ';');
  const Transcript simulated = simulated_transcript(lines);
  const Transcript kernel = kernel_transcript(lines, simulated);
  EXPECT_EQ(first_difference(simulated, kernel), "");
  std::cout << "Compared " << lines.size() << " lines.\n";
}

const std::string kDurable = "write f 0 a; fsync f;";

TEST(Ext4, AgreesOnWhatSurvivesAPowerLoss) {
  expect_agreement(kDurable +
                   "write f 0 b; write f 1 c; write g 0 d; power-loss; read f; read g;"
                   "write f 1 e; sync-range f; power-loss; read f;"
                   "write f 2 f; fdatasync f; power-loss; read f");
  expect_agreement(
      "write f 0 a; write g 0 b; fsync g; power-loss; read f; read g;"
      "write h 0 c; fsync h; rename h g; power-loss; read g; read h;"
      "rename h g; sync-directory; power-loss; read g; read h");
}

TEST(Ext4, AgreesOnAFailedOverwrite) {
  expect_agreement(kDurable +
                   "open f'; write f 0 b; fail; fdatasync f; heal; fdatasync f; fdatasync f';"
                   "fdatasync f'; read f; power-loss; read f");
}

TEST(Ext4, AgreesOnAFailedAppend) {
  expect_agreement(kDurable +
                   "write f 1 b; fail; fsync f; heal; fsync f; read f; power-loss; read f");
}

TEST(Ext4, AgreesThatARenameDoesNotFlushLaterWrites) {
  expect_agreement(kDurable +
                   "write g 0 b; rename f g; write g 1 c; sync-directory; rename g f;"
                   "sync-directory; power-loss; read f");
}

TEST(Ext4, AgreesOnAFailedCommit) {
  expect_agreement(kDurable +
                   "write g 0 b; fail; sync-directory; heal; write h 0 c; read f; power-loss;"
                   "read f; read g");
}

TEST(Ext4, AgreesOnWhatWaitsForAHungDisk) {
  expect_agreement(kDurable +
                   "write g 0 b; fsync g; hang; write f 0 c; write f 1 d; read f; fdatasync f;"
                   "read f; write g 0 e; fsync g; heal; power-loss; read f; read g");
}

// The scripts avoid two cases in which the kernel's answer depends on timing. Every write appends,
// because the fsync after an overwrite commits the journal only if the file's time has changed. A
// rename is surrounded by syncs, because it starts writeback in the background.
std::string generated_script(std::uint64_t seed) {
  RandomStream random(seed, "files");
  std::string script;
  for (char letter = 'a'; letter <= 'z'; ++letter) {
    const auto file = static_cast<char>('f' + random.below(3));
    const auto other = static_cast<char>('f' + (file - 'f' + random.between(1, 2)) % 3);
    const std::string write = fmt::format("write {} end {};", file, letter);
    const std::string commands[] = {
        write,
        write,
        write,
        write + fmt::format("fsync {};", file),
        write + fmt::format("fdatasync {};", file),
        "sync-directory;",
        fmt::format("fsync {0}; rename {0} {1}; sync-directory;", file, other),
        fmt::format("remove {};", file)};
    script += commands[random.below(std::size(commands))];
    if (letter == 'm' || letter == 'z') script += "power-loss; read f; read g; read h;";
  }
  return script;
}

TEST(Ext4, AgreesOnGeneratedOperationsWithPowerLosses) {
  const std::uint64_t seeds = std::stoull(job_setting("FILE_SEEDS"));
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) expect_agreement(generated_script(seed));
}

TEST(Ext4, AMissingFsyncIsADifference) {
  const Transcript simulated = simulated_transcript(split(kDurable + "power-loss; read f", ';'));
  Transcript kernel =
      kernel_transcript(split("write f 0 a; open f; power-loss; read f", ';'), simulated);
  kernel.at(1) = simulated.at(1);
  EXPECT_TRUE(first_difference(simulated, kernel).ends_with("a, but on the kernel not_found"));
}

}  // namespace
}  // namespace drydock::test::differential_files_test
