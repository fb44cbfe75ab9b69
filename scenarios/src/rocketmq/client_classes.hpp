// Compiles the Java code in the folder `java`, and keeps it in the cache.
#pragma once

#include <cstdint>
#include <string>

#include "scenarios/src/rocketmq/java_command.hpp"
#include "scenarios/src/rocketmq/scratch_directory.hpp"

namespace drydock::scenarios {

enum class JavaPart : std::uint8_t { client, launcher, recovery };

// Returns the directory of the classes. Its name depends on the source, the JDK and the jars.
std::string client_classes_of(const RocketMqInstall& install, JavaPart part = JavaPart::client);

// Compiles that part into the cache, unless it is there. Call this once before the runs.
// Throws InputError with one line.
void prepare_rocketmq(const RocketMqInstall& install, const ScratchDirectory& scratch,
                      JavaPart part = JavaPart::client);

// Creates the file with its directories. Throws std::runtime_error.
void write_whole_file(const std::string& path, std::string_view content);
// Returns "exit status N" or "signal N" for a status from waitpid(2).
std::string text_of_wait_status(int status);

}  // namespace drydock::scenarios
