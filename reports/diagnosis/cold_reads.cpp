#include "reports/diagnosis/cold_reads.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "reports/diagnosis/blame.hpp"
#include "reports/record/numbers.hpp"

namespace drydock::reports {

std::optional<RootCause> cold_reads_between(std::int64_t first_ns, std::int64_t last_ns,
                                            const RunResult& run) {
  for (const ReplicaFacts& broker : run.replicas) {
    const auto disk = std::ranges::find(run.disks, broker.host, &DiskUse::host);
    if (disk == run.disks.end() || last_ns < disk->began_ns || first_ns > disk->ended_ns ||
        is_slave_at(broker, run, disk->began_ns))
      continue;
    // Reads also wait for a disk that has a fault, and a recovery reads the log.
    const auto explains_reads = [&](const FaultFact& fault) {
      return fault.began_ns >= 0 && fault.began_ns <= last_ns &&
             (fault.hits(broker.host) || fault.hits(broker.broker));
    };
    // On average, reads must be at the disk for nine tenths of the time, and for longer than
    // writes. A few reads that only wait behind heavy writes move far fewer bytes than those.
    const std::int64_t length_ns = disk->ended_ns - disk->began_ns;
    const bool saturated =
        length_ns > 0 && std::min(disk->busy_ns, disk->read_ns) >= length_ns / 10 * 9 &&
        disk->read_ns > disk->write_ns && disk->read_bytes * 2 > disk->written_bytes;
    if (!saturated || std::ranges::any_of(run.faults, explains_reads)) continue;
    return RootCause{
        Cause::cold_reads,
        fmt::format("cold reads saturated the disk of {}: it read {:.1f} MB/s that the page cache "
                    "did not hold, and a read took {} on average",
                    broker.broker,
                    1e3 * static_cast<double>(disk->read_bytes) / static_cast<double>(length_ns),
                    duration_text(disk->read_ns / std::max<std::int64_t>(disk->reads, 1))),
        false};
  }
  return std::nullopt;
}

}  // namespace drydock::reports
