#include "tools/compare/command.hpp"

#include <filesystem>

#include "scenarios/src/readers/input_file.hpp"
#include "tools/compare/report.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::compare {
namespace {

// A result lists every lost message, so it can be much larger than other input.
constexpr std::int64_t kResultBytesMax = std::int64_t{1} << 30;

std::string result_path(const std::string& argument) {
  std::error_code unknown;
  if (!std::filesystem::is_directory(argument, unknown)) return argument;
  return (std::filesystem::path(argument) / "result.json").string();
}

StoredResult load_result(const std::string& path) {
  return read_result(path, readers::read_file(path, kResultBytesMax));
}

}  // namespace

int compare_results(const CompareOptions& options) {
  const std::vector<Gate> gates = gates_with_defaults(options.gates);
  const StoredResult base = load_result(result_path(options.base));
  const StoredResult next = load_result(result_path(options.next));
  if (options.markdown)
    cli::check_output_file("--markdown", *options.markdown, cli::OutputKind::markdown);
  if (options.junit) cli::check_output_file("--junit", *options.junit, cli::OutputKind::junit);
  const Comparison comparison = comparison_of(base, next, gates);
  cli::defer_write_error([&] {
    if (options.markdown) cli::write_file(*options.markdown, markdown_report(comparison));
    if (options.junit) cli::write_file(*options.junit, junit_report(comparison));
  });
  if (options.verbose) cli::print_plain(detailed_report(comparison));
  cli::print(summary_report(comparison, cli::terminal_width()));
  return exit_code(comparison.status());
}

}  // namespace drydock::compare
