// The keys of broker.conf that an operator changes during a run.
#pragma once

#include <map>
#include <string>

#include "scenarios/src/drill/json_at.hpp"

namespace drydock::scenarios {

// Reads an object of keys and values, and refuses those that no broker could apply. If only the
// model cannot, it sets FaultSpec::refused_by_model. The drill's behaviour must have been read.
std::map<std::string, std::string> read_new_settings(const JsonAt& json, const Drill& drill,
                                                     FaultSpec& fault);

}  // namespace drydock::scenarios
