#include "tools/search/findings.hpp"

#include <fmt/format.h>
#include <fnmatch.h>

#include "reports/expect/metrics.hpp"
#include "reports/record/numbers.hpp"
#include "reports/verdict/explanation.hpp"

namespace drydock::cli {
namespace {

using JarFindings = std::vector<JarFinding>;
using reports::Cause;

std::string symptom_of(Cause cause) { return std::string(search_name_of(cause)); }

std::string symptom_of_check(std::string check) {
  std::ranges::replace_if(check, [](unsigned char c) { return std::isalnum(c) == 0; }, '-');
  return check;
}

// Returns an empty string for ordinary messages.
std::string deferred_kind_in(const std::string& topic, const scenarios::Drill& drill) {
  const auto producer = std::ranges::find(drill.producers, topic, &scenarios::ProducerSpec::topic);
  if (producer == drill.producers.end()) return "";
  if (producer->transaction) return "transactional";
  if (producer->delay_level > 0) return "delayed";
  return producer->delay ? "timed" : "";
}

// Returns nothing if the store itself has lost a message.
JarFindings deferred_losses(const reports::RunResult& run, const scenarios::Drill& drill) {
  JarFindings found;
  for (const reports::Account& account : run.accounts) {
    if (account.lost == 0) continue;
    const std::string kind = deferred_kind_in(account.topic, drill);
    if (kind.empty() || run.loss.lost_in_log() > 0) return {};
    found.push_back(
        {kind + "-lost",
         reports::counted(account.lost, "acknowledged " + kind + " message") + " lost"});
  }
  return found;
}

// The first records of that file need not have been acknowledged. A recovery has then ended just
// before the file.
bool loss_begins_file(const reports::RunResult& run, const scenarios::Cell& cell) {
  const auto first =
      std::ranges::min_element(run.loss.lost, {}, &reports::LostMessage::physical_offset);
  if (first == run.loss.lost.end() || first->physical_offset <= 0) return false;
  const std::int64_t file_bytes = cell.brokers.front().store.mapped_file_size_commit_log;
  const std::int64_t file = first->physical_offset / file_bytes * file_bytes;
  const auto ends_before_file = [&](const reports::MasterBegin& begin) {
    return begin.at_ns > first->acked_ns && begin.end_of_log < file &&
           begin.end_of_log >= file - file_bytes;
  };
  return first->physical_offset == file ||
         std::ranges::any_of(run.replicas, [&](const reports::ReplicaFacts& replica) {
           return std::ranges::any_of(replica.master_begins, ends_before_file);
         });
}

// A damaged queue also keeps deferred messages from their topics, although the log has them.
// Returns true if a queue is damaged, and the log has every lost message that is not deferred.
bool only_queues_are_damaged(const reports::RunResult& run, const scenarios::Drill& drill) {
  std::map<std::string, std::int64_t> not_in_log;  // Each group of a topic has the same count.
  for (const reports::Account& account : run.accounts) {
    if (deferred_kind_in(account.topic, drill).empty()) not_in_log[account.topic] = account.lost;
  }
  if (run.accounts.empty() || run.loss.lost_in_log() == 0) return false;
  for (const reports::LostMessage& lost : run.loss.lost) {
    const auto topic = not_in_log.find(lost.queue.substr(0, lost.queue.rfind('/')));
    if (lost.in_log_at >= 0 && topic != not_in_log.end()) --topic->second;
  }
  return std::ranges::all_of(not_in_log, [](const auto& topic) { return topic.second == 0; });
}

// The usual causes of a loss are guessed from the faults, of which these runs have too many.
JarFindings store_losses(const reports::RunResult& run, const scenarios::Drill& drill,
                         const scenarios::Cell& cell) {
  const reports::LossReport& loss = run.loss;
  const std::int64_t unqueued =
      only_queues_are_damaged(run, drill) ? std::ssize(loss.lost) : loss.lost_in_log();
  JarFindings found;
  for (const auto& [symptom, count] :
       {std::pair(symptom_of(Cause::log_damaged), std::ssize(loss.lost) - unqueued),
        std::pair(symptom_of(Cause::not_in_queue), unqueued)}) {
    if (count == 0) continue;
    found.push_back(
        {symptom, reports::counted(count, "acknowledged message") + " lost" +
                      (loss_begins_file(run, cell) ? ", from the start of a CommitLog file" : "") +
                      (loss.damage.empty() ? "" : "; " + loss.damage.front())});
  }
  return found;
}

// A copy may lack messages unless a check forbids that.
JarFindings symptoms_of_copies(const reports::RunResult& run, bool must_be_whole) {
  JarFindings found;
  for (const reports::CopyAudit& copy : run.copies) {
    const std::string text = copy.broker + ": " + copy.detail;
    if (copy.state == reports::CopyState::no_start)
      found.push_back({symptom_of(Cause::failed_start), text});
    if (copy.state != reports::CopyState::damaged || !must_be_whole) continue;
    found.push_back({symptom_of(copy.unqueued == copy.missing   ? Cause::not_in_queue
                                : copy.uncopied == copy.missing ? Cause::stalled_slave
                                : copy.leads                    ? Cause::log_damaged
                                                                : Cause::diverged_slave),
                     text});
  }
  return found;
}

// Returns true for the checks that any damaged store can fail.
bool follows_from_damage(const std::string& check) {
  using enum reports::Metric;
  constexpr std::array kMetrics = {corruption,
                                   order_violations,
                                   delivered,
                                   delivered_again,
                                   delivered_gone,
                                   delivered_out_of_order,
                                   delivery_backlog_rate,
                                   delivery_first,
                                   delivery_recovery,
                                   delivery_rewind,
                                   delivery_skipped,
                                   index_missed,
                                   index_endless,
                                   replicas_unequal,
                                   latent_loss,
                                   retry_lost,
                                   pop_lost,
                                   failed_starts};
  constexpr auto kCheckers =
      std::to_array<std::string_view>({"order", "delivery-skipped", "retry-lost", "pop-lost",
                                       "failed-start", "no-ack", "no-write"});
  const std::string manner_of_stall = check.substr(0, check.find("-without-"));
  return std::ranges::count(kMetrics, check,
                            [](reports::Metric metric) { return name_of(metric); }) > 0 ||
         std::ranges::count(kCheckers, check) > 0 || manner_of_stall == "stuck" ||
         manner_of_stall == "livelocked";
}

JarFindings symptoms_of(const reports::RunResult& run, const scenarios::Drill& drill,
                        const scenarios::Cell& cell) {
  const auto failed = [&run](const char* check) {
    return std::ranges::count(run.failed_checks, check) > 0;
  };
  const bool lost = failed("acked-loss") || failed("not-in-queue");
  const JarFindings deferred = lost ? deferred_losses(run, drill) : JarFindings();
  JarFindings found = lost && deferred.empty() ? store_losses(run, drill, cell) : JarFindings();
  const bool names_loss = !found.empty() || !deferred.empty();
  for (JarFinding& each :
       symptoms_of_copies(run, failed("latent_loss") || failed("replicas.unequal"))) {
    if (std::ranges::count(found, each.symptom, &JarFinding::symptom) == 0)
      found.push_back(std::move(each));
  }
  const bool damaged = !found.empty() || failed("corruption");
  if (!damaged) found = deferred;
  for (std::size_t i = 0; i < run.failed_checks.size(); ++i) {
    const std::string check = symptom_of_check(run.failed_checks[i]);
    const bool explained = check == "acked-loss" || check == "not-in-queue"
                               ? names_loss
                               : damaged && follows_from_damage(run.failed_checks[i]);
    if (found.empty() || !explained) found.push_back({check, run.findings[i]});
  }
  return found;
}

// Returns when the sign's faults have hit the broker in their order, or else INT64_MAX.
std::int64_t time_of_faults(const scenarios::DefectSign& sign, const reports::RunResult& run,
                            const reports::ReplicaFacts& broker) {
  std::int64_t time_ns = -1;
  for (const std::vector<std::string>& kinds : sign.faults) {
    const std::int64_t previous_ns = std::exchange(time_ns, INT64_MAX);
    for (const reports::FaultFact& fault : run.faults) {
      if (fault.began_ns > previous_ns && std::ranges::count(kinds, fault.kind) > 0 &&
          (fault.hits(broker.broker) || fault.hits(broker.host)))
        time_ns = std::min(time_ns, fault.began_ns);
    }
  }
  return time_ns;
}

// Sets the finding's lines if it has the sign.
bool has_sign(JarFinding& finding, const scenarios::DefectSign& sign, const reports::RunResult& run,
              const LogLines& log) {
  const std::string symptom = fmt::format("{}: {}; {}", finding.symptom, finding.text, run.note);
  const auto is_named = [&](const std::string& pattern) {
    return pattern == finding.symptom || ::fnmatch(pattern.c_str(), symptom.c_str(), 0) == 0;
  };
  std::int64_t faults_ns = INT64_MAX;
  for (const reports::ReplicaFacts& broker : run.replicas)
    faults_ns = std::min(faults_ns, time_of_faults(sign, run, broker));
  if (faults_ns == INT64_MAX || std::ranges::none_of(sign.symptoms, is_named)) return false;
  std::vector<std::size_t> lines;
  for (const std::string& part : sign.log) {
    const auto line =
        std::ranges::find_if(log, [pattern = "*" + part + "*"](const std::string& each) {
          return ::fnmatch(pattern.c_str(), each.c_str(), 0) == 0;
        });
    // A line that appears before the faults has another cause.
    if (line == log.end() || std::stod(*line) * 1e9 < static_cast<double>(faults_ns)) return false;
    lines.push_back(line - log.begin());
  }
  finding.lines = std::move(lines);
  return true;
}

JarFindings with_defects(JarFindings findings, const scenarios::Cell& cell,
                         const reports::RunResult& run, const LogLines& log) {
  for (JarFinding& finding : findings) {
    for (const scenarios::DefectRow& row : scenarios::defect_table()) {
      if (!std::ranges::contains(cell.possible_defects, row.id)) continue;
      for (const scenarios::DefectSign& sign : row.signs) {
        if (finding.defect == nullptr && has_sign(finding, sign, run, log)) finding.defect = &row;
      }
    }
  }
  return findings;
}

}  // namespace

std::string JarFinding::signature() const {
  if (origin == Origin::unclear) return "unclear/" + symptom;
  if (origin == Origin::build || (origin == Origin::not_compared && defect == nullptr))
    return "new/" + symptom;
  return "known/" + (defect == nullptr ? symptom : defect->id);
}

std::set<std::string> all_symptoms(const reports::RunResult& run,
                                   const std::vector<JarFinding>& findings) {
  std::set<std::string> symptoms;
  for (const JarFinding& finding : findings) symptoms.insert(finding.symptom);
  for (const std::string& check : run.failed_checks) symptoms.insert(symptom_of_check(check));
  return symptoms;
}

std::vector<JarFinding> findings_of(const scenarios::Experiment& experiment,
                                    const reports::RunResult& run, const LogLines& log) {
  if (run.failed_checks.empty() || !run.has_figures()) return {};
  return with_defects(symptoms_of(run, experiment.drill, experiment.cells.front()),
                      experiment.cells.front(), run, log);
}

std::optional<reports::MatchingDefect> matching_defect(const scenarios::Experiment& experiment,
                                                       const reports::DrillResult& result) {
  for (const reports::CellResult* const cell : by_interest(result)) {
    const scenarios::Cell& own =
        *std::ranges::find(experiment.cells, cell->id, &scenarios::Cell::id);
    const scenarios::Drill& drill = drill_of(experiment, own);
    // Reading a run takes time, so only the first with the cell's verdict is examined.
    const auto run = std::ranges::find(cell->runs, cell->verdict, &reports::RunResult::verdict);
    if (drill.brokers.empty() || run == cell->runs.end() || !run->has_figures()) continue;
    for (const JarFinding& finding :
         with_defects(symptoms_of(*run, drill, own), own, *run, run->health.sign_lines)) {
      const scenarios::DefectRow* const defect = finding.defect;
      if (defect != nullptr && (defect->simulated || experiment.world().rocketmq))
        return reports::MatchingDefect{defect->id, defect->text, reports::text_of(cell->id),
                                       run->seed};
    }
  }
  return std::nullopt;
}

}  // namespace drydock::cli
