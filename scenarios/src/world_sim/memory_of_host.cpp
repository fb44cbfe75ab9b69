#include "scenarios/src/world_sim/memory_of_host.hpp"

#include "sim/profiles/quantity.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::int64_t kMemoryPageBytes = 4096;

std::string text_of_size(std::int64_t bytes) { return sim::text_of(sim::ProfileUnit::size, bytes); }

// Without a cache of a few pages nothing of the host would move.
constexpr std::int64_t kCacheBytesMin = std::int64_t{16} << 20;

}  // namespace

void check_memory(const Drill& drill, const HostSpec& host) {
  const sim::MemoryOptions options = memory_of(host);
  const std::string path = "/topology/hosts/" + host.name + "/memory";
  std::int64_t heap = 0;  // What machines take at their start.
  std::string whose;
  const auto take = [&](const JvmSpec& jvm, const std::string& name) {
    const std::int64_t touched = jvm.pre_touch ? jvm.heap_bytes : 0;
    heap += touched + jvm.native_bytes + jvm.transient_pool_bytes;
    if (touched > 0) whose += text_of_size(touched) + " of " + name + " (its heap), ";
    if (jvm.native_bytes > 0)
      whose += text_of_size(jvm.native_bytes) + " of " + name + " (its native memory), ";
    if (jvm.transient_pool_bytes == 0) return;
    whose += text_of_size(jvm.transient_pool_bytes) + " of " + name + " (its transient pool), ";
  };
  for (const BrokerSpec& broker : drill.brokers) {
    if (broker.host == host.name) take(broker.jvm, broker.name);
  }
  for (const WriterSpec& writer : drill.writers) {
    if (writer.host == host.name && writer.jvm) take(*writer.jvm, writer.name);
  }
  const std::int64_t reserve = sim::watermarks_of(options).high * kMemoryPageBytes;
  if (options.bytes < heap + reserve + kCacheBytesMin) {
    throw InputError(drill.source.at(path) + ": must be more than " + whose +
                     text_of_size(reserve) + " that the kernel keeps free and " +
                     text_of_size(kCacheBytesMin) + " of page cache");
  }
  if (options.group_limit_bytes > 0 && options.group_limit_bytes < heap + kCacheBytesMin) {
    throw InputError(drill.source.at(path + "/group_limit") + ": must be more than " + whose +
                     text_of_size(kCacheBytesMin) + " of page cache");
  }
}

sim::MemoryOptions memory_of(const HostSpec& host) {
  if (!host.memory) return {};
  return {.bytes = host.memory->bytes,
          .group_limit_bytes = host.memory->group_limit_bytes,
          .group_limits_dirty = host.memory->group_limits_dirty,
          .swap_bytes = host.memory->swap_bytes,
          .min_free_bytes = host.memory->min_free_bytes,
          .kernel = *sim::kernel_named(host.kernel)};
}

std::vector<std::string> memory_assumptions(const Drill& drill, const HostSpec& host) {
  std::vector<std::string> lines;
  if (!host.memory) return lines;
  lines.push_back("host " + host.name + ": the scenario gives it " +
                  text_of_size(host.memory->bytes) + " of memory");
  for (const BrokerSpec& broker : drill.brokers) {
    if (broker.host != host.name) continue;
    const JvmSpec& jvm = broker.jvm;
    const std::int64_t taken =
        (jvm.pre_touch ? jvm.heap_bytes : 0) + jvm.native_bytes + jvm.transient_pool_bytes;
    lines.push_back(
        broker.name + ": takes " + text_of_size(taken) + " of memory at its start, " +
        (jvm.pre_touch ? "and no more later" : "and more as its young generation is first used"));
  }
  return lines;
}

std::optional<std::string> tight_memory_notice(const Drill& drill) {
  constexpr std::int64_t kMeasuredNativeBytes = 225 << 20;  // See docs/evidence/cold-reads.md.
  for (const BrokerSpec& broker : drill.brokers) {
    const auto host = std::ranges::find(drill.hosts, broker.host, &HostSpec::name);
    if (host == drill.hosts.end() || !host->memory || broker.jvm.native_bytes > 0 ||
        host->memory->limit() - broker.jvm.heap_bytes >= kMeasuredNativeBytes)
      continue;
    return "A real JVM needs about " + text_of_size(kMeasuredNativeBytes) +
           " besides its heap, which the host of broker '" + broker.name +
           "' lacks. The simulator counts that only if jvm/native is set.";
  }
  return std::nullopt;
}

}  // namespace drydock::scenarios
