#include "scenarios/src/readers/container_jvm.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <sstream>

#include "scenarios/src/drill/jvm_options.hpp"
#include "scenarios/src/readers/shell_text.hpp"
#include "scenarios/src/readers/sources.hpp"

namespace drydock::readers {
namespace {

using OptionWords = std::vector<std::string>;

bool is_set_by_script(std::string_view option) {
  return option.starts_with("-XX:") &&
         std::ranges::any_of(
             std::array{"MaxDirectMemorySize", "SoftRefLRUPolicyMSPerMB",
                        "OmitStackTraceInFastThrow", "UseLargePages", "UseBiasedLocking", "UseG1GC",
                        "G1HeapRegionSize", "G1ReservePercent", "InitiatingHeapOccupancyPercent"},
             [option](const char* name) { return option.contains(name); });
}

bool is_malformed_heap_option(std::string_view word) {
  for (const std::string_view start :
       {"-Xmn", "-XX:NewSize=", "-XX:MaxNewSize=", "-XX:MaxHeapSize=", "-XX:InitialHeapSize="}) {
    if (!word.starts_with(start)) continue;
    const std::size_t unit = word.find_first_not_of("0123456789", start.size());
    if (unit == std::string_view::npos) return word == start;
    return unit == start.size() || unit + 1 < word.size() ||
           !std::string_view("kKmMgGtT").contains(word[unit]);
  }
  return word == "-XX:AlwaysPreTouch";
}

}  // namespace

// The JVM reads its own variables before and after the command line. runbroker.sh puts its options
// after JAVA_OPT, and JAVA_OPT_EXT after those.
std::string started_jvm_options(const OptionWords& command,
                                const std::map<std::string, SourcedValue>& variables,
                                bool official_image) {
  OptionWords words;
  const auto take = [&](const std::string& name) {
    std::istringstream text(variables.contains(name) ? variables.at(name).text : "");
    for (std::string word; text >> word;) {
      // Only the launcher takes a value as a word of its own. The JVM refuses an empty one too.
      const bool lacks_value = word.starts_with("--add-") && !word.contains('=') &&
                               (name == "JAVA_TOOL_OPTIONS" || name == "_JAVA_OPTIONS");
      words.push_back(lacks_value ? word + "=" : word);
    }
  };
  const bool own_command = !command.empty() && command[0] == "java";
  take("JAVA_TOOL_OPTIONS");
  if (!official_image) take("JDK_JAVA_OPTIONS");  // JDK 8 ignores it.
  if (own_command) {
    std::ranges::copy(command, std::back_inserter(words));
  } else {
    take("JAVA_OPT");
    std::erase_if(words, is_set_by_script);
    take("HEAP_OPTS");
    take("JAVA_OPT_EXT");
  }
  take("_JAVA_OPTIONS");
  OptionWords options = scenarios::storable_jvm_options(words);
  if (own_command) options.insert(options.begin(), scenarios::kOwnJavaCommand);
  return fmt::to_string(fmt::join(options, " "));
}

std::string flaw_in_jvm_words(const std::map<std::string, SourcedValue>& variables) {
  for (const std::string name : {"JAVA_OPT", "JAVA_OPT_EXT"}) {
    if (!variables.contains(name) || variables.at(name).text.contains(kUnknownText)) continue;
    std::istringstream text(variables.at(name).text);
    std::string before;
    for (std::string word; text >> word; before = word) {
      const bool is_value = (before.starts_with("--") && !before.contains('=')) ||
                            before == "-cp" || before == "-classpath";
      // The word may be a part of a secret, so it is not shown.
      if (!is_value && !word.starts_with('-') && !word.starts_with('@'))
        return name + " has a word that is no option";
      if (is_malformed_heap_option(word)) return name + " has a malformed option for the heap";
    }
  }
  return "";
}

void add_container_jvm(const SourcedValue& image, bool official_image, const SourcedValue& options,
                       ClusterInput& input) {
  // A flag or the file of --jvm replaces what the containers say.
  const int named = input.values.contains(scenarios::kJdkName) ? 0 : jdk_named_in(image.text);
  const int jdk = named == 0 && official_image ? scenarios::kKnownJdks.front() : named;
  const std::string own_options = input.values.contains("jvm/pre_touch") ? "" : options.text;
  if (const auto& first = input.first_jvm) {
    const bool other_jdk = std::max(first->first, 8) != std::max(jdk, 8);
    if (other_jdk || first->second != own_options)
      input.notes.add(reports::NoteKind::difference,
                      fmt::format("The brokers have different {}, but the runs give all of them "
                                  "those of the first one. Test each kind on its own.",
                                  other_jdk ? "JDKs" : "JVM options"));
    return;
  }
  input.first_jvm = {jdk, own_options};
  if (!own_options.empty()) input.values.emplace(scenarios::kJvmOptionsName, options);
  if (jdk == 0) return;
  const int known = *std::prev(std::ranges::upper_bound(scenarios::kKnownJdks, jdk));
  input.values.emplace(scenarios::kImageJdkName,
                       SourcedValue{std::to_string(known), image.source + ": image"});
  if (known != jdk)
    input.notes.add(reports::NoteKind::difference,
                    fmt::format("The image has JDK {}, but the runs assume JDK {}.", jdk, known));
}

}  // namespace drydock::readers
