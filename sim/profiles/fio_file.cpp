#include "sim/profiles/fio_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <map>

#include "sim/profiles/fio_reports.hpp"
#include "sim/profiles/json_place.hpp"
#include "sim/profiles/quantity.hpp"

namespace drydock::sim {
namespace {

// Far from what overflows in a fit, and from what a disk does.
constexpr std::int64_t kCountMax = 1'000'000'000'000'000;
constexpr std::int64_t kTimeNsMax = 3'600'000'000'000;
constexpr std::int64_t kRuntimeMsMax = 1'000'000'000;
constexpr std::int64_t kBytesPerSecondMax = 1'000'000'000'000;
constexpr double kIopsMin = 0.001;
constexpr double kIopsMax = 1e12;
constexpr std::int64_t kPartsPerMillion = 1'000'000;

// Options of one job: its own, and below them those of all jobs. fio writes them as texts.
class Options {
 public:
  Options(const JsonPlace& root, const JsonPlace& job, const std::set<std::string>& ambiguous)
      : job_(job), ambiguous_(ambiguous) {
    if (root.has("global options")) levels_.push_back(root.at("global options"));
    if (job.has("job options")) levels_.push_back(job.at("job options"));
  }

  bool has(std::string_view key) const { return find(key) != nullptr; }
  // Empty if it is not given.
  std::string text(std::string_view key) const {
    const JsonPlace* level = find(key);
    if (level == nullptr) return "";
    const JsonPlace place = level->at(key);
    const OrderedJson& value = place.json();
    return value.is_string() ? value.get<std::string>() : value.dump();
  }
  // Switches without a value are on.
  bool on(std::string_view key) const { return has(key) && text(key) != "0"; }
  [[noreturn]] void refuse(const std::string& why) const { job_.refuse(why); }

 private:
  const JsonPlace* find(std::string_view key) const {
    if (ambiguous_.contains(std::string(key)) &&
        !(job_.has("job options") && job_.at("job options").has(key))) {
      refuse(
          fmt::format("the [global] sections give '{}' different values, and the report does "
                      "not say which one this job had; set it in the job",
                      key));
    }
    for (std::size_t i = levels_.size(); i-- > 0;) {
      if (levels_[i].has(key)) return &levels_[i];
    }
    return nullptr;
  }

  const JsonPlace& job_;
  const std::set<std::string>& ambiguous_;
  std::vector<JsonPlace> levels_;
};

struct Word {
  std::string_view text;
  FioPattern pattern;
};
constexpr std::array kPatterns{Word{"randread", FioPattern::random_read},
                               Word{"randwrite", FioPattern::random_write},
                               Word{"read", FioPattern::read}, Word{"write", FioPattern::write},
                               Word{"randrw", FioPattern::random_mix}};

FioPattern pattern_of(const Options& options) {
  const std::string text = options.has("rw") ? options.text("rw") : options.text("readwrite");
  if (text.empty()) return FioPattern::read;  // fio's default.
  for (const Word& word : kPatterns) {
    if (word.text == text) return word.pattern;
  }
  options.refuse("unsupported rw=" + text + "; use randread, randwrite, read, write or randrw");
}

// Returns the bytes of "4k", "4KB", "1M" or "4096" in powers of 1024, or 0 for any other text.
std::int64_t fio_size_of(std::string_view text) {
  std::int64_t bytes = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), bytes);
  if (error != std::errc() || bytes < 1 || bytes > 1 << 30) return 0;
  std::string unit(end, text.data() + text.size());
  for (char& c : unit) c = static_cast<char>(c | 0x20);
  if (unit.ends_with('b')) unit.pop_back();
  if (unit == "k" || unit == "ki") return bytes << 10;
  if (unit == "m" || unit == "mi") return bytes << 20;
  return unit.empty() ? bytes : 0;
}

// The option has up to three sizes: for reads, writes and trims. An empty one is fio's default.
std::int64_t block_bytes_of(const Options& options, FioPattern pattern) {
  const std::string text = options.has("bs") ? options.text("bs") : options.text("blocksize");
  const auto size_at = [&text](std::size_t begin) {
    const std::string size = text.substr(begin, text.find(',', begin) - begin);
    return size.empty() ? 4'096 : fio_size_of(size);
  };
  const std::int64_t of_reads = size_at(0);
  const std::int64_t of_writes = text.contains(',') ? size_at(text.find(',') + 1) : of_reads;
  const bool reads = pattern == FioPattern::read || pattern == FioPattern::random_read;
  const std::int64_t bytes = reads ? of_reads : of_writes;
  if (bytes == 0 || (pattern == FioPattern::random_mix && of_reads != of_writes)) {
    options.refuse("unsupported block size \"" + text + "\"; use one size, such as bs=4k");
  }
  return bytes;
}

