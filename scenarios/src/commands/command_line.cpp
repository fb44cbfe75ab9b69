#include "scenarios/src/commands/command_line.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cstring>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "scenarios/src/drill/placeholders.hpp"

namespace drydock::scenarios {
namespace {

namespace fs = std::filesystem;

constexpr const char* kSystemPath = "/usr/local/bin:/usr/bin:/bin";
// Antithesis's SDKs write to the file that one variable names, and scripts to sdk.jsonl in the
// directory that another one names.
constexpr const char* kAssertionDirectory = "/dev/drydock";
constexpr const char* kAssertionFile = "/dev/drydock/sdk.jsonl";
constexpr int kIdsOfHost = 10'000;
constexpr std::uintmax_t kTemplateBytesMax = 1 << 20;
// A JVM that a script starts gets these through JAVA_TOOL_OPTIONS. They fit every JDK and
// collector.
constexpr const char* kScriptJvmOptions =
    "-Xbatch -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Djava.net.preferIPv4Stack=true";

std::string normal_path(const fs::path& path) {
  std::string text = path.lexically_normal();
  if (text.size() > 1 && text.ends_with('/')) text.pop_back();
  return text;
}

bool is_executable_file(const fs::path& path) {
  std::error_code unknown;
  return fs::is_regular_file(path, unknown) && ::access(path.c_str(), X_OK) == 0;
}

std::vector<std::string> parts_of_list(const std::string& list) {
  std::vector<std::string> parts;
  std::istringstream stream(list);
  for (std::string part; std::getline(stream, part, ':');) parts.push_back(part);
  std::erase(parts, "");
  return parts;
}

bool is_at_or_in(const std::string& path, const std::string& directory) {
  return path == directory || path.starts_with(directory + "/");
}

class CommandFinder {
 public:
  // `key` is the place of `words` in the program, such as "/run".
  CommandFinder(const Drill& drill, const CommandSpec& spec, const CommandMeans& means,
                const std::vector<std::string>& words, std::string key)
      : drill_(drill), spec_(spec), means_(means), words_(words), key_(std::move(key)) {}

  CommandLine find(const std::map<std::string, std::string>& secrets) {
    line_.arguments.assign(words_.begin() + 1, words_.end());
    if (words_.front() == "java") {
      find_java();
    } else if (words_.front() == "mqadmin") {
      find_mqadmin();
    } else {
      find_executable();
    }
    line_.options.directory = kCommandDirectory;
    for (std::size_t i = 0; i < spec_.files.size(); ++i)
      keep_template(show(spec_.files[i], fmt::format("/files/{}", i)));
    for (std::size_t i = 0; i < words_.size(); ++i)
      find_variables(words_[i], fmt::format("{}/{}", key_, i), secrets);
    for (const auto& [name, value] : spec_.environment)
      find_variables(value, "/environment/" + name, secrets);
    find_unlisted_file();
    return std::move(line_);
  }

 private:
  [[noreturn]] void refuse(const std::string& place, const std::string& why) const {
    throw InputError(drill_.source.at("/programs/" + spec_.name + place) + ": " + why);
  }

  fs::path real_path(const std::string& path) const {
    return fs::absolute(fs::path(drill_.application.directory) / path);
  }

  // Makes a real file or directory visible, and returns the name that the program has for it.
  std::string show(const std::string& path, const std::string& place) {
    std::error_code unknown;
    const fs::path real = real_path(path);
    if (::access(real.c_str(), R_OK) != 0) {
      refuse(place, fmt::format("{} cannot be read ({}); build it, or correct the path or "
                                "program_directory",
                                normal_path(fs::path(drill_.application.directory) / path),
                                std::strerror(errno)));
    }
    std::string shown = normal_path(fs::path(kCommandDirectory) / path);
    const bool is_absolute = path.starts_with('/');
    if (shown == "/" || shown == "/tmp" ||
        (!is_absolute && !is_at_or_in(shown, "/home") &&
         std::ranges::any_of(line_.options.system_paths, [&](const std::string& system) {
           return is_at_or_in(shown, system);
         })))
      refuse(place, "would hide " + shown +
                        " from the program; name only what it reads, or give an absolute path");
    if (is_absolute) {
      line_.options.real_paths.push_back(shown);
    } else {
      line_.options.renamed[shown] = fs::canonical(real, unknown);
    }
    if (fs::is_regular_file(real, unknown)) line_.files[shown] = real;
    return shown;
  }

