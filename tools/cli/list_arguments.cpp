// The subjects of `drydock list`.
#include <fmt/format.h>

#include "scenarios/src/drill/drill.hpp"
#include "tools/cli/arguments.hpp"
#include "tools/cli/commands.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

struct ListSubject {
  const char* name;
  const char* description;
  int (*print)(const CLI::App& program);
};

template <int (*Print)()>
int print_subject(const CLI::App& /*program*/) {
  return Print();
}

template <std::string (*Render)(const CommandHelp&)>
int print_reference(const CLI::App& program) {
  print(Render(describe_command(program)));
  return 0;
}

constexpr ListSubject kListSubjects[] = {
    {"behaviours", "The switches between RocketMQ's behaviour and a hardened one",
     print_subject<list_behaviours>},
    {"bugs", "The seeded bugs that explore can inject", print_subject<list_bugs>},
    {"configuration", "The keys of broker.conf and their effect, as Markdown",
     print_subject<list_configuration>},
    {"events", "The events and crash points that can trigger a fault, as Markdown",
     print_subject<list_events>},
    {"faults", "Every kind of fault, with an example", print_subject<list_faults>},
    {"fencing", "The steps of a fenced takeover, as Markdown", print_subject<list_fencing>},
    {"metrics", "The metrics of expectations, as Markdown", print_subject<list_metrics>},
    {"releases", "The differences between releases of RocketMQ, as Markdown",
     print_subject<list_releases>},
    {"drills", "The shipped drills, with their titles", print_subject<list_drills>},
    {"cli", "The reference of all commands, as Markdown", print_reference<markdown_reference>},
    {"man", "The manual page", print_reference<man_page>},
    {"bash-completion", "The completion script for bash", print_reference<bash_completion>},
    {"zsh-completion", "The completion script for zsh", print_reference<zsh_completion>},
};

std::vector<std::string> list_subject_names() {
  std::vector<std::string> names;
  for (const ListSubject& subject : kListSubjects) names.emplace_back(subject.name);
  return names;
}

int list_subject(const CLI::App& program, const std::string& name) {
  if (name.empty()) return list();
  for (const ListSubject& subject : kListSubjects) {
    if (name == subject.name) return subject.print(program);
  }
  throw scenarios::InputError("list: " + unknown_name("subject", name, list_subject_names()));
}

}  // namespace

void add_list_command(CLI::App& app, Chosen& chosen) {
  CLI::App* const command =
      app.add_subcommand("list", "List the shipped drills, the faults and other reference data");
  const auto name = std::make_shared<std::string>();
  command
      ->add_option("subject", *name,
                   "What to print (default: all names that a scenario can refer to)")
      ->type_name("SUBJECT");
  offer(*command, "subject", list_subject_names);
  std::string footer = "Subjects:\n";
  for (const ListSubject& subject : kListSubjects) {
    footer += fmt::format("  {:<17}{}\n", subject.name, subject.description);
  }
  command->footer(footer + "Example: drydock list drills");
  command->callback(
      [name, &app, &chosen] { chosen = [name, &app] { return list_subject(app, *name); }; });
}

}  // namespace drydock::cli
