// A description of the commands and their options. It is derived from the definitions that parse
// the command line. --help, docs/reference/cli.md, the man page and the completions are all written
// from it.
#pragma once

#include <string>
#include <vector>

namespace drydock::cli {

// An option or a positional argument.
struct OptionHelp {
  std::vector<std::string> names;  // For example "-j" and "--jobs". Empty for an argument.
  std::string value;  // The placeholder of its value, such as "FILE". Empty for a flag.
  std::string description;
  std::string group;  // The heading under which the help lists it.
  bool required = false;
  bool repeatable = false;

  // What a shell offers as the value.
  enum class Paths : unsigned char { none, files, directories };
  Paths paths = Paths::none;
  std::vector<std::string> choices;
};

// A part of the text that follows the options.
struct HelpBlock {
  std::string text;
  bool preformatted = false;  // True: each line ends with a line feed. False: one paragraph.
};

struct CommandHelp {
  std::string name;   // For example "dump".
  std::string path;   // For example "drydock store dump".
  std::string group;  // The heading under which its parent lists it.
  std::string summary;
  std::vector<OptionHelp> arguments;
  std::vector<OptionHelp> options;  // Without --help, which every command has.
  std::vector<HelpBlock> details;
  std::vector<CommandHelp> commands;
};

// Returns `command` and all commands below it, each parent before its children.
std::vector<const CommandHelp*> all_commands(const CommandHelp& command);

// Returns what --help prints for one command.
std::string help_text(const CommandHelp& command);

// Each of these returns a whole file. `program` is the top-level command.
std::string markdown_reference(const CommandHelp& program);
std::string man_page(const CommandHelp& program);
std::string bash_completion(const CommandHelp& program);
std::string zsh_completion(const CommandHelp& program);

}  // namespace drydock::cli
