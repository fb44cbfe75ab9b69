#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <sstream>

#include "scenarios/src/drill/conf_findings.hpp"
#include "scenarios/src/drill/jvm_options.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/readers/sources.hpp"
#include "sim/profiles/quantity.hpp"

namespace drydock::readers {
namespace {

constexpr auto kSizeFlags = std::to_array<std::pair<std::string_view, const char*>>(
    {{"-Xmx", "jvm/heap"},
     {"-XX:MaxHeapSize=", "jvm/heap"},
     {"-Xmn", "jvm/young"},
     {"-XX:MaxNewSize=", "jvm/young"},
     {"-XX:MaxDirectMemorySize=", "jvm/direct"}});

[[noreturn]] void refuse_flags(const std::string& place, const std::string& why) {
  refuse_input(place + ": " + why);
}

// HotSpot accepts digits with an optional k, m, g or t.
std::string flag_size(const std::string& place, const std::string& flag, std::string_view size) {
  const std::string_view unit =
      size.substr(std::min(size.find_first_not_of("0123456789"), size.size()));
  const auto bytes = scenarios::parse_size(unit.empty() ? fmt::format("{}B", size) : size);
  if (!bytes || unit.size() > 1 || !std::string_view("kKmMgGtT").contains(unit)) {
    refuse_flags(place, flag + " has no size that the JVM accepts; write one such as 8g or 512m");
  }
  return sim::text_of(sim::ProfileUnit::size, *bytes);
}

std::vector<std::string> words_of(std::string line) {
  // The quoted value of a property is dropped, because it may be a password that contains blanks.
  for (std::size_t at = 0; (at = line.find("-D", at)) != line.npos; at += 2) {
    const std::size_t equals = line.find_first_of("= ", at);
    if (equals >= line.size() - 1 || line[equals] != '=') continue;
    const char quote = line[equals + 1];
    const std::size_t end =
        quote == '"' || quote == '\'' ? line.find(quote, equals + 2) : line.npos;
    if (end != line.npos && end > equals + 2 && line[equals + 2] != ',' && line[equals + 2] != ' ')
      line.erase(equals + 1, end - equals);
  }
  // /proc/PID/cmdline separates words with NUL. YAML and JSON lists have commas and brackets.
  std::ranges::replace_if(
      line, [](char c) { return c == '\0' || std::string_view("\"',[]").contains(c); }, ' ');
  std::vector<std::string> words;
  std::istringstream stream(line);
  for (std::string word; stream >> word && !word.starts_with('#');) {
    // The first flag of JAVA_OPT=-Xmx8g follows the variable's name.
    if (!word.starts_with('-') && word.contains("=-")) word.erase(0, word.find("=-") + 1);
    words.push_back(word);
  }
  return words;
}

// Returns the version in a path such as /usr/lib/jvm/java-17-openjdk/bin/java, or 0.
int jdk_in(const std::string& word) {
  const int major = word.ends_with("/bin/java") ? jdk_named_in(word) : 0;
  return std::ranges::count(scenarios::kKnownJdks, major) > 0 ? major : 0;
}

// Returns the text of jvm/options. The output of `jcmd PID VM.flags` has flags that the JVM has
// chosen itself, and it lacks properties and the options for modules.
std::string options_among(std::vector<std::string> words) {
  const auto has = [&words](const auto& test) { return std::ranges::any_of(words, test); };
  const bool is_command = has([](const std::string& word) {
    return word == "java" || word.ends_with("/java") || word.ends_with(".BrokerStartup");
  });
  const bool is_dump = !is_command && has([](const std::string& word) {
    return word.starts_with("-XX:InitialHeapSize=");
  });
  // Without -ww, ps cuts a line short, possibly within an option.
  const bool is_cut =
      is_command && !has([](const std::string& word) { return word.ends_with("Startup"); });
  if (is_cut) words.pop_back();
  std::erase_if(words, [is_dump](const std::string& word) {
    return word == "-XX:MaxDirectMemorySize=0" ||
           (is_dump && !word.starts_with("-XX:MaxDirectMemorySize="));
  });
  std::vector<std::string> options = scenarios::storable_jvm_options(words);
  if (is_command || is_dump) options.insert(options.begin(), scenarios::kOwnJavaCommand);
  if (is_dump || is_cut) options.emplace_back(scenarios::kUnseenJvmOptions);
  return fmt::to_string(fmt::join(options, " "));
}

}  // namespace

int jdk_named_in(const std::string& text) {
  constexpr int kMajorMax = 60;
  for (const std::string_view name : {"java", "jdk", "jre", "temurin", "corretto", "zulu"}) {
    for (std::size_t at = 0; (at = text.find(name, at)) != std::string::npos;) {
      std::string_view rest = std::string_view(text).substr(at += name.size());
      if (rest.find_first_of("-_:") == 0) rest.remove_prefix(1);
      if (rest.starts_with("1.")) rest.remove_prefix(2);
      int major = 0;
      std::from_chars(rest.data(), rest.data() + rest.size(), major);
      if (major >= 8 && major <= kMajorMax) return major;
    }
  }
  return 0;
}

void read_jvm_flags(const std::string& file, const std::string& text, ClusterInput& findings) {
  std::map<std::string, SourcedValue>& values = findings.values;
  values["jvm/pre_touch"] = {"false", file + ": no -XX:+AlwaysPreTouch"};
  std::vector<std::string> others;
  std::vector<std::string> words;
  int number = 0;
  int heap_line = 0;
  for (const std::string& line : trimmed_lines(text)) {
    const std::string place = fmt::format("{}:{}", file, ++number);
    if (line.starts_with("if ")) {
      refuse_flags(
          place,
          "a script chooses its flags when it runs; use the output of `ps -ww -o args= -p PID`");
    }
    for (const std::string& word : words_of(line)) {
      words.push_back(word);
      const auto flag = std::ranges::find_if(
          kSizeFlags, [&word](const auto& each) { return word.starts_with(each.first); });
      const std::string source = fmt::format("{}: {}", place, word);
      if (flag != kSizeFlags.end()) {
        if (flag->second == std::string_view("jvm/heap")) {
          if (heap_line != 0 && heap_line != number) {
            refuse_flags(place,
                         fmt::format("line {} has a heap size too; keep only the broker's flags",
                                     heap_line));
          }
          heap_line = number;
        }
        values[flag->second] = {
            flag_size(place, word, std::string_view(word).substr(flag->first.size())), source};
      } else if (word == "-XX:+AlwaysPreTouch" || word == "-XX:-AlwaysPreTouch") {
        values["jvm/pre_touch"] = {word.contains('+') ? "true" : "false", source};
      } else if (const int jdk = jdk_in(word)) {
        values.emplace(scenarios::kJdkName, SourcedValue{std::to_string(jdk), source});
      } else if (word.ends_with("/bin/java") && !values.contains(scenarios::kJdkName)) {
        scenarios::add_once(findings.ignored, place +
                                                  ": the path of java does not name JDK 8, 11, 17, "
                                                  "21 or 25; give the nearest with --jdk");
      } else if (word.starts_with("-X") || word.starts_with("-D")) {
        // A value may be a password, so only the name is kept.
        scenarios::add_once(others, std::string(scenarios::name_of_jvm_option(word)));
      }
    }
  }
  if (heap_line == 0) {
    refuse_flags(file, "has no -Xmx or -XX:MaxHeapSize; use the output of `jcmd PID VM.flags`");
  }
  values[scenarios::kJvmOptionsName] = {options_among(std::move(words)), file};
  const auto direct = values.find("jvm/direct");
  if (direct == values.end() || scenarios::parse_size(direct->second.text) == 0) {
    values["jvm/direct"] = {values["jvm/heap"].text, file + ": the JVM's default, the heap size"};
  }
  // The simulated heap has its full size from the start.
  const std::string& heap = values["jvm/heap"].source;
  std::erase(others, "-Xms" + heap.substr(heap.rfind("-X") + 4));
  if (!others.empty()) {
    findings.ignored.push_back(fmt::format("{}: not simulated: {}", file, fmt::join(others, " ")));
  }
}

}  // namespace drydock::readers
