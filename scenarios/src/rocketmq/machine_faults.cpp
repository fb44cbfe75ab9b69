#include "scenarios/src/rocketmq/machine_faults.hpp"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <initializer_list>

#include "engine/config/property_value.hpp"
#include "scenarios/src/rocketmq/log_text.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::size_t kQuotedBytesMax = 200;

bool has_sign(std::string_view line, std::initializer_list<std::string_view> signs) {
  return std::ranges::any_of(signs, [line](std::string_view sign) { return line.contains(sign); });
}

// Returns the option of ulimit that limits the address space, or 0.
char address_limit() {
  for (const auto& [resource, option] : {std::pair(RLIMIT_AS, 'v'), std::pair(RLIMIT_DATA, 'd')}) {
    rlimit limit = {};
    if (::getrlimit(resource, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY) return option;
  }
  return 0;
}

// No fault of a drill refuses memory or a thread to a process. Under a limit, a refusal can also
// look like any other lack of memory, or like a crash.
bool shows_refused_resource(std::string_view line) {
  return has_sign(line,
                  {"Could not reserve enough space", "insufficient memory for the Java",
                   "Could not allocate compressed class space", "Could not allocate metaspace",
                   "unable to create native thread", "unable to create new native thread",
                   "Failed to start thread", "Failed to start the native thread",
                   "Cannot create GC thread", "Cannot create VM thread", "Map failed",
                   "failed to map segment", "OutOfMemoryError: Unable to allocate"}) ||
         (has_sign(line, {"OutOfMemoryError", "# A fatal error has been"}) && address_limit() != 0);
}

std::string_view quoted_line(std::string_view line) {
  return trimmed(line.substr(line.starts_with('#') ? 1 : 0, kQuotedBytesMax));
}

// The JVM also reports a damaged class as missing. If it is one of the JDK's own, RocketMQ really
// does not work on that JDK.
std::optional<std::string_view> missing_class_in(std::string_view line) {
  const auto rest = text_after(line, "Caused by: java.lang.ClassNotFoundException: ");
  if (!rest || rest->starts_with("sun.") || rest->starts_with("com.sun.") ||
      rest->starts_with("java") || rest->starts_with("jdk."))
    return std::nullopt;
  return rest->substr(0, std::min(rest->find(' '), kQuotedBytesMax));
}

}  // namespace

std::optional<std::string> MachineFaults::take_line(std::string_view line) {
  reached_rocketmq_ = reached_rocketmq_ || line.starts_with("INFO ") ||
                      line.starts_with("\tat org.apache.rocketmq.");
  if (first_message_.empty() || first_message_.ends_with("initialization of VM")) {
    if (!has_sign(line, {" warning: ", "WARNING: "})) first_message_ = quoted_line(line);
  }
  if (const auto name = missing_class_in(line); name && !tests_build_) {
    return fmt::format(
        "the class {} is missing or damaged; download RocketMQ again, or put the jar of a plug-in "
        "into the folder lib of --rocketmq-home",
        *name);
  }
  if (shows_refused_resource(line)) {
    const char option = address_limit();
    return fmt::format("this machine has refused memory or a thread to the JVM ({}); {}",
                       quoted_line(line),
                       option != 0 ? fmt::format("run 'ulimit -{} unlimited' first", option)
                                   : "check its free memory and its limits (ulimit -a)");
  }
  if (has_sign(line, {"java.util.zip.ZipException", "java.lang.ClassFormatError"})) {
    return fmt::format("a jar is damaged ({}); download RocketMQ again, also into ~/.m2",
                       quoted_line(line));
  }
  if (line.contains("java.lang.UnsupportedClassVersionError"))
    return fmt::format("a jar needs a newer JDK ({}); choose one with --jdk", quoted_line(line));
  return std::nullopt;
}

// The launcher exits with 1, and the dynamic loader with 127. RocketMQ uses negative numbers.
std::optional<std::string> MachineFaults::failed_start(int exit_status) const {
  if (reached_rocketmq_ || (exit_status != 1 && exit_status != 127)) return std::nullopt;
  const bool of_option =
      has_sign(first_message_, {"option", "java.ext.dirs", "collector", "--add-"});
  return fmt::format("the JVM does not start ({}); {}", first_message_,
                     of_option
                         ? "this JDK refuses an option of your deployment or of the "
                           "release's runbroker.sh, so correct it or --jdk, or give your broker's "
                           "real options with 'drydock import --jvm FILE'"
                         : "check the JDK and the jars, or set JAVA_HOME to another JDK");
}

}  // namespace drydock::scenarios
