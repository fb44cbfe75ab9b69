#include "tools/remote/engines.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <charconv>
#include <chrono>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>
#include <thread>

#include "engine/linux/descriptor.hpp"
#include "reports/record/shell_word.hpp"
#include "scenarios/src/drill/drill.hpp"
#include "scenarios/src/readers/input_file.hpp"

namespace drydock::cli {
namespace {

namespace fs = std::filesystem;
using reports::shell_word;
using scenarios::InputError;
using Words = std::vector<std::string>;

constexpr std::chrono::seconds kClientLimit(120);

Words fields_of(const std::string& text, char separator) {
  Words fields;
  std::istringstream stream(text);
  for (std::string field; std::getline(stream, field, separator);) {
    if (!field.empty()) fields.push_back(field);
  }
  return fields;
}

// Returns -1 unless the whole text is a number.
int whole_number(const std::string& text) {
  int number = -1;
  const char* const end = text.data() + text.size();
  return std::from_chars(text.data(), end, number).ptr == end ? number : -1;
}

std::string shell_line(const Words& words) {
  std::string line;
  for (const std::string& each : words) line += (line.empty() ? "" : " ") + shell_word(each);
  return line;
}

// Returns the absolute path of a program on PATH.
std::string client_path(const std::string& name) {
  const char* const path = std::getenv("PATH");
  for (const std::string& folder : fields_of(path == nullptr ? "" : path, ':')) {
    const fs::path file = fs::absolute(folder) / name;
    std::error_code unknown;
    if (fs::is_regular_file(file, unknown) && ::access(file.c_str(), X_OK) == 0) return file;
  }
  throw InputError(
      fmt::format("--on: {} is not on PATH; install it, or use --dry-run to print the job", name));
}

// A client's standard stream. Unlike a pipe, it never blocks the writer.
class MemoryFile {
 public:
  explicit MemoryFile(const std::string& text = "") : file_(::memfd_create("client", MFD_CLOEXEC)) {
    if (!file_ || ::pwrite(file_.get(), text.data(), text.size(), 0) != std::ssize(text)) {
      throw InputError(fmt::format("cannot create a temporary file: {}", std::strerror(errno)));
    }
  }

