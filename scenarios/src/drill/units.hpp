// Quantities as scenarios write them: a number, an optional blank and a unit.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "engine/types/time.hpp"
#include "scenarios/src/drill/drill.hpp"

namespace drydock::scenarios {

// Each function returns nothing if the text is not of its kind or is negative. A value that
// overflows becomes the largest integer, which is above the maximums below. Fractions of a
// nanosecond or a byte are rounded to the nearest one.

// "1.5s", "200 ms", "1m" (a minute), "1h30m".
std::optional<Duration> parse_duration(std::string_view text);
// K, M, G and T, alone or as KiB and so on, are powers of 1024. KB, MB, GB and TB are powers of
// 1000. "Gb" is refused, because it may mean gigabits.
std::optional<std::int64_t> parse_size(std::string_view text);
// "200/s" or "200". The rate must be a whole number.
std::optional<std::int64_t> parse_rate_per_second(std::string_view text);
// A size followed by "/s".
std::optional<std::int64_t> parse_bytes_per_second(std::string_view text);
// "0%" to "100%", in whole percent.
std::optional<std::int64_t> parse_percent(std::string_view text);

// More than a year: nothing that a scenario can mean, and sums of them stay far from overflow.
inline constexpr Duration kDurationMax = Duration::s(10'000 * 3'600);

// A pebibyte, for the same reasons.
inline constexpr std::int64_t kSizeMax = std::int64_t{1} << 50;
inline constexpr const char* kSizeMaxText = "1048576 GiB";
// Sends per second: one in a microsecond.
inline constexpr std::int64_t kRateMax = 1'000'000;

inline constexpr const char* kDurationForm = "a number with a unit, such as 200ms, 1.5s, 1m or 2h";
inline constexpr const char* kSizeForm = "a number with a unit, such as 512B, 1KiB, 4MB or 500G";
inline constexpr const char* kRateForm = "a whole number above 0, such as 200 or 200/s";
inline constexpr const char* kByteRateForm = "a size per second, such as 125 MB/s";
inline constexpr const char* kPercentForm = "a whole number from 0% to 100%";

// "N" or "N..M" with N <= M. Throws InputError, with `what` ("--seed") in front.
SeedRange parse_seed_range(std::string_view text, const std::string& what);
// More seeds than this in one invocation is a mistake, or a job for several invocations.
inline constexpr std::uint64_t kSeedsMax = 1'000'000;
// The limit on cells times seeds. The reports need a few figures of every run in memory.
inline constexpr std::uint64_t kRunsMax = 1'000'000;
// Throws InputError if `cells` cells with these seeds make more than kRunsMax runs.
void refuse_too_many_runs(std::size_t cells, SeedRange seeds);

// The largest unit that leaves an integer: "5 s", "1500 ms".
std::string text_of(Duration duration);

}  // namespace drydock::scenarios
