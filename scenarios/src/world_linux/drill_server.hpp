// The programs of `drydock serve --drill`: a broker or a name server that reports to its drill.
#pragma once

#include "engine/config/configuration.hpp"
#include "engine/controller/controller_configuration.hpp"

namespace drydock::scenarios {

// Both run the server until it ends, and write its events and log lines to the pipe `channel`.
Task<void> run_reporting_broker(Context& context, BrokerConfiguration configuration, int channel);
Task<void> run_reporting_name_server(Context& context, NameServerConfiguration configuration,
                                     int channel);
Task<void> run_reporting_controller(Context& context, ControllerConfiguration configuration,
                                    int channel);

}  // namespace drydock::scenarios
