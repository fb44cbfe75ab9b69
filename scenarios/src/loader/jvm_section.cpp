// jvm: the Java virtual machine of a broker or a bare writer.
#include <algorithm>
#include <iterator>
#include <sstream>

#include "scenarios/src/drill/jvm_options.hpp"
#include "scenarios/src/loader/sections.hpp"

namespace drydock::scenarios {
namespace {

// A region of G1 is 1 MiB or more; with less the machine would do nothing but collect.
constexpr std::int64_t kYoungBytesMin = std::int64_t{1} << 20;
constexpr Duration kPauseMax = Duration::s(60);
constexpr Duration kIntervalMin = Duration::ms(10);

Duration read_pause(const JsonAt& json) {
  const Duration pause = json.duration();
  if (pause > kPauseMax) json.refuse("must be at most 60 s");
  return pause;
}

std::int64_t read_generation(const JsonAt& json, std::int64_t low) {
  const std::int64_t bytes = json.size();
  if (bytes < low) json.refuse("must be at least " + std::to_string(low >> 20) + " MiB");
  return bytes;
}

void read_generations(const JsonAt& json, JvmSpec& jvm) {
  json.read("heap", jvm.heap_bytes, read_generation, 2 * kYoungBytesMin);
  jvm.young_bytes = jvm.heap_bytes / 2;  // Assumed; G1 takes 5 to 60 % of the heap.
  json.read("young", jvm.young_bytes, read_generation, kYoungBytesMin);
  if (jvm.young_bytes > jvm.heap_bytes) json.at("young").report("must be at most heap", {"heap"});
}

void read_direct_memory(const JsonAt& json, const HostSpec& host, JvmSpec& jvm) {
  json.read("direct", jvm.direct_bytes, &JsonAt::size);
  if (!json.read("transient_pool", jvm.transient_pool_bytes, &JsonAt::positive_size)) return;
  const JsonAt pool = json.at("transient_pool");
  report_without_memory(pool, host);
  if (jvm.transient_pool_bytes > jvm.direct_bytes) {
    pool.report(
        "must be at most direct, or the program ends with an OutOfMemoryError: Direct "
        "buffer memory",
        {"direct"});
  }
}

int read_jdk(const JsonAt& json) {
  for (const int major : kKnownJdks) {
    if (json.scalar() == std::to_string(major)) return major;
  }
  json.refuse("must be 8, 11, 17, 21 or 25");
}

std::vector<std::string> read_jvm_options(const JsonAt& json) {
  std::istringstream text(json.scalar());
  const std::vector<std::string> words(std::istream_iterator<std::string>(text), {});
  for (const std::string& word : words) {
    if (storable_jvm_options({word}) == std::vector{word} ||
        (word == kOwnJavaCommand && &word == words.data()))
      continue;
    // A word that is no option may be a part of a secret.
    json.refuse(
        (word.starts_with('-') ? std::string(name_of_jvm_option(word)) : "a word") +
        " cannot be passed on; write options such as --add-opens=MODULE/PACKAGE=ALL-UNNAMED, "
        "without heap sizes, paths, addresses or secrets");
  }
  return words;
}

}  // namespace

JvmSpec read_jvm(const JsonAt& json, const HostSpec& host) {
  json.allow_only({"heap", "young", "direct", "transient_pool", "pre_touch", "allocation",
                   "young_pause", "safepoint_interval", "gc_log", "perf_data", "jdk", "image_jdk",
                   "options", "native"});
  JvmSpec jvm;
  read_generations(json, jvm);
  read_direct_memory(json, host, jvm);
  if (json.read("native", jvm.native_bytes, &JsonAt::size))
    report_without_memory(json.at("native"), host);
  json.read("pre_touch", jvm.pre_touch, &JsonAt::boolean);
  // A hundred collections a second are no program any more.
  if (json.read("allocation", jvm.allocated_per_second, &JsonAt::bytes_per_second) &&
      jvm.allocated_per_second / 100 > jvm.young_bytes) {
    json.at("allocation").report("must be at most 100 times young", {"young", "heap"});
  }
  json.read("young_pause", jvm.young_pause, read_pause);
  jvm.states_safepoint_interval =
      json.read("safepoint_interval", jvm.safepoint_interval, &JsonAt::duration);
  if (jvm.safepoint_interval > Duration() && jvm.safepoint_interval < kIntervalMin) {
    json.at("safepoint_interval").report("must be at least 10 ms, or 0 s for none");
  }
  jvm.jdk_is_of_image = json.read("image_jdk", jvm.jdk, read_jdk) && !json.has("jdk");
  json.read("jdk", jvm.jdk, read_jdk);
  jvm.jdk_17 = jvm.jdk >= 17;
  json.read("options", jvm.options, read_jvm_options);
  json.read("gc_log", jvm.gc_log, read_path);
  if (json.read("perf_data", jvm.perf_data, read_path) && jvm.perf_data == jvm.gc_log) {
    json.at("perf_data").report("must be another file than gc_log");
  }
  return jvm;
}

}  // namespace drydock::scenarios
