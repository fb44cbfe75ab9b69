// The keys and their defaults are those of Documentation/admin-guide/sysctl/vm.rst in Linux.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>

#include "engine/config/property_value.hpp"
#include "reports/record/numbers.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/readers/sources.hpp"
#include "sim/profiles/quantity.hpp"

namespace drydock::readers {
namespace {

constexpr std::string_view kKernelKey = "kernel.osrelease";
constexpr auto kUsedKeys = std::to_array<std::string_view>(
    {"vm.dirty_bytes", "vm.dirty_ratio", "vm.dirty_background_bytes", "vm.dirty_background_ratio",
     "vm.dirty_expire_centisecs", "vm.dirty_writeback_centisecs", "vm.min_free_kbytes",
     kKernelKey});

struct SysctlLine {
  std::string value;
  int number = 0;
  std::string source;  // The place and the text of the line.
};
using SysctlLines = std::map<std::string, SysctlLine>;  // By key; the last line counts.

[[noreturn]] void refuse_sysctl(const std::string& source, const std::string& why) {
  refuse_input(source + ": " + why);
}

SysctlLines sysctl_lines(const std::string& file, const std::string& text) {
  SysctlLines lines;
  int number = 0;
  for (std::string line : trimmed_lines(text)) {
    const std::string place = fmt::format("{}:{}", file, ++number);
    if (line.starts_with('#') || line.starts_with(';') || line.starts_with("sysctl: ")) continue;
    if (line.starts_with('-')) line.erase(0, 1);  // sysctl.conf(5): a failure is ignored.
    const std::size_t equals = line.find('=');
    std::string key(trimmed(std::string_view(line).substr(0, equals)));
    std::ranges::replace(key, '/', '.');
    for (const std::string_view used : kUsedKeys) {
      if (key.contains(used) && (key != used || equals == line.npos)) {
        refuse_sysctl(place, fmt::format("write the line as {} = VALUE", used));
      }
    }
    if (equals == line.npos || !key.contains('.') || key.contains(' ')) continue;
    lines[key] = {std::string(trimmed(std::string_view(line).substr(equals + 1))), number,
                  fmt::format("{}: {}", place, key)};
  }
  return lines;
}

struct Amount {
  std::int64_t value = 0;
  int line = 0;  // It is 0 for a default.
  std::string source;
};

Amount amount_of(const SysctlLines& lines, const std::string& key, std::int64_t by_default) {
  const auto found = lines.find(key);
  if (found == lines.end()) return {by_default, 0, "Linux's default for " + key};
  const SysctlLine& line = found->second;
  const char* const end = line.value.data() + line.value.size();
  Amount amount{.line = line.number, .source = line.source};
  const auto [rest, error] = std::from_chars(line.value.data(), end, amount.value);
  // The kernel reads a leading zero as an octal number.
  if (error != std::errc() || rest != end || amount.value < 0 ||
      amount.value > scenarios::kSizeMax || (amount.value > 0 && line.value.starts_with('0'))) {
    refuse_sysctl(line.source, fmt::format("'{}' must be a plain decimal number", line.value));
  }
  return amount;
}

struct Threshold {
  Amount amount;
  bool is_ratio = false;
};

// Setting the bytes resets the ratio to 0, and the other way round.
Threshold threshold_of(const SysctlLines& lines, const std::string& prefix, std::int64_t percent) {
  const Amount bytes = amount_of(lines, prefix + "bytes", 0);
  const Amount ratio = amount_of(lines, prefix + "ratio", percent);
  if (bytes.value > 0 && (ratio.value == 0 || bytes.line > ratio.line)) return {bytes, false};
  return {ratio, true};
}

void add_thresholds(const SysctlLines& lines, ClusterInput& findings) {
  const Threshold limit = threshold_of(lines, "vm.dirty_", 20);
  Threshold background = threshold_of(lines, "vm.dirty_background_", 10);
  // As in domain_dirty_limits of Linux. RocketMQ's os.sh sets both ratios to 50.
  if (limit.is_ratio == background.is_ratio && background.amount.value >= limit.amount.value) {
    background.amount.value = limit.amount.value / 2;
    background.amount.source += " is too high, so Linux uses half of the limit";
  }
  if (background.amount.value == 0) {
    background = {{4096, 0, background.amount.source + ": writeback starts with the first page"},
                  false};
  }
  const auto add = [&findings](const std::string& prefix, const Threshold& threshold) {
    const auto& [value, line, source] = threshold.amount;
    if (threshold.is_ratio && !findings.values.contains("host/memory/size")) {
      refuse_sysctl(source,
                    "a ratio needs the size of the memory; add --memory, as in --memory 64G");
    }
    findings.values[prefix + (threshold.is_ratio ? "ratio" : "bytes")] = {
        threshold.is_ratio ? fmt::format("{}%", value)
                           : sim::text_of(sim::ProfileUnit::size, value),
        source};
  };
  add("host/dirty/", limit);
  add("host/dirty/background_", background);
}

void add_interval(const char* name, Amount centiseconds, ClusterInput& findings) {
  const Duration time = Duration::ms(std::min<std::int64_t>(centiseconds.value, 8'640'000) * 10);
  findings.values[name] = {scenarios::text_of(time), std::move(centiseconds.source)};
}

void add_kernel(const SysctlLine& line, ClusterInput& findings) {
  // A newer kernel for these systems, such as 5.4.278-1.el7.elrepo, behaves like its own version.
  for (const auto& [name, version] :
       {std::pair("el7", "3.10."), std::pair("el8", "4.18."), std::pair("el9", "5.14.")}) {
    if (line.value.starts_with(version) && line.value.contains(std::string(".") + name))
      findings.values["host/kernel"] = {name, line.source};
  }
  if (line.value.starts_with("6.")) findings.values["host/kernel"] = {"6.x", line.source};
  if (findings.values.contains("host/kernel")) return;
  findings.ignored.push_back(
      fmt::format("{}: Linux {} is not modelled, so 6.x is simulated", line.source, line.value));
}

}  // namespace

void read_sysctl(const std::string& file, const std::string& text, ClusterInput& findings) {
  const SysctlLines lines = sysctl_lines(file, text);
  std::vector<std::string> unused_vm_keys;
  std::int64_t others = 0;
  for (const auto& [key, line] : lines) {
    if (std::ranges::count(kUsedKeys, key) > 0) continue;
    if (key.starts_with("vm.")) {
      unused_vm_keys.push_back(key);
    } else {
      ++others;
    }
  }
  if (std::ssize(unused_vm_keys) + others == std::ssize(lines)) {
    refuse_sysctl(file, "has no vm.dirty_* key; use the output of `sysctl -a`");
  }
  add_thresholds(lines, findings);
  add_interval("host/dirty/expire", amount_of(lines, "vm.dirty_expire_centisecs", 3'000), findings);
  Amount writeback = amount_of(lines, "vm.dirty_writeback_centisecs", 500);
  if (writeback.value == 0) {
    writeback = {scenarios::kSizeMax, 0, writeback.source + " is 0, which means never"};
  }
  add_interval("host/dirty/writeback", writeback, findings);
  if (const Amount reserve = amount_of(lines, "vm.min_free_kbytes", 0); reserve.value > 0) {
    if (findings.values.contains("host/memory/size")) {
      findings.values["host/memory/min_free"] = {
          sim::text_of(sim::ProfileUnit::size, reserve.value << 10), reserve.source};
    } else {
      findings.ignored.push_back(reserve.source + ": has no effect without --memory");
    }
  }
  if (const auto kernel = lines.find(std::string(kKernelKey)); kernel != lines.end()) {
    add_kernel(kernel->second, findings);
  }
  if (others > 0) unused_vm_keys.push_back(reports::counted(others, "key") + " outside vm");
  if (unused_vm_keys.empty()) return;
  findings.ignored.push_back(
      fmt::format("{}: not simulated: {}", file, fmt::join(unused_vm_keys, ", ")));
}

}  // namespace drydock::readers