int depth_of(const Options& options) {
  const std::string engine = options.text("ioengine");
  const bool one_by_one = engine == "psync" || engine == "sync" || engine == "vsync" ||
                          engine == "pvsync" || engine == "pvsync2" || engine == "mmap";
  const std::string text = options.text("iodepth");
  if (one_by_one || text.empty()) return 1;
  int depth = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), depth);
  if (error != std::errc() || *end != '\0' || depth < 1 || depth > 65'536) {
    options.refuse("unsupported iodepth=" + text + "; use 1 to 65536");
  }
  return depth;
}

FioSync sync_of(const Options& options) {
  for (const std::string_view key : {"fsync", "fdatasync"}) {
    if (!options.on(key)) continue;
    if (options.text(key) != "1") {
      options.refuse(fmt::format("unsupported {0}={1}; use {0}=1, which syncs after each write",
                                 key, options.text(key)));
    }
    return key == "fsync" ? FioSync::fsync : FioSync::fdatasync;
  }
  return options.on("sync") && options.text("sync") != "none" ? FioSync::dsync : FioSync::none;
}

void refuse_unusable(const Options& options) {
  if (options.has("numjobs") && options.text("numjobs") != "1") {
    options.refuse("unsupported numjobs=" + options.text("numjobs") +
                   "; use one job with a larger iodepth");
  }
  for (const char* key : {"bsrange", "bssplit", "rate", "rate_iops", "thinktime"}) {
    if (options.has(key)) {
      options.refuse(std::string(key) + " is not supported; measure one block size at full speed");
    }
  }
}

std::vector<FioPercentile> read_percentiles(const JsonPlace& place) {
  std::vector<FioPercentile> percentiles;
  for (const std::string& key : place.keys()) {
    const std::size_t decimals = key.find('.');
    // Millionths: what fio prints beyond four decimals of a percent is beyond any sample of ours.
    const std::string text =
        key.substr(0, decimals == std::string::npos ? key.size() : decimals + 5) + "%";
    const auto at = parse_quantity(ProfileUnit::fraction, text);
    if (!at || *at > kPartsPerMillion) place.at(key).refuse("is not a percentile");
    percentiles.push_back({*at, place.at(key).integer(0, kTimeNsMax)});
  }
  std::ranges::sort(percentiles, {}, [](const FioPercentile& percentile) {
    return std::pair(percentile.per_million, percentile.ns);
  });
  const auto same = std::ranges::unique(percentiles, {}, &FioPercentile::per_million);
  percentiles.erase(same.begin(), same.end());
  for (std::size_t i = 1; i < percentiles.size(); ++i) {
    if (percentiles[i].ns < percentiles[i - 1].ns) {
      place.refuse("the latency falls from " +
                   text_of(ProfileUnit::fraction, percentiles[i - 1].per_million) + " to " +
                   text_of(ProfileUnit::fraction, percentiles[i].per_million) +
                   ", which is impossible; run fio again");
    }
  }
  return percentiles;
}

// Older versions of fio do not write the number of samples. `commands` then stands in for it.
FioLatency read_fio_latency(const JsonPlace& place, std::int64_t commands,
                            bool percentiles_needed) {
  FioLatency latency;
  latency.samples = place.has("N") ? place.at("N").integer(0, kCountMax) : commands;
  if (latency.samples == 0) return latency;
  latency.min_ns = place.at("min").integer(0, kTimeNsMax);
  latency.max_ns = place.at("max").integer(0, kTimeNsMax);
  latency.mean_ns = place.at("mean").number(0, static_cast<double>(kTimeNsMax));
  if (place.has("percentile")) {
    latency.percentiles = read_percentiles(place.at("percentile"));
  } else if (percentiles_needed) {
    place.refuse("has no percentiles; run fio with clat_percentiles=1");
  }
  return latency;
}

FioDirection read_direction(const JsonPlace& place) {
  FioDirection direction;
  direction.commands = place.at("total_ios").integer(0, kCountMax);
  if (direction.commands == 0) return direction;
  direction.iops = place.at("iops").number(kIopsMin, kIopsMax);
  // Older versions have only `bw`, in KiB/s.
  direction.bytes_per_s = place.has("bw_bytes") || !place.has("bw")
                              ? place.at("bw_bytes").integer(1, kBytesPerSecondMax)
                              : place.at("bw").integer(1, kBytesPerSecondMax >> 10) << 10;
  if (!place.has("clat_ns")) place.refuse("'clat_ns' is missing; use fio 3.0 or later");
  direction.whole = read_fio_latency(place.at("lat_ns"), direction.commands, false);
  // With lat_percentiles=1, fio can report percentiles for the total latency only.
  const bool total_only =
      !place.at("clat_ns").has("percentile") && !direction.whole.percentiles.empty();
  direction.completion = total_only
                             ? direction.whole
                             : read_fio_latency(place.at("clat_ns"), direction.commands, true);
  return direction;
}

