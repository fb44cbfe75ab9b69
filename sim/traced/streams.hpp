// Files that lie on no disk: the standard streams, fixed texts and devices.
#pragma once

#include "sim/traced/host_tables.hpp"
#include "sim/traced/open_file.hpp"

namespace drydock::sim::traced {

std::shared_ptr<OpenFile> open_text(std::string_view name, std::string_view text);
// Returns a pipe with this text, to which only `append_input` can add.
std::shared_ptr<OpenFile> open_input(HostTables& host, std::string_view text);
void append_input(OpenFile& input, std::string_view text);
// What is written goes to Supervisor::printed.
std::shared_ptr<OpenFile> open_output(int stream);
// See Options::report_file. It looks like an empty regular file.
std::shared_ptr<OpenFile> open_report(int flags);
bool is_report(const OpenFile& file);

enum class Device : std::uint8_t { null, zero, random };
std::shared_ptr<OpenFile> open_device(Device device, int flags);

}  // namespace drydock::sim::traced
