// The JDK and the JVM options of a container's broker.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "scenarios/src/spec/cluster_input.hpp"

namespace drydock::readers {

// Returns the text of jvm/options for a broker that starts with this command and these variables.
std::string started_jvm_options(const std::vector<std::string>& command,
                                const std::map<std::string, scenarios::SourcedValue>& variables,
                                bool official_image);

// Returns what keeps the JVM from starting among the words that runbroker.sh passes on and that
// jvm/options does not keep, or an empty string.
std::string flaw_in_jvm_words(const std::map<std::string, scenarios::SourcedValue>& variables);

// Adds the JDK and the options of the first broker. A later broker with others adds a doubt.
void add_container_jvm(const scenarios::SourcedValue& image, bool official_image,
                       const scenarios::SourcedValue& options, scenarios::ClusterInput& input);

}  // namespace drydock::readers
