// Reads the definitions of CLI11 into the description that all help is written from.
#include <algorithm>
#include <cctype>
#include <sstream>

#include "tools/cli/arguments.hpp"

namespace drydock::cli {
namespace {

// The placeholder is the option's type_name. It can contain a colon, as in ADDR:PORT. CLI11 appends
// the description of a validator after a colon too, so give none to an option with a type_name.
std::string placeholder_of(const CLI::Option& option) {
  if (option.get_expected_max() == 0) return "";
  if (!option.get_option_text().empty()) return option.get_option_text();
  std::string type = option.get_type_name();
  std::string name = type.substr(0, type.find(':'));
  if (name == "INT" || name == "UINT") return "N";
  if (name != "TEXT") return type;
  name = option.get_single_name();
  std::ranges::transform(name, name.begin(), [](unsigned char c) { return std::toupper(c); });
  return name;
}

OptionHelp describe_option(const CLI::Option& option) {
  OptionHelp help;
  for (const std::string& name : option.get_snames()) help.names.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) help.names.push_back("--" + name);
  help.value = placeholder_of(option);
  help.description = option.get_description();
  if (!help.value.empty() && !option.get_default_str().empty()) {
    help.description += " (default: " + option.get_default_str() + ")";
  }
  help.required = option.get_required();
  help.repeatable = option.get_expected_max() > 1 ||
                    option.get_multi_option_policy() == CLI::MultiOptionPolicy::TakeAll;
  if (help.value.contains("FILE") || help.value == "SCENARIO" || help.value == "BASE" ||
      help.value == "NEW" || help.value == "RESULT") {
    help.paths = OptionHelp::Paths::files;
  }
  if (help.value.ends_with("DIR")) help.paths = OptionHelp::Paths::directories;
  help.choices = offered_values(option);
  help.group = option.get_group();
  return help;
}

// Splits a footer by the rules that arguments.hpp describes.
std::vector<HelpBlock> footer_blocks(const std::string& footer) {
  std::vector<HelpBlock> blocks;
  bool continues = false;  // Whether the next line may belong to the last block.
  std::istringstream lines(footer);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("Example:") || line.starts_with("Examples:")) {
      const std::size_t end = line.find(':') + 1;
      blocks.push_back({line.substr(0, end)});
      line.erase(0, end);
    }
    const std::size_t indent = line.find_first_not_of(' ');
    if (indent == std::string::npos || line.starts_with("Exit status:")) continues = false;
    if (indent == std::string::npos) continue;
    const bool preformatted = indent > 0;
    if (!continues || blocks.back().preformatted != preformatted) {
      blocks.push_back({"", preformatted});
    }
    std::string& text = blocks.back().text;
    text += preformatted ? line.substr(indent) + "\n" : (text.empty() ? "" : " ") + line;
    continues = true;
  }
  return blocks;
}

}  // namespace

CommandHelp describe_command(const CLI::App& command) {
  CommandHelp help;
  help.name = command.get_name();
  help.path = command_path(command);
  help.summary = command.get_description();
  for (const CLI::Option* option : command.get_options()) {
    if (option == command.get_help_ptr() || option->get_group() == kHiddenOptions) continue;
    (option->nonpositional() ? help.options : help.arguments).push_back(describe_option(*option));
  }
  help.details = footer_blocks(command.get_footer());
  for (const CLI::App* child : command.get_subcommands({})) {
    help.commands.push_back(describe_command(*child));
    help.commands.back().group = command.get_parent() == nullptr ? child->get_group() : "Commands";
  }
  return help;
}

std::string command_path(const CLI::App& command) {
  if (command.get_parent() == nullptr) return command.get_name();
  return command_path(*command.get_parent()) + " " + command.get_name();
}

}  // namespace drydock::cli