// Older versions have a runtime only for each direction.
std::int64_t runtime_ms_of(const JsonPlace& job) {
  if (job.has("job_runtime")) return job.at("job_runtime").integer(0, kRuntimeMsMax);
  std::int64_t longest = 0;
  for (const char* direction : {"read", "write"}) {
    if (!job.at(direction).has("runtime")) continue;
    longest = std::max(longest, job.at(direction).at("runtime").integer(0, kRuntimeMsMax));
  }
  return longest;
}

// The direction that a job moves data in has to have moved some.
void refuse_idle(const JsonPlace& job, const FioJob& read) {
  const bool reads = read.pattern == FioPattern::random_read || read.pattern == FioPattern::read;
  const bool mixes = read.pattern == FioPattern::random_mix;
  const bool idle = (reads || mixes ? read.read.commands == 0 : false) ||
                    (reads ? false : read.write.commands == 0);
  if (idle) job.refuse("the job transferred no data; run it again");
}

std::string printable_ascii(std::string text) {
  for (char& c : text) {
    if (c < 0x20 || c > 0x7e) c = '?';
  }
  return text;
}

FioJob read_job(const JsonPlace& place, const Options& options, const std::string& where) {
  FioJob job;
  job.name = printable_ascii(place.at("jobname").text());
  job.place = where + " (" + job.name + ")";
  if (place.has("error") && place.at("error").integer(0, kCountMax) != 0) {
    place.at("error").refuse("the job failed; fix the error that fio printed and run it again");
  }
  job.pattern = pattern_of(options);
  refuse_unusable(options);
  job.block_bytes = block_bytes_of(options, job.pattern);
  job.depth = depth_of(options);
  job.direct = options.has("direct") ? options.on("direct") : options.text("buffered") == "0";
  job.sync = sync_of(options);
  job.runtime_ms = runtime_ms_of(place);
  job.read = read_direction(place.at("read"));
  job.write = read_direction(place.at("write"));
  if ((job.sync == FioSync::fsync || job.sync == FioSync::fdatasync) && place.has("sync")) {
    // Each write is followed by one sync.
    job.sync_latency = read_fio_latency(place.at("sync").at("lat_ns"), job.write.commands, true);
  }
  refuse_idle(place, job);
  return job;
}

std::int64_t integer_or_zero(const JsonPlace& job, const char* key) {
  return job.has(key) ? job.at(key).integer(0, kCountMax) : 0;
}

// fio does not report `stonewall` or `new_group` unless they were given a value. Both start a new
// group, but only `stonewall` waits. The groups cannot have run one after another if together they
// took longer than the whole run.
bool groups_overlapped(const std::vector<JsonPlace>& jobs) {
  std::map<std::int64_t, std::int64_t> longest_ms;
  std::int64_t elapsed_s = 0;
  for (const JsonPlace& job : jobs) {
    std::int64_t& of_group = longest_ms[integer_or_zero(job, "groupid")];
    of_group = std::max(of_group, runtime_ms_of(job));
    elapsed_s = std::max(elapsed_s, integer_or_zero(job, "elapsed"));
  }
  std::int64_t total_ms = 0;
  for (const auto& [group, ms] : longest_ms) total_ms += ms;
  return elapsed_s > 0 && total_ms / 1'000 > elapsed_s;
}

void add_jobs(const FioReport& report, const std::string& file, std::vector<FioJob>& jobs) {
  const JsonPlace root(file, report.json);
  const std::vector<JsonPlace> places = root.at("jobs").items();
  if (places.empty()) root.at("jobs").refuse("must have a job");
  const bool overlapped = groups_overlapped(places);
  // A single job follows all [global] sections, so it had the last value of each option.
  const std::set<std::string> ambiguous =
      places.size() > 1 ? report.ambiguous_globals : std::set<std::string>();
  for (std::size_t i = 0; i < places.size(); ++i) {
    const Options options(root, places[i], ambiguous);
    FioJob job = read_job(places[i], options, file + ": /jobs/" + std::to_string(i));
    const bool waits =
        i == 0 || options.on("stonewall") || options.on("wait_for_previous") ||
        (!overlapped && !options.on("new_group") &&
         integer_or_zero(places[i], "groupid") != integer_or_zero(places[i - 1], "groupid"));
    job.stage = jobs.empty() ? 0 : jobs.back().stage + (waits ? 1 : 0);
    jobs.push_back(std::move(job));
  }
}

}  // namespace

std::expected<std::vector<FioJob>, std::string> read_fio(const std::string& file,
                                                         std::string_view text) {
  try {
    std::vector<FioJob> jobs;
    for (const FioReport& report : find_fio_reports(file, text)) add_jobs(report, file, jobs);
    return jobs;
  } catch (const JsonRefusal& refusal) {
    return std::unexpected(std::string(refusal.what()));
  }
}

}  // namespace drydock::sim