  void keep_template(const std::string& shown) {
    std::error_code unknown;
    const auto file = line_.files.find(shown);
    if (file == line_.files.end() || fs::file_size(file->second, unknown) > kTemplateBytesMax)
      return;
    std::ostringstream text;
    text << std::ifstream(file->second).rdbuf();
    if (text.view().contains("${")) line_.templates[shown] = text.str();
  }

  // An interpreter outside the system's directories needs the rest of its installation.
  void find_executable() {
    const std::string& name = words_.front();
    sim::traced::Options& options = line_.options;
    options.compute_limit = Duration::s(120);
    options.environment.push_back(std::string("JAVA_TOOL_OPTIONS=") + kScriptJvmOptions);
    if (name.contains('/')) {
      options.executable = show(name, key_ + "/0");
      if (!is_executable_file(real_path(name)))
        refuse(key_ + "/0",
               name + " is not an executable file; use chmod +x, or name its interpreter first");
    }
    const auto own = spec_.environment.find("PATH");
    const std::string search =
        fmt::format("{}:{}", own == spec_.environment.end() ? kSystemPath : own->second,
                    means_.variable("PATH").value_or(""));
    for (const std::string& directory : parts_of_list(search)) {
      const fs::path path = fs::path(directory) / name;
      if (!options.executable.empty() || !path.is_absolute() || !is_executable_file(path)) continue;
      line_.files[options.executable = normal_path(path)] = path;
      for (const fs::path& each : {fs::path(options.executable), fs::canonical(path)}) {
        if (const fs::path prefix = each.parent_path().parent_path();
            prefix != "/" && prefix != "/tmp")
          options.real_paths.push_back(prefix);
      }
    }
    if (options.executable.empty())
      refuse(key_ + "/0",
             fmt::format("'{0}' is not in PATH; install it, or write ./{0} for a file of "
                         "your own. Each argument is an item of the list",
                         name));
    options.arguments = {options.executable};
  }

  void find_java() {
    line_.options = application_jvm(line_.jdk.emplace(means_.jdk()));
    std::vector<std::string>& words = line_.arguments;
    for (std::size_t i = 0; i + 1 < words.size() && words[i].starts_with('-'); ++i) {
      const std::string place = fmt::format("{}/{}", key_, i + 2);
      if (words[i] == "-jar") {
        line_.jar = words[i + 1] = show(words[i + 1], place);
        if (!line_.files.contains(line_.jar)) refuse(place, "must be a file");
        break;
      }
      if (words[i] == "-cp" || words[i] == "-classpath" || words[i] == "--class-path") {
        for (const std::string& entry : parts_of_list(words[++i])) {
          if (entry != "." && entry != "*")
            show(entry.ends_with("/*") ? entry.substr(0, entry.size() - 2) : entry, place);
        }
      }
      // The JVM refuses two collectors, and the tracer needs the serial one.
      if (words[i].starts_with("-XX:+Use") && words[i].ends_with("GC"))
        words[i] = "-XX:+UseSerialGC";
    }
  }

  void find_mqadmin() {
    if (drill_.name_servers.empty())
      refuse(key_ + "/0", "mqadmin needs a name server; add /topology/name_servers");
    const RocketMqInstall install = means_.rocketmq(drill_);
    sim::traced::Options& jvm = line_.options = application_jvm(line_.jdk.emplace(install.jdk));
    add_rocketmq_jars(install, jvm);
    // RocketMQ 4 needs the first file.
    const std::string logging = fmt::format("{}/conf/logback_tools.xml", kShownHome);
    jvm.texts[logging] = home_files().at("conf/logback_client.xml");
    jvm.texts[fmt::format("{}/conf/tools.yml", kShownHome)] = "";
    jvm.arguments.insert(jvm.arguments.end(), {"-Drmq.logback.configurationFile=" + logging,
                                               "org.apache.rocketmq.tools.command.MQAdminStartup"});
  }

  void find_variables(const std::string& text, const std::string& place,
                      const std::map<std::string, std::string>& secrets) {
    substituted(text, [&](const std::string& placeholder) {
      if (!placeholder.starts_with(kVariablePrefix)) return std::nullopt;
      const std::string name = placeholder.substr(kVariablePrefix.size());
      const std::optional<std::string> value =
          secrets.contains(name) ? secrets.at(name) : means_.variable(name);
      if (!value)
        refuse(place, fmt::format("needs a secret; set the environment variable {} to it", name));
      line_.variables[placeholder] = *value;
      return std::nullopt;
    });
  }

