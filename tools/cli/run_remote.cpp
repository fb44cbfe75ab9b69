// drydock run --on: deals the runs out to shards, and reads them back.
//
// A shard's file has one line for each run: the batch's number, the cell's index, and the run as
// JSON. The batches are in their order, and the runs of a batch are in any order.
#include <fmt/core.h>

#include <cerrno>
#include <cstring>
#include <fstream>

#include "reports/render/json.hpp"
#include "tools/cli/run_drill.hpp"
#include "tools/remote/shards.hpp"
#include "tools/support/exit_status.hpp"

namespace drydock::cli {
namespace {

// The runs of all batches are numbered by batch, cell and seed, and are dealt to the shards in
// turn. So every shard gets an equal part of every cell.
struct DealtBatch {
  PlannedBatch planned;
  std::uint64_t first = 0;  // The number of its first run.

  std::uint64_t seeds() const { return planned.options.seeds.count(); }
  std::uint64_t runs() const { return seeds() * planned.experiment.cells.size(); }
  CellAndSeed run_at(std::uint64_t index) const {
    return {index / seeds(), planned.options.seeds.first + index % seeds()};
  }
};

// The runs of one batch that belong to one shard.
struct Hand {
  // `shard` counts from 0.
  Hand(const DealtBatch& batch, std::uint64_t shard, std::uint64_t shards)
      : first((shard + shards - batch.first % shards) % shards),
        step(shards),
        count((batch.runs() + shards - 1 - first) / shards) {}

  std::uint64_t first;  // An index for DealtBatch::run_at.
  std::uint64_t step;
  std::uint64_t count;
};

void write_shard(const std::vector<DealtBatch>& batches, const Shard& shard) {
  std::ofstream file(shard.file, std::ios::binary);
  const auto check = [&] {
    if (file.flush()) return;
    throw scenarios::InputError(shard.file + ": cannot be written: " + std::strerror(errno));
  };
  check();
  std::int64_t finished = 0;
  for (std::size_t number = 0; number < batches.size(); ++number) {
    const DealtBatch& batch = batches[number];
    const Hand hand(batch, shard.number - 1, shard.count);
    const auto run_at = [&](std::uint64_t i) { return batch.run_at(hand.first + i * hand.step); };
    const auto write = [&](std::size_t cell, const reports::RunResult& run,
                           std::string_view /*json*/) {
      file << fmt::format("{} {} {}\n", number, cell, reports::run_to_json(run));
      check();
      shard.progress(++finished);
    };
    if (!make_runs(batch.planned.experiment, batch.planned.options, hand.count, run_at, write))
      throw Interrupted();
  }
}

class ShardFiles {
 public:
  ShardFiles(std::vector<DealtBatch> batches, std::vector<std::string> files)
      : batches_(std::move(batches)), files_(std::move(files)), offsets_(files_.size()) {}

  // Batches must be read in their order, but the last ones may be left out.
  void read(std::size_t number, const RunSink& sink) {
    for (std::size_t shard = 0; shard < files_.size(); ++shard) read_shard(number, shard, sink);
  }

 private:
  // Accepts exactly the runs that were dealt to the shard, so that none is missing or counted
  // twice.
  void read_shard(std::size_t number, std::size_t shard, const RunSink& sink) {
    const DealtBatch& batch = batches_[number];
    const Hand hand(batch, shard, files_.size());
    std::ifstream file(files_[shard], std::ios::binary);
    if (!file)
      throw scenarios::InputError(files_[shard] + ": cannot be read: " + std::strerror(errno));
    file.seekg(offsets_[shard]);
    std::vector<bool> seen(hand.count);
    for (std::uint64_t i = 0; i < hand.count; ++i) {
      std::size_t of_batch = 0;
      std::size_t cell = 0;
      std::string json;
      std::getline(file >> of_batch >> cell, json);
      if (!file.good() || of_batch != number) refuse(shard);
      const reports::RunResult run = parse(shard, json);
      const std::uint64_t seed_index = run.seed - batch.planned.options.seeds.first;
      if (cell >= batch.planned.experiment.cells.size() || seed_index >= batch.seeds())
        refuse(shard);
      const std::uint64_t index = cell * batch.seeds() + seed_index;
      if (index % hand.step != hand.first || seen[index / hand.step]) refuse(shard);
      seen[index / hand.step] = true;
      sink(cell, run, {});
      offsets_[shard] = file.tellg();
    }
  }

  reports::RunResult parse(std::size_t shard, const std::string& json) const {
    try {
      return reports::run_from_json(json);
    } catch (const std::bad_alloc&) {
      throw;
    } catch (const std::exception&) {
      refuse(shard);
    }
  }

  [[noreturn]] void refuse(std::size_t shard) const {
    throw scenarios::InputError(
        fmt::format("{}: is damaged at byte {}; remove it, and repeat the command", files_[shard],
                    offsets_[shard]));
  }

  std::vector<DealtBatch> batches_;
  std::vector<std::string> files_;
  std::vector<std::streamoff> offsets_;  // For each file, the end of the last line that was read.
};

}  // namespace

void run_in_shards(const RunOptions& options, const std::vector<LoadedDrill*>& drills) {
  std::vector<DealtBatch> batches;
  std::uint64_t runs = 0;
  for (LoadedDrill* const drill : drills) {
    drill->batch_options.number = batches.size();
    for (PlannedBatch& planned : batches_of(*drill)) {
      batches.push_back({std::move(planned), runs});
      runs += batches.back().runs();
    }
  }
  const auto files =
      run_shards(options.remote, {.runs = static_cast<std::int64_t>(runs),
                                  .jobs = options.jobs,
                                  .extension = "runs",
                                  .run = [&](const Shard& shard) { write_shard(batches, shard); }});
  if (!files) return;
  const auto results = std::make_shared<ShardFiles>(std::move(batches), *files);
  for (LoadedDrill* const drill : drills) {
    drill->batch_options.collect = [results](std::size_t number, const RunSink& sink) {
      results->read(number, sink);
    };
  }
}

}  // namespace drydock::cli