  int descriptor() const { return file_.get(); }
  std::string text() const {
    std::string all(static_cast<std::size_t>(::lseek(file_.get(), 0, SEEK_END)), '\0');
    const ssize_t count = ::pread(file_.get(), all.data(), all.size(), 0);
    all.resize(static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
    return all;
  }

 private:
  on_linux::OwnedDescriptor file_;
};

// Returns the environment without the variables that would hide Drydock's jobs from squeue, or
// would keep sbatch from returning.
std::vector<char*> client_environment() {
  std::vector<char*> kept;
  for (char** variable = environ; *variable != nullptr; ++variable) {
    const std::string_view text = *variable;
    const bool hides = text.starts_with("SQUEUE_") || text.starts_with("SBATCH_JOB_NAME=") ||
                       text.starts_with("SBATCH_ARRAY_INX=") || text.starts_with("SBATCH_WAIT=") ||
                       text.starts_with("SBATCH_CLUSTERS=");
    if (!hides) kept.push_back(*variable);
  }
  kept.push_back(nullptr);
  return kept;
}

// Runs a client and returns its standard output. If it fails, the error starts with `failure`.
std::string run_client(Words words, const std::string& failure, const std::string& input = "") {
  const std::string program = client_path(words.front());
  std::vector<char*> pointers;
  for (std::string& each : words) pointers.push_back(each.data());
  pointers.push_back(nullptr);
  const MemoryFile in(input);
  const MemoryFile out;
  const MemoryFile errors;
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  ::posix_spawn_file_actions_adddup2(&actions, in.descriptor(), STDIN_FILENO);
  ::posix_spawn_file_actions_adddup2(&actions, out.descriptor(), STDOUT_FILENO);
  ::posix_spawn_file_actions_adddup2(&actions, errors.descriptor(), STDERR_FILENO);
  pid_t child = 0;
  const int error = ::posix_spawn(&child, program.c_str(), &actions, nullptr, pointers.data(),
                                  client_environment().data());
  ::posix_spawn_file_actions_destroy(&actions);
  if (error != 0) throw InputError(program + ": cannot be started: " + std::strerror(error));
  const auto deadline = std::chrono::steady_clock::now() + kClientLimit;
  int status = 0;
  while (::waitpid(child, &status, WNOHANG) == 0) {
    if (std::chrono::steady_clock::now() > deadline) {
      ::kill(child, SIGKILL);
      ::waitpid(child, &status, 0);
      throw InputError(fmt::format("{}: no answer within {} s", failure, kClientLimit.count()));
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  if (status == 0) return out.text();
  // The last lines say the most, because warnings come first.
  Words lines = fields_of(errors.text(), '\n');
  if (lines.size() > 2) lines.erase(lines.begin(), lines.end() - 2);
  if (lines.empty()) lines.emplace_back("it failed without a message");
  throw InputError(fmt::format("{}: {}", failure, fmt::join(lines, "; ")));
}

// The shards are the tasks of a job array. They run this very program in the current directory.
class SlurmEngine : public ShardEngine {
 public:
  SlurmEngine(const RemoteOptions& options, ShardJob job)
      : job_(std::move(job)), options_(options.engine_options) {
    if (options.image || options.volume) {
      throw InputError("--image, --volume: these options apply only to --on kubernetes");
    }
    // The names of the logs are patterns, in which Slurm interprets these characters.
    if (job_.work.find_first_of("%\\\"\n\r") != std::string::npos) {
      throw InputError(fmt::format(
          "--work: Slurm cannot write logs to {}, because it has %, \\, \" or a line break; give "
          "--work another directory",
          shell_word(job_.work)));
    }
    for (const std::string& option : options_) {
      if (!option.starts_with('-') || option.find_first_of("\"\\\n\r") != std::string::npos) {
        throw InputError(
            "--engine-option: must be an option of sbatch, such as --time=60, without \", \\ or a "
            "line break");
      }
      if (option == "--test-only" || option == "--wait" || option == "-W") {
        throw InputError(
            fmt::format("--engine-option: Drydock must submit the shards and wait for them itself; "
                        "leave out {}",
                        option));
      }
      for (const char* own : {"--job-name", "-J", "--array", "-a", "--clusters", "-M"}) {
        if (!option.starts_with(own)) continue;
        throw InputError(fmt::format(
            "--engine-option: with {}, Drydock would not find its shards; leave it out", own));
      }
    }
  }

  std::string job_text(const std::set<int>& shards) const override {
    std::string text = fmt::format(
        "#!/bin/bash\n#SBATCH --job-name={}\n#SBATCH --array={}{}\n#SBATCH --cpus-per-task={}\n"
        "#SBATCH --output=\"{}/shard-%a.log\"\n#SBATCH --open-mode=append\n",
        job_.name, shard_list(shards),
        job_.running_max ? fmt::format("%{}", *job_.running_max) : "", job_.cores, job_.work);
    for (const std::string& option : options_) text += fmt::format("#SBATCH \"{}\"\n", option);
    return text + fmt::format("cd {} || exit\nexec {} {} --as-shard=\"$SLURM_ARRAY_TASK_ID\"\n",
                              shell_word(fs::current_path().string()), shell_word(program_),
                              shell_line(job_.arguments));
  }

  void check_installed() const override {
    client_path("sbatch");
    client_path("squeue");
  }

  std::string submit(const std::set<int>& shards) const override {
    const std::string id =
        run_client({"sbatch", "--parsable"}, "sbatch did not accept the job", job_text(shards));
    return id.substr(0, id.find_first_of(";\n"));
  }

  Queue queue() const override {
    const std::string listing = run_client(
        {"squeue", "--noheader", "--all", "--array", "--name=" + job_.name, "--format=%K|%T|%r"},
        "squeue cannot list the jobs");
    Queue found;
    for (const std::string& line : fields_of(listing, '\n')) {
      const Words fields = fields_of(line, '|');
      if (fields.size() < 3) continue;
      found.shards.insert(whole_number(fields[0]));
      if (fields[1] != "PENDING") {
        ++found.running;
      } else if (fields[2] != "None") {
        found.reason = fields[2];
      }
    }
    return found;
  }

  std::string cancel_command() const override { return "scancel --name=" + job_.name; }

  std::string log_hint(int shard) const override {
    const std::string file = fmt::format("{}/shard-{}.log", job_.work, shard);
    std::ifstream log(file);
    if (!log) return "it left no log, so check that the nodes can write to " + job_.work;
    std::string last;
    for (std::string line; std::getline(log, line);) {
      if (!line.empty()) last = line;
    }
    return last.empty() ? file + " is empty" : fmt::format("{} ends with: {}", file, last);
  }

 private:
  ShardJob job_;
  Words options_;
  std::string program_ = fs::read_symlink("/proc/self/exe");
};

// The shards are the pods of an Indexed Job. They mount a volume at the path where this process has
// it, so that every path means the same to them.
class KubernetesEngine : public ShardEngine {
 public:
  KubernetesEngine(const RemoteOptions& options, ShardJob job)
      : job_(std::move(job)), options_(options.engine_options), image_(options.image.value_or("")) {
    const std::string volume = options.volume.value_or("");
    const std::size_t colon = volume.find(':');
    claim_ = volume.substr(0, colon);
    if (image_.empty() || claim_.empty()) {
      throw InputError(
          "--on kubernetes: give --image with this build of drydock, and --volume with a shared "
          "PersistentVolumeClaim; see docs/reference/many-machines.md");
    }
    if (claim_.contains('/')) {
      throw InputError(
          fmt::format("--volume {}: must start with the name of a PersistentVolumeClaim, as in "
                      "shared:/mnt/shared",
                      volume));
    }
    std::error_code error;
    mount_ = fs::canonical(colon == std::string::npos ? "." : volume.substr(colon + 1), error);
    if (error || !mount_.has_relative_path()) {
      throw InputError(fmt::format(
          "--volume {}: name the directory, other than /, where the claim is mounted here",
          volume));
    }
    check_on_volume(fs::current_path());
    check_on_volume(job_.work);
    for (const auto& [name, digest] : readers::files_read()) check_on_volume(name);
  }

  std::string job_text(const std::set<int>& shards) const override {
    const std::string numbers = fmt::format("{}", fmt::join(shards, ","));
    Words arguments;
    for (const std::string& argument : job_.arguments) {
      std::string& escaped = arguments.emplace_back();  // The kubelet would expand $(NAME).
      for (const char c : argument) escaped.append(c == '$' ? 2 : 1, c);
    }
    arguments.push_back("--as-shard=" + numbers + ":$(JOB_COMPLETION_INDEX)");
    const Tree container = {
        {"name", "drydock"},
        {"image", image_},
        {"command", Words{"drydock"}},
        {"args", arguments},
        {"workingDir", fs::current_path().string()},
        {"resources", {{"requests", {{"cpu", std::to_string(job_.cores)}}}}},
        {"securityContext",
         {{"allowPrivilegeEscalation", false}, {"capabilities", {{"drop", Words{"ALL"}}}}}},
        {"volumeMounts", Tree::array({{{"name", "work"}, {"mountPath", mount_.string()}}})}};
    const Tree pod = {
        {"restartPolicy", "Never"},
        {"automountServiceAccountToken", false},
        {"securityContext",
         {{"runAsUser", ::getuid()},
          {"runAsGroup", ::getgid()},
          {"runAsNonRoot", ::getuid() != 0},
          {"seccompProfile", {{"type", "RuntimeDefault"}}}}},
        {"containers", Tree::array({container})},
        {"volumes",
         Tree::array({{{"name", "work"}, {"persistentVolumeClaim", {{"claimName", claim_}}}}})}};
    const Tree labels = {{kLabel, job_.name}};
    const Tree manifest = {
        {"apiVersion", "batch/v1"},
        {"kind", "Job"},
        {"metadata",
         {{"generateName", job_.name + "-"},
          {"labels", labels},
          {"annotations", {{kShards, numbers}}}}},
        {"spec",
         {{"completionMode", "Indexed"},
          {"completions", shards.size()},
          {"parallelism",
           std::min<std::int64_t>(std::ssize(shards), job_.running_max.value_or(INT32_MAX))},
          // A failed pod does not stop the others, and only Drydock counts the attempts.
          {"backoffLimitPerIndex", 0},
          {"ttlSecondsAfterFinished", kKeepFinishedSeconds},
          {"template", {{"metadata", {{"labels", labels}}}, {"spec", pod}}}}}};
    try {
      return manifest.dump(2, ' ', true) + "\n";
    } catch (const Tree::type_error&) {
      throw InputError("--on kubernetes: an argument or a path is not valid UTF-8; rename it");
    }
  }

  void check_installed() const override { client_path("kubectl"); }

  std::string submit(const std::set<int>& shards) const override {
    const std::string name = run_client(kubectl({"create", "--filename=-", "--output=name"}),
                                        "kubectl did not accept the job", job_text(shards));
    return name.substr(0, name.find('\n'));
  }

  Queue queue() const override {
    const std::string listing = run_client(
        kubectl({"get", "jobs,pods", selector(), "--output=json"}), "kubectl cannot list the jobs");
    Queue found;
    try {
      const Tree list = Tree::parse(listing);
      for (const Tree& item : list.at("items")) {
        const Tree status = item.value("status", Tree::object());
        if (item.at("kind") == "Job") {
          add_job(item.at("metadata"), status, found);
        } else {
          add_pod(status, found);
        }
      }
    } catch (const Tree::exception&) {
      throw InputError("kubectl did not answer with a list of jobs; check --engine-option");
    }
    return found;
  }

  std::string cancel_command() const override {
    return shell_line(kubectl({"delete", "jobs", selector()}));
  }

  std::string log_hint(int /*shard*/) const override {
    return "see " + shell_line(kubectl({"logs", "--prefix", selector()}));
  }

 private:
  using Tree = nlohmann::ordered_json;
  static constexpr const char* kLabel = "drydock/work";
  static constexpr const char* kShards = "drydock/shards";  // The shard of each completion index.
  static constexpr int kKeepFinishedSeconds = 24 * 3'600;

  // Both the path as it is written and the target of its links must be on the volume.
  void check_on_volume(const fs::path& path) const {
    std::error_code unknown;
    for (const fs::path& form :
         {fs::absolute(path).lexically_normal(), fs::weakly_canonical(path, unknown)}) {
      const fs::path below = form.lexically_relative(mount_);
      if (!below.empty() && *below.begin() != "..") continue;
      throw InputError(fmt::format(
          "{}: is outside {}, so the pods cannot reach it; use a path on the volume of --volume",
          path.string(), mount_.string()));
    }
  }

  std::string selector() const { return fmt::format("--selector={}={}", kLabel, job_.name); }

  Words kubectl(const Words& words) const {
    Words all = {"kubectl"};
    all.insert(all.end(), options_.begin(), options_.end());
    all.insert(all.end(), words.begin(), words.end());
    return all;
  }

  static void add_job(const Tree& metadata, const Tree& status, Queue& found) {
    if (metadata.contains("deletionTimestamp")) return;
    for (const Tree& condition : status.value("conditions", Tree::array())) {
      const bool ends = condition.at("type") == "Complete" || condition.at("type") == "Failed";
      if (ends && condition.at("status") == "True") return;
    }
    Words shards = fields_of(metadata.at("annotations").at(kShards).get<std::string>(), ',');
    // These are lists such as "0,3-5".
    const std::string ended =
        status.value("completedIndexes", "") + "," + status.value("failedIndexes", "");
    for (const std::string& range : fields_of(ended, ',')) {
      const int first = std::max(whole_number(range.substr(0, range.find('-'))), 0);
      const int last = whole_number(range.substr(range.find('-') + 1));
      for (int i = first; i <= last && i < std::ssize(shards); ++i) {
        shards[static_cast<std::size_t>(i)].clear();
      }
    }
    for (const std::string& shard : shards) {
      if (!shard.empty()) found.shards.insert(whole_number(shard));
    }
  }

  static void add_pod(const Tree& status, Queue& found) {
    const std::string phase = status.value("phase", "");
    if (phase == "Running") ++found.running;
    if (phase != "Pending") return;
    for (const char* place :
         {"/conditions/0/reason", "/containerStatuses/0/state/waiting/reason"}) {
      found.reason = status.value(Tree::json_pointer(place), found.reason);
    }
  }

  ShardJob job_;
  Words options_;
  std::string image_;
  std::string claim_;
  fs::path mount_;
};

}  // namespace

std::unique_ptr<ShardEngine> shard_engine(const RemoteOptions& options, const ShardJob& job) {
  for (const std::string& option : options.engine_options) {
    // The client would get "-p short" as one word, and look for the partition " short".
    if (!option.starts_with('-') || option.find(' ') >= option.find('=')) continue;
    throw InputError(fmt::format(
        "--engine-option: {} has a space; write each option as --engine-option=--NAME=VALUE",
        shell_word(option)));
  }
  if (options.engine == "slurm") return std::make_unique<SlurmEngine>(options, job);
  return std::make_unique<KubernetesEngine>(options, job);
}

// Slurm gives the number itself. Kubernetes counts from 0, so it gives "2,5,7:INDEX".
int selected_shard(const std::string& as_shard, int count) {
  const std::size_t colon = as_shard.find(':');
  const Words shards = fields_of(as_shard.substr(0, colon), ',');
  const int index = colon == std::string::npos ? 0 : whole_number(as_shard.substr(colon + 1));
  const bool listed = index >= 0 && index < std::ssize(shards);
  const int shard = listed ? whole_number(shards[static_cast<std::size_t>(index)]) : -1;
  if (shard >= 1 && shard <= count) return shard;
  throw InputError(fmt::format("--as-shard: '{}' selects no shard from 1 to {}", as_shard, count));
}

std::string shard_list(const std::set<int>& shards) {
  std::string text;
  for (const int shard : shards) {
    if (!shards.contains(shard - 1)) {
      text += fmt::format("{}{}", text.empty() ? "" : ",", shard);
    } else if (!shards.contains(shard + 1)) {
      text += fmt::format("-{}", shard);
    }
  }
  return text;
}

}  // namespace drydock::cli
