#include "reports/rto/needless_scan.hpp"

#include <algorithm>

namespace drydock::reports {

std::int64_t needless_scan_bytes(const History& history, std::int32_t group, std::int64_t start,
                                 const ScanAllowance& allowance) {
  std::int64_t newer = 0;
  SendRecord buffer;
  for (std::size_t i = history.sends.size(); i-- > 0;) {
    const SendRecord& send = history.sends.get(i, buffer);
    if (send.outcome != SendOutcome::acked || history.group_of(send) != group) continue;
    if (send.completed_ns >= allowance.unsettled_from_ns || newer++ < allowance.messages) continue;
    const std::int64_t file = send.physical_offset - send.physical_offset % allowance.file_bytes;
    return std::max<std::int64_t>(file - start, 0);
  }
  return 0;
}

}  // namespace drydock::reports
