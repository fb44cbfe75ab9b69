// Recognises Drydock's own output, which is all that a command may replace or remove.
#pragma once

#include <cstdint>
#include <string>

namespace drydock::cli {

enum class OutputKind : std::uint8_t {
  result,
  repro,
  failing_drill,
  junit,
  markdown,
  page,
  confirmation,
  cluster,
  disk_profile,
  timing_profile,
  trace,
  fidelity,
  database,
  rocketmq_log,
  finding,
};

// Returns true if `file` is a regular file of this kind that some version of Drydock wrote.
bool is_earlier_output(const std::string& file, OutputKind kind);

}  // namespace drydock::cli
