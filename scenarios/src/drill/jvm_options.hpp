// The options of a broker's JVM, as a scenario keeps them in jvm/options.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

namespace drydock::scenarios {

// The major versions that a scenario can name.
inline constexpr std::array kKnownJdks = {8, 11, 17, 21, 25};

// If jvm/options begins with this word, it is a whole command line, and no start script adds to it.
inline constexpr const char* kOwnJavaCommand = "java";
// This stands for options that Drydock has not seen, such as those of @FILE.
inline constexpr const char* kUnseenJvmOptions = "@<redacted>";

// Returns the JVM's options among the words of a command line, in the form in which they may be
// stored. A value that can be a secret, a path or an address is redacted. The options that the
// other keys of a scenario stand for, such as -Xmx, are left out.
std::vector<std::string> storable_jvm_options(const std::vector<std::string>& words);

// Returns the option without its value, such as "-XX:G1ReservePercent" or "-javaagent".
std::string_view name_of_jvm_option(std::string_view option);

// Returns true if the options let the class path use this package of java.base. An exported package
// can be called, and an opened one can also be reached by reflection.
bool exports_package(const std::vector<std::string>& options, std::string_view package);
bool opens_package(const std::vector<std::string>& options, std::string_view package);

}  // namespace drydock::scenarios
