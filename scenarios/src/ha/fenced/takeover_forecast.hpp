// N and M of a fenced broker from the scenario alone, before anything runs.
#pragma once

#include "reports/record/run_result.hpp"
#include "scenarios/src/drill/cells.hpp"
#include "scenarios/src/world/shared_storage.hpp"

namespace drydock::scenarios {

// The spans of the stages up to `recover`, in ns, after a crash in the middle of the phase
// `inject`. It counts commands and bytes, at the medians and bandwidths of the disk's profile.
// Producers without a rate count for nothing: how much they write is not known in advance.
// `start` is the time that the broker's process needs to start in this seed.
reports::StageTimes forecast_takeover(const Drill& drill, const BrokerSpec& broker,
                                      const StoreConfiguration& store, const VolumeCosts& profile,
                                      Duration start);

}  // namespace drydock::scenarios
