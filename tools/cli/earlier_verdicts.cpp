#include "tools/cli/earlier_verdicts.hpp"

#include <algorithm>
#include <map>

#include "tools/cli/run_files.hpp"
#include "tools/support/output_file.hpp"

namespace drydock::cli {

bool remove_earlier_verdicts(const std::string& command, const std::vector<std::string>& words) {
  const std::map<std::string, OutputKind> options = {
      {"run --out", OutputKind::result},           {"run --junit", OutputKind::junit},
      {"compare --junit", OutputKind::junit},      {"compare --markdown", OutputKind::markdown},
      {"confirm --out", OutputKind::confirmation}, {"fidelity --json", OutputKind::fidelity}};
  if (std::ranges::count(words, "--dry-run") > 0) return false;
  std::multimap<OutputKind, std::string> outputs;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::size_t equals = words[i].starts_with("--") ? words[i].find('=') : std::string::npos;
    const auto option = options.find(command + " " + words[i].substr(0, equals));
    std::string value = equals == std::string::npos ? words[i] : words[i].substr(equals + 1);
    if (option == options.end()) {
      keep_file(value);  // It may be an input that has not been read yet.
      continue;
    }
    if (equals == std::string::npos) value = ++i < words.size() ? words[i] : "";
    if (!value.empty()) outputs.emplace(option->second, value);
  }
  bool removed = false;
  for (auto& [kind, path] : outputs) {
    if (kind == OutputKind::confirmation) path += "/confirm.json";
    removed |= kind == OutputKind::result ? remove_earlier_reports(path)
                                          : remove_earlier_output(path, kind);
  }
  return removed;
}

}  // namespace drydock::cli
