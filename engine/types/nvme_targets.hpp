// The names by which scenarios, profiles and node files describe a device with reservations.
// sim/disk/reservation_options.hpp has the behaviour that each one stands for.
#pragma once

#include <array>
#include <string_view>

namespace drydock {

inline constexpr auto kNvmeTargets =
    std::to_array<std::string_view>({"spec", "nvmet", "spdk", "spdk-25.09", "spdk-26.01"});

// Fencing must work on each usable target with any of these.
inline constexpr auto kNvmeVariations = std::to_array<std::string_view>(
    {"best-effort-abort", "retried-aborts", "volatile-host-id", "short-host-id", "either-host-id",
     "entry-per-controller", "no-persistence"});

}  // namespace drydock
