// What commands write. Everything here but `print` throws scenarios::InputError.
#pragma once

#include <string>

namespace drydock::cli {

// To the standard output, at once.
void print(const std::string& text);

// Whole or not at all, unless the path is a link, a device or a pipe.
void write_file(const std::string& path, const std::string& text);
// That of --out, with those above it.
void make_directory(const std::string& path);
// Before hours of runs: whether `make_directory` would give one that can be written. Makes nothing.
void check_directory(const std::string& path);

}  // namespace drydock::cli
