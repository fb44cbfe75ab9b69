// The permission to run the programs of a drill, and their installation. Errors are thrown as
// scenarios::InputError.
#pragma once

#include "tools/worlds/world_options.hpp"

namespace drydock::cli {

inline constexpr const char* kAllowPrograms = "--allow-programs";

// Only the option of the command line may call this. The tracer is no sandbox, so a file from
// someone else must not be able to run a command.
void allow_programs();
bool allows_programs();

// Returns " --allow-programs" if the drill has programs, and an empty string otherwise.
std::string programs_flag(const scenarios::Drill& drill);
// Throws if the drill has programs. `command` is the one that cannot run them.
void refuse_programs(const scenarios::Drill& drill, std::string_view command);
// Throws, with their commands, if the experiment has programs and they are not allowed.
void require_permission(const scenarios::Experiment& experiment);

// Makes the simulated runs start the drill's programs, if it has any; see scenarios::use_commands.
void install_programs(const RealOptions& options, const std::string& logs,
                      scenarios::Experiment& experiment);

}  // namespace drydock::cli
