// The audit checks a body without knowing its length, so it cannot tell it from its first part.
#pragma once

#include "reports/record/final_store.hpp"
#include "reports/record/history.hpp"

namespace drydock::reports {

// Only a drill's own clients number their attempts, and only their bodies are stored as they were
// recorded.
inline bool is_cut_short(const StoredCopy& copy, const History& history) {
  if (copy.attempt == 0 || !history.has(copy.key)) return false;
  SendRecord buffer;
  return copy.body_bytes < history.sends.get(copy.key - 1, buffer).body_bytes;
}

}  // namespace drydock::reports
