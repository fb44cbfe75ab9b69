// The files that commands write. Every function except `print` throws scenarios::InputError.
#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace drydock::cli {

// Writes `text` unchanged to standard output and flushes it.
void print(std::string_view text);

// Replaces the file atomically and syncs it to disk. After a failure the file is unchanged and no
// temporary file remains. A symbolic link stays a link, and an existing file keeps its permissions.
// What cannot be replaced is written in place: a device, a pipe, or a file in a read-only
// directory.
void write_file(const std::string& path, const std::string& text);
// Like write_file, for a text that `produce` passes in parts to the function that it is given.
using TextProducer = std::function<void(const std::function<void(std::string_view)>&)>;
void write_file_in_parts(const std::string& path, const TextProducer& produce);
// Like write_file, but fails if anything exists at `path`.
void write_new_file(const std::string& path, const std::string& text);
// Checks that the file which `option` names can be written, without changing it.
void check_output_file(const char* option, const std::string& file);

// Creates the directory that --out names, with its parents.
void make_directory(const std::string& path);
// Checks that make_directory would give a writable directory, without creating anything. Commands
// call it before they start long work.
void check_directory(const std::string& path);

}  // namespace drydock::cli
