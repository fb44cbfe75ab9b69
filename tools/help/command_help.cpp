// The help for people: --help, docs/reference/cli.md and the man page.
#include "tools/help/command_help.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "reports/render/layout.hpp"
#include "reports/render/markdown.hpp"
#include "tools/support/terminal.hpp"
#include "tools/support/version.hpp"

namespace drydock::cli {
namespace {

// Returns "-j, --jobs N" for an option, and "FILE" for an argument.
std::string option_label(const OptionHelp& option) {
  const bool both = !option.names.empty() && !option.value.empty();
  return fmt::format("{}{}{}", fmt::join(option.names, ", "), both ? " " : "", option.value);
}

std::string usage_line(const CommandHelp& command) {
  if (!command.commands.empty()) return command.path + " COMMAND ...";
  std::string line = command.path;
  for (const OptionHelp& argument : command.arguments) {
    const std::string value = argument.value + (argument.repeatable ? "..." : "");
    line += " " + (argument.required ? value : "[" + value + "]");
  }
  for (const OptionHelp& option : command.options) {
    if (option.required) line += fmt::format(" {} {}", option.names.back(), option.value);
  }
  return line + (std::ranges::all_of(command.options, &OptionHelp::required) ? "" : " [OPTIONS]");
}

struct OptionGroup {
  std::string heading;
  std::vector<OptionHelp> options;
};

// The arguments come first, and then the options without a heading of their own. The other headings
// are in the order of their first options.
std::vector<OptionGroup> option_groups(const CommandHelp& command) {
  std::vector<OptionGroup> groups = {{"Arguments", command.arguments}, {"Options", {}}};
  for (const OptionHelp& option : command.options) {
    auto group = std::ranges::find(groups, option.group, &OptionGroup::heading);
    if (group == groups.end()) group = groups.insert(group, {option.group, {}});
    group->options.push_back(option);
  }
  std::erase_if(groups, [](const OptionGroup& group) { return group.options.empty(); });
  return groups;
}

// Returns the name and its description side by side. A long name gets a line of its own.
std::string help_entry(const std::string& name, const std::string& description,
                       std::size_t column) {
  const std::string label = "  " + name;
  if (label.size() + 2 <= column) {
    return reports::paragraph(label, description, column, terminal_width());
  }
  return label + "\n" + reports::paragraph("", description, column, terminal_width());
}

std::string option_entries(const OptionGroup& group) {
  constexpr std::size_t kColumn = 24;
  std::string text = fmt::format("\n{}:\n", group.heading);
  for (const OptionHelp& option : group.options) {
    text += help_entry(option_label(option), option.description, kColumn);
  }
  return text;
}

std::string command_entries(const std::vector<CommandHelp>& commands) {
  constexpr std::size_t kColumn = 15;
  std::string text;
  std::string group;
  for (const CommandHelp& command : commands) {
    if (command.group != group) text += fmt::format("\n{}:\n", command.group);
    group = command.group;
    text += help_entry(command.name, command.summary, kColumn);
  }
  return text;
}

std::string markdown_section(const CommandHelp& command) {
  using reports::markdown_text;
  std::string text = fmt::format("\n## {}\n\n{}.\n\n```\n{}\n```\n", command.path,
                                 markdown_text(command.summary), usage_line(command));
  if (!command.commands.empty()) text += "\n| Command | Purpose |\n|---|---|\n";
  for (const CommandHelp& child : command.commands) {
    std::string anchor = child.path;
    std::ranges::replace(anchor, ' ', '-');
    text += fmt::format("| [`{}`](#{}) | {} |\n", child.name, anchor, markdown_text(child.summary));
  }
  for (const OptionGroup& group : option_groups(command)) {
    text += fmt::format("\n| {} | Meaning |\n|---|---|\n", group.heading);
    for (const OptionHelp& option : group.options) {
      text +=
          fmt::format("| `{}` | {} |\n", option_label(option), markdown_text(option.description));
    }
  }
  for (const HelpBlock& block : command.details) {
    text += block.preformatted ? fmt::format("\n```\n{}```\n", block.text)
                               : fmt::format("\n{}\n", markdown_text(block.text));
  }
  return text;
}

// Escapes text for roff. Without this, hyphens and quotes could not be pasted into a shell.
std::string roff_text(std::string_view text) {
  std::string escaped;
  for (const char c : text) {
    const bool starts_line = escaped.empty() || escaped.back() == '\n';
    switch (c) {
      case '\\': escaped += "\\e"; break;
      case '-': escaped += "\\-"; break;
      case '\'': escaped += "\\(aq"; break;
      case '`': escaped += "\\(ga"; break;
      case '.': escaped += starts_line ? "\\&." : "."; break;
      default: escaped += c;
    }
  }
  return escaped;
}

std::string roff_options_and_details(const CommandHelp& command) {
  std::string text;
  for (const OptionGroup& group : option_groups(command)) {
    text += fmt::format(".PP\n.I {}\n", roff_text(group.heading));
    for (const OptionHelp& option : group.options) {
      text += fmt::format(".TP\n.B {}\n{}\n", roff_text(option_label(option)),
                          roff_text(option.description));
    }
  }
  for (const HelpBlock& block : command.details) {
    text += block.preformatted ? fmt::format(".PP\n.RS 2\n.EX\n{}.EE\n.RE\n", roff_text(block.text))
                               : fmt::format(".PP\n{}\n", roff_text(block.text));
  }
  return text;
}

}  // namespace

std::vector<const CommandHelp*> all_commands(const CommandHelp& command) {
  std::vector<const CommandHelp*> all = {&command};
  for (const CommandHelp& child : command.commands) {
    const std::vector<const CommandHelp*> below = all_commands(child);
    all.insert(all.end(), below.begin(), below.end());
  }
  return all;
}

std::string help_text(const CommandHelp& command) {
  std::string text = reports::paragraph("", command.summary + ".", 0, terminal_width());
  text += fmt::format("\nUsage: {}\n", usage_line(command));
  text += command_entries(command.commands);
  for (const OptionGroup& group : option_groups(command)) text += option_entries(group);
  for (const HelpBlock& block : command.details) {
    if (!block.preformatted) {
      text += "\n" + reports::paragraph("", block.text, 0, terminal_width());
      continue;
    }
    std::istringstream lines(block.text);
    for (std::string line; std::getline(lines, line);) text += fmt::format("  {}\n", line);
  }
  return text;
}

std::string markdown_reference(const CommandHelp& program) {
  std::string text =
      "# Command reference\n\n"
      "`drydock help COMMAND`, `drydock COMMAND --help` and `man drydock` show the same text.\n";
  for (const CommandHelp* command : all_commands(program)) text += markdown_section(*command);
  return text;
}

std::string man_page(const CommandHelp& program) {
  std::string text = fmt::format(
      ".TH DRYDOCK 1 \"\" \"Drydock {}\" \"User Commands\"\n.nh\n.ad l\n"
      ".SH NAME\n{} \\- {}\n.SH SYNOPSIS\n.B {}\n.SH DESCRIPTION\n{}.SH COMMANDS\n",
      kVersion, program.name, roff_text(program.summary), roff_text(usage_line(program)),
      roff_options_and_details(program));
  for (const CommandHelp* command : all_commands(program)) {
    if (command == &program) continue;
    text += fmt::format(".SS {}\n{}.\n{}", roff_text(usage_line(*command)),
                        roff_text(command->summary), roff_options_and_details(*command));
  }
  return text;
}

}  // namespace drydock::cli
