#include "tools/cli/output_file.hpp"

#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <fstream>

#include "scenarios/drill/drill.hpp"

namespace drydock::cli {

namespace fs = std::filesystem;
using scenarios::InputError;

void print(const std::string& text) {
  std::fwrite(text.data(), 1, text.size(), stdout);
  std::fflush(stdout);
}

void write_file(const std::string& path, const std::string& text) {
  std::error_code error;
  const fs::file_status status = fs::symlink_status(path, error);
  const bool in_place = fs::exists(status) && !fs::is_regular_file(status);
  const std::string written = in_place ? path : path + "." + std::to_string(::getpid());
  std::ofstream file(written, std::ios::binary);
  file << text;
  file.close();
  if (file && (in_place || std::rename(written.c_str(), path.c_str()) == 0)) return;
  if (!in_place) fs::remove(written, error);
  throw InputError(path + ": cannot be written");
}

void make_directory(const std::string& path) {
  if (path.empty()) throw InputError("--out: names no directory");
  std::error_code error;
  fs::create_directories(path, error);
  if (error) throw InputError("--out: " + path + ": " + error.message());
}

void check_directory(const std::string& path) {
  if (path.empty()) throw InputError("--out: names no directory");
  std::error_code error;
  fs::path above = fs::absolute(path, error);
  while (above.has_relative_path() && !fs::exists(above, error)) above = above.parent_path();
  if (fs::is_directory(above, error) && ::access(above.c_str(), W_OK) == 0) return;
  throw InputError("--out: " + above.string() + ": is no directory that can be written");
}

}  // namespace drydock::cli
