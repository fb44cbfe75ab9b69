// Pure: see the header.
#include "engine/fencing/transitions.hpp"

#include <algorithm>

#include "engine/types/ensure.hpp"

namespace drydock {
namespace {

using enum FenceStep;

// After: ok, denied, time-out, agent lost. A step whose agent was lost is asked for again, but for
// the claim: a second one would not wait for what the first one was waiting for.
constexpr auto kSteps = std::to_array<StepRow>({
    {probe,
     {probe, probe, probe, probe},
     "report, and read the leases by direct I/O",
     "nobody notices a failure"},
    {enrol,
     {probe, probe, probe, probe},
     "register a new key, and remove that of a former host identifier",
     "a Master cannot tell that its peer is back"},
    {purge_before,
     {claim, stop_process, stop_process, purge_before},
     "purge the cache of the device while the device still refuses this host's writes",
     "dirty pages of the shadow land on the master's data"},
    {claim,
     {confirm, stop_process, stop_process, stop_process},
     "preempt and abort the key that was judged, unless another one holds by now",
     "the old master's writes go on landing"},
    {confirm,
     {mark, stop_process, stop_process, confirm},
     "report; acquire if nothing is held, and report again",
     "a claim that succeeded without effect counts"},
    {mark,
     {purge_after, stop_process, stop_process, mark},
     "set the processing bit in the key, and begin to write the lease",
     "the peer preempts in the middle of a recovery"},
    {purge_after,
     {check, stop_process, stop_process, purge_after},
     "purge again, now that nobody else writes",
     "the journal is replayed from stale pages"},
    {check,
     {mount, stop_process, stop_process, check},
     "check the file system and replay its journal",
     "a torn journal cannot be mounted"},
    {mount, {start, stop_process, stop_process, mount}, "mount", "the broker finds no store"},
    {start, {ready, stop_process, stop_process, start}, "start the broker", "nobody serves"},
    {ready,
     {unmark, stop_process, stop_process, ready},
     "wait until the broker has recovered and answers",
     "the bit goes while recovery is under way"},
    {unmark,
     {renew, stop_process, stop_process, unmark},
     "clear the processing bit",
     "the next failure takes `recovery_misses` to detect"},
    {renew,
     {renew, renew, renew, renew},
     "report; ask the broker; write, sync and read a file; only then write the lease",
     "a master with a hung disk stays for ever"},
    {stop_service,
     {stop_process, stop_process, stop_process, stop_process},
     "SIGTERM, and wait for at most one window",
     "a failback has to recover as from a crash"},
    {stop_process,
     {unmount, stop_process, stop_process, stop_process},
     "SIGKILL, and wait",
     "a fenced broker goes on answering"},
    {unmount,
     {release, stop_process, stop_process, unmount},
     "unmount",
     "old dirty pages land when this node holds the disk again"},
    {release,
     {probe, probe, probe, release},
     "if it still holds: clear the bit and write the lease as released",
     "the peer waits for a whole window"},
});
static_assert(kSteps.size() == kFenceSteps);
static_assert(std::ranges::is_sorted(kSteps, {}, &StepRow::step));

constexpr auto kFindings = std::to_array<FindingRow>({
    {probe, FenceFinding::unannounced, enrol,
     "it is not registered, or twice, or asks for the disk"},
    {probe, FenceFinding::vacant, purge_before, "the lease has expired or was released"},
    {renew, FenceFinding::fenced, stop_process, "the report shows that it does not hold"},
    {renew, FenceFinding::lapsed, stop_service, "no renewal has succeeded for one window"},
    {renew, FenceFinding::wanted_back, stop_service,
     "the preferred node has been back for long enough"},
    // A clean shutdown would wait for the name servers. The unmount writes the page cache back.
    {renew, FenceFinding::cut_off, stop_process, "only its peer reaches a name server"},
});

}  // namespace

std::span<const StepRow> step_rows() { return kSteps; }
std::span<const FindingRow> finding_rows() { return kFindings; }

FenceStep step_after(FenceStep step, StepOutcome outcome, FenceFinding finding) {
  if (finding == FenceFinding::none) {
    return kSteps.at(static_cast<std::size_t>(step)).next.at(static_cast<std::size_t>(outcome));
  }
  const auto row = std::ranges::find(kFindings, finding, &FindingRow::finding);
  ENSURE(row != kFindings.end());
  ENSURE(row->step == step);
  return row->next;
}

}  // namespace drydock
