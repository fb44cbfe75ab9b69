#include "tools/cli/earlier_verdicts.hpp"

#include "tools/cli/run_files.hpp"
#include "tools/support/output_file.hpp"

namespace drydock::cli {

void remove_earlier_verdicts(const CLI::App& command) {
  const auto values = [&command](const char* of_command, const char* option) {
    if (command.get_name() != of_command) return CLI::results_t();
    CLI::results_t words = command.get_option(option)->results();
    std::erase(words, "");
    return words;
  };
  const auto remove = [](const CLI::results_t& paths, OutputKind kind, const char* suffix = "") {
    for (const std::string& path : paths) remove_earlier_output(path + suffix, kind);
  };
  if (!values("run", "--dry-run").empty()) return;
  for (const std::string& directory : values("run", "--out")) remove_earlier_reports(directory);
  remove(values("run", "--junit"), OutputKind::junit);
  remove(values("compare", "--junit"), OutputKind::junit);
  remove(values("compare", "--markdown"), OutputKind::markdown);
  remove(values("confirm", "--out"), OutputKind::confirmation, "/confirm.json");
  remove(values("fidelity", "--json"), OutputKind::fidelity);
}

}  // namespace drydock::cli
