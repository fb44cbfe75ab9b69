// The files that commands write. A check or a write that fails throws scenarios::InputError.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "tools/support/output_kind.hpp"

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

// Returns why output of this kind must not replace the file, or an empty string if it may. It must
// not replace a file that read_file has read, nor any content but earlier output of the same kind.
std::string why_not_replaceable(const std::string& file, OutputKind kind);
// Checks that the file which `option` names can be written, may be replaced, and is not another
// output of this command. The file is unchanged. Call it after the inputs have been read.
void check_output_file(const char* option, const std::string& file, OutputKind kind);
// Removes the file if it is output of this kind from an earlier command, and returns whether it
// did. A write-protected file stays, and so does the target of a symbolic link.
bool remove_earlier_output(const std::string& file, OutputKind kind);
// Protects the file from remove_earlier_output. Files that this command has written are protected.
void keep_file(const std::string& file);

// Calls `write`, and keeps its error for throw_deferred_write_error, which `main` calls last. A
// command can then still print its verdict when the disk is full.
void defer_write_error(const std::function<void()>& write);
void throw_deferred_write_error();

// Creates the directory that --out names, with its parents.
void make_directory(const std::string& path);
// Checks that make_directory would give a writable directory, without creating anything. Commands
// call it before they start long work.
void check_directory(const std::string& path);

}  // namespace drydock::cli
