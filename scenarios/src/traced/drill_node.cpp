#include "scenarios/src/traced/drill_node.hpp"

#include <fmt/format.h>

#include <sstream>

#include "faults/plan/file_points.hpp"
#include "scenarios/src/drill/digest.hpp"

namespace drydock::scenarios {
namespace {

// If the cell's values do not fit into a file name, a digest keeps the names distinct.
std::string log_name_of(const reports::CellId& cell, std::uint64_t seed) {
  std::string values;
  for (const auto& [axis, value] : cell) values += value + ".";
  std::string name = values.substr(0, 120);
  std::ranges::replace_if(
      name, [](unsigned char c) { return std::isalnum(c) == 0 && c != '-' && c != '.'; }, '_');
  if (name != values) name += digest(values).substr(0, 8) + ".";
  return fmt::format("{}seed-{}", name, seed);
}

}  // namespace

bool wants_call_logs() {
  try {
    return !sim::traced::CallLog::wanted_directory().empty();
  } catch (const std::runtime_error& error) {
    throw InputError(error.what());
  }
}

DrillNodes::DrillNodes(const reports::CellId& cell, std::uint64_t seed, std::string_view suffix)
    : suffix_(suffix), log_name_(log_name_of(cell, seed).append(suffix)) {}

void DrillNodes::log_to(const std::string& directory, std::string_view heading) {
  log_directory_ = directory;
  log_path_ = directory + "/" + log_name_ + ".log";
  log_.open(log_path_);
  log_ << heading << std::flush;
}

void DrillNodes::remember_log() {
  if (!log_.is_open()) return;
  log_.close();
  remembered_log_ = (std::ostringstream() << std::ifstream(log_path_).rdbuf()).str();
}

void DrillNodes::continue_log(const reports::CellId& cell, std::uint64_t seed) {
  log_name_ = log_name_of(cell, seed) + suffix_;
  if (log_directory_.empty()) return;
  std::string text = std::exchange(remembered_log_, {});
  text.insert(std::min(text.find('\n'), text.size()), " This run is a branch of a snapshot.");
  log_to(log_directory_, text);
}

void DrillNodes::check() const {
  if (!internal_error.empty()) throw std::runtime_error(internal_error);
  if (!problem_.empty()) throw NotSimulated(problem_);
  if (!log_) throw std::runtime_error(log_path_ + ": cannot be written; use another --out");
}

void DrillNodes::log_calls(int copy) {
  calls_ = std::make_unique<sim::traced::CallLog>(
      copy == 0 ? log_name_ : fmt::format("{}.copy-{}", log_name_, copy));
}

std::string DrillNodes::first_different_call(OtherServers& other) {
  return calls_->first_difference(*dynamic_cast<DrillNodes&>(other).calls_);
}

void DrillNode::end_program() {
  note(fmt::format("the process has ended, after {} stops for the tracer",
                   program_ ? program_->stops() : 0));
  program_.reset();
}

void DrillNode::write_log(std::string_view line) {
  const std::int64_t us = kernel_.now() / 1000;
  std::string text = fmt::format("{:4}.{:06} {} {}", us / 1'000'000, us % 1'000'000, name_, line);
  if (nodes_.log_.is_open()) nodes_.log_ << text << '\n' << std::flush;
  if (nodes_.on_log_line) nodes_.on_log_line(kernel_.now(), text);
  if (nodes_.log_copy_ != nullptr) nodes_.log_copy_->push_back(std::move(text));
}

Task<void> DrillNode::yield_to_fault() {
  [[maybe_unused]] const Result<void> slept = co_await sleep_for(process_.clock(), Duration());
}

void DrillNode::give_up(const std::string& reason) {
  if (nodes_.problem_.empty()) nodes_.problem_ = node_ + ": " + reason;
}

Task<void> DrillNode::printed(int stream, std::string_view text) {
  record(std::as_bytes(std::span(text)));
  take_text(stream, text);
  co_return;
}

Task<Result<void>> DrillNode::write(sim::KernelFile& file, Worker& worker, std::int64_t offset,
                                    SharedBytes bytes) {
  co_return co_await file.write_at(worker, offset, std::move(bytes));
}

Task<void> DrillNode::enter_file_call(const char* point, std::string_view path) {
  const auto matches = [&](std::string_view name) { return faults::is_at_call(name, point, path); };
  if (point == nullptr || !process_.chaos().reach_named(matches)) co_return;
  note(fmt::format("it reaches a crash point, before {} of {}", point, path));
  co_await yield_to_fault();
}

void DrillNode::record(std::span<const std::byte> bytes) {
  kernel_.fingerprint().record_content(kernel_.now(), process_.id().value(), 0, bytes);
}

}  // namespace drydock::scenarios