  // Such a file is not shown unasked, because it could be a database of an earlier real run.
  void find_unlisted_file() {
    for (const std::string& word : line_.arguments) {
      std::error_code unknown;
      const std::string shown = normal_path(fs::path(kCommandDirectory) / word);
      const auto has_it = [&shown](const std::string& root) { return is_at_or_in(shown, root); };
      const sim::traced::Options& options = line_.options;
      if (!fs::is_regular_file(real_path(word), unknown) ||
          std::ranges::any_of(options.renamed, has_it,
                              [](const auto& each) { return each.first; }) ||
          std::ranges::any_of(options.real_paths, has_it) ||
          std::ranges::any_of(options.system_paths, has_it))
        continue;
      line_.hint = fmt::format("It cannot see your {}; add that to its files.", word);
      return;
    }
  }

  const Drill& drill_;
  const CommandSpec& spec_;
  const CommandMeans& means_;
  const std::vector<std::string>& words_;
  std::string key_;
  CommandLine line_;
};

}  // namespace

CommandLine find_command(const Drill& drill, const CommandSpec& spec,
                         const std::map<std::string, std::string>& secrets,
                         const CommandMeans& means) {
  CommandLine line = CommandFinder(drill, spec, means, spec.run, "/run").find(secrets);
  if (spec.stop_signal != 0) line.options.stop_signal = spec.stop_signal;
  line.options.signals_all = spec.signals_all;
  return line;
}

CommandLine find_readiness(const Drill& drill, const CommandSpec& spec,
                           const std::map<std::string, std::string>& secrets,
                           const CommandMeans& means) {
  return CommandFinder(drill, spec, means, spec.ready_command, "/ready/run").find(secrets);
}

sim::traced::Options application_jvm(const Jdk& jdk) {
  sim::traced::Options jvm = jvm_profile(jdk, JvmUse::application);
  std::ranges::move(java_options(jdk), std::back_inserter(jvm.arguments));
  jvm.directory = kCommandDirectory;
  return jvm;
}

sim::traced::Options options_of(const CommandLine& line, const CommandProgram& command) {
  const auto in_files = [&command](const std::string& name) {
    const auto value = command.values.find(name);
    return value == command.values.end() ? std::nullopt : std::optional(value->second);
  };
  const auto anywhere = [&](const std::string& name) {
    return line.variables.contains(name) ? line.variables.at(name) : in_files(name);
  };
  sim::traced::Options options = line.options;
  for (const std::string& word : line.arguments)
    options.arguments.push_back(substituted(word, anywhere));
  for (const auto& [name, text] : line.templates) {
    if (std::string filled = substituted(text, in_files); filled != text)
      options.texts[name] = std::move(filled);
  }
  options.texts["/etc/hosts"] = command.hosts;
  options.texts[options.report_file = kAssertionFile] = "";
  // RocketMQ's Go client names itself IP@PID, but it cannot find its address without netlink.
  const std::string& address = command.values.at(command.spec.name + std::string(kAddressSuffix));
  options.least_id = kIdsOfHost * std::stoi(address.substr(address.rfind('.') + 1));
  std::map<std::string, std::string> environment = {
      {"PATH", kSystemPath},
      {"HOME", "/"},
      {"TZ", "UTC0"},
      {"PYTHONUNBUFFERED", "1"},
      {"ANTITHESIS_OUTPUT_DIR", kAssertionDirectory},
      {"ANTITHESIS_SDK_LOCAL_OUTPUT", kAssertionFile}};
  if (const std::string& servers = command.values.at(kNameServersPlaceholder); !servers.empty())
    environment["NAMESRV_ADDR"] = servers;
  for (const std::string& entry : std::exchange(options.environment, {}))
    environment[entry.substr(0, entry.find('='))] = entry.substr(entry.find('=') + 1);
  for (const auto& [name, value] : command.spec.environment) {
    const bool appends = name == "JAVA_TOOL_OPTIONS" && environment.contains(name);
    environment[name] = (appends ? environment[name] + " " : "") + substituted(value, anywhere);
  }
  for (const auto& [name, value] : environment)
    options.environment.push_back(fmt::format("{}={}", name, value));
  return options;
}

}  // namespace drydock::scenarios
