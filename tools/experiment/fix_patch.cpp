#include "tools/experiment/fix_patch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "engine/config/properties_file.hpp"
#include "scenarios/src/advice/conf_text.hpp"
#include "scenarios/src/readers/file_kind.hpp"
#include "scenarios/src/readers/input_file.hpp"
#include "scenarios/src/readers/read_input.hpp"

namespace drydock::cli {
namespace {

using scenarios::ChangedFile;
using scenarios::KeyValues;
using scenarios::lines_of;
using scenarios::values_in;
using scenarios::with_key;

struct PatchedFile {
  std::string hunks;
  std::string text;
  bool is_new = false;
};

std::string patch_line(char sign, const std::string& line) {
  return sign + line + (line.ends_with('\n') ? "" : "\n\\ No newline at end of file\n");
}

// A patch quotes the lines that it replaces. So a line with a comment stays, and a later one
// overrides it. For the same reason, new lines go before a last entry that is unfinished.
PatchedFile with_edits(const std::string& text, KeyValues edits) {
  const std::vector<std::string> old = lines_of(text);
  const std::string line_break = text.contains("\r\n") ? "\r\n" : "\n";
  const auto line_for = [&line_break](const auto& edit) {
    return with_key(line_break, edit.first, edit.second).substr(line_break.size());
  };
  std::vector<std::string> lines = old;
  std::map<std::string, std::size_t> last_lines;
  for (const PropertyLine& entry : read_properties(text))
    last_lines[entry.key] = static_cast<std::size_t>(entry.line - 1);
  for (const auto& [key, i] : last_lines) {
    if (!edits.contains(key) || scenarios::is_continued(old[i]) ||
        scenarios::without_secrets(old[i]) != old[i])
      continue;
    lines[i] = line_for(*edits.find(key));
    edits.erase(key);
  }
  std::size_t at = old.size();
  while (at > 0 && (!old[at - 1].ends_with('\n') || scenarios::is_continued(old[at - 1]))) --at;
  PatchedFile patched;
  for (std::size_t i = 0; i <= old.size(); ++i) {
    std::vector<std::string> added;
    if (i == at) std::ranges::transform(edits, std::back_inserter(added), line_for);
    const bool replaced = i < old.size() && lines[i] != old[i];
    if (replaced) added.push_back(lines[i]);
    if (!added.empty()) {
      patched.hunks += fmt::format("@@ -{},{:d} +{},{} @@\n{}", replaced ? i + 1 : i, replaced,
                                   i + 1 + (i > at ? edits.size() : 0), added.size(),
                                   replaced ? patch_line('-', old[i]) : "");
    }
    for (const std::string& line : added) {
      patched.hunks += "+" + line;
      patched.text += line;
    }
    if (!replaced && i < old.size()) patched.text += old[i];
  }
  return patched;
}

PatchedFile as_new_file(const std::string& text) {
  PatchedFile file{fmt::format("@@ -0,0 +1,{} @@\n", lines_of(text).size()), text, true};
  for (const std::string& line : lines_of(text)) file.hunks += patch_line('+', line);
  return file;
}

// Returns the file on disk from which a process has its settings. A mounted one has the name
// "FILE (CONTAINER)".
scenarios::Source source_on_disk(const std::string& name) {
  using enum readers::FileKind;
  for (const std::string& path : {name, name.substr(0, name.rfind(" ("))}) {
    if (!readers::files_read().contains(path)) continue;
    scenarios::Source source{path, readers::read_file(path)};
    const readers::FileKind kind = readers::file_kind(source);
    if (kind == dump || kind == compose || kind == manifest) break;
    const auto ends_in_cr = [](const std::string& line) { return line.ends_with('\r'); };
    if (source.text.contains('\0') || std::ranges::any_of(lines_of(source.text), ends_in_cr))
      throw scenarios::InputError(path +
                                  " is not UTF-8 text with LF or CR LF at the ends of lines");
    return source;
  }
  throw scenarios::InputError(name + " is not a properties file of its own");
}

// GNU patch reads a name in quotes as a C string.
std::string name_in_patch(const std::string& path) {
  std::string name;
  for (const char c : path) {
    const auto byte = static_cast<unsigned char>(c);
    name += byte < ' ' || c == '"' || c == '\\' ? fmt::format("\\{:03o}", byte) : std::string(1, c);
  }
  return name == path && !path.contains(' ') ? path : '"' + name + '"';
}

using PatchedFiles = std::map<std::filesystem::path, PatchedFile>;  // By their canonical paths.

void check_patched(const scenarios::ChangedCluster& fixed, const PatchedFiles& files,
                   const std::multimap<std::string, KeyValues>& wanted) {
  std::map<std::string, std::string> texts;
  for (const auto& [path, file] : files) texts[path] = file.text;
  const readers::ReplacedFiles replaced(std::move(texts));
  scenarios::ClusterInput input{.values = fixed.cluster.values};
  readers::read_conf_arguments(fixed.options.conf, input);
  for (const auto& [name, values] : wanted) {
    const auto file = std::ranges::find(input.conf, name, &scenarios::UserConfiguration::file);
    if (file == input.conf.end() || values_in(file->text) != values)
      throw scenarios::InputError(name + " would not get exactly the settings of the fix");
  }
}

// patch refuses absolute paths and "..", so such paths are written from the root.
void add_patch_text(const PatchedFiles& files, FixPatch& patch) {
  const std::filesystem::path here = std::filesystem::current_path();
  patch.from_root = std::ranges::any_of(files, [&here](const auto& file) {
    return *file.first.lexically_relative(here).begin() == "..";
  });
  for (const auto& [path, file] : files) {
    const std::string name = name_in_patch(path.lexically_relative(patch.from_root ? "/" : here));
    if (!file.hunks.empty())
      patch.text +=
          fmt::format("--- {}\n+++ {}\n{}", file.is_new ? "/dev/null" : name, name, file.hunks);
  }
}

}  // namespace

FixPatch patch_for(const scenarios::ChangedCluster& fixed,
                   const scenarios::UserConfigurations& copies) {
  namespace fs = std::filesystem;
  std::error_code unknown;
  for (const auto& [path, digest] : readers::files_read()) {
    if (path == "/dev/stdin" || !fs::is_regular_file(path, unknown))
      throw scenarios::InputError(path + " cannot be read again");
  }
  FixPatch patch;
  PatchedFiles files;
  std::multimap<std::string, KeyValues> wanted;
  fs::path folder;  // A new file goes beside the one before it, unless a container mounts that.
  for (std::size_t i = 0; i < fixed.files.size(); ++i) {
    const ChangedFile& file = fixed.files[i];
    if (file.is_new) {
      const fs::path path = folder / copies[i].file;
      if (!folder.empty() && !fs::exists(fs::symlink_status(path, unknown)))
        files[path] = as_new_file(copies[i].text);
      continue;
    }
    folder =
        fs::exists(file.name, unknown) ? fs::canonical(fs::absolute(file.name).parent_path()) : "";
    KeyValues& values = wanted.emplace(file.name, values_in(file.after))->second;
    KeyValues edits = scenarios::changed_values(file.before, file.after);
    if (edits.empty()) continue;
    const scenarios::Source source = source_on_disk(file.name);
    for (const auto& [key, value] : scenarios::changed_values(source.text, file.before)) {
      if (edits.erase(key) == 0) continue;
      values[key] = value;
      patch.steps.push_back(fmt::format(
          "The deployment overrides {} in {}, so change that one in its command or environment.",
          key, file.name));
    }
    files.emplace(fs::canonical(source.file), with_edits(source.text, edits));
  }
  check_patched(fixed, files, wanted);
  add_patch_text(files, patch);
  return patch;
}

}  // namespace drydock::cli
