// The jobs are the drills of scenarios/jobs. They have no brokers of their own, so they run on any
// cluster.
#pragma once

#include <span>

#include "scenarios/src/experiment/assembly.hpp"
#include "scenarios/src/experiment/catalogue.hpp"
#include "sim/profiles/embedded_files.hpp"

namespace drydock::scenarios {

inline constexpr const char* kMainJob = "main-job";
inline constexpr std::string_view kQuarterly = "quarterly";
inline constexpr std::string_view kCompareHa = "compare-ha";

// The build generates this function. The files are named without their folders.
std::span<const sim::EmbeddedFile> job_files();
// `name` has no extension. Throws InputError.
std::string job_text(const std::string& name);

// Returns names such as "quarterly/failover".
std::vector<std::string> quarterly_names();
// Returns names such as "compare-ha/fenced", each followed by "compare-ha/fenced-steady". The mode
// "yours" is the user's cluster as it is configured. It comes first.
std::vector<std::string> comparison_names(bool with_own_cluster, RocketMqRelease release);
bool measures_steady_state(std::string_view name);
// Returns a text such as "fenced".
std::string compared_mode(std::string_view name);

// `name` is one of those names, or that of a file directly in scenarios/jobs. Throws InputError.
Assembled assemble_job(const ClusterOptions& options, ClusterSpec cluster, const std::string& name,
                       Variables variables = {});

// Throws InputError if --set names a part that a job must keep.
void refuse_fixed_paths(const ClusterOptions& options);
// Assembles a job that has no default cluster. Its replay command names no drill.
Assembled assemble_own(const ClusterOptions& options, const ClusterSpec& cluster,
                       const Source& source, const Variables& variables);

// The basic faults have their full load unless it is asked to be thin. The others always have a
// thin one.
enum class Load : std::uint8_t { full, thin };
// Leaves out the faults that do not apply. Throws InputError, also if none is left.
Assembled assemble_main_job(const ClusterOptions& options, const ClusterSpec& cluster,
                            const FaultNames& faults, Load load = Load::full);
// Returns true for a path of --set that refers to the phases and plans of the basic faults.
bool is_about_times(std::string_view path);

// Returns the entries of the catalogue in which this cluster may lose messages, without running
// them. Returns none if the cluster cannot be simulated.
std::vector<reports::StudiedFault> possible_losses(const ClusterOptions& options,
                                                   const ClusterSpec& cluster);

}  // namespace drydock::scenarios
