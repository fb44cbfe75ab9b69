// The options of `drydock import`.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace drydock::cli {

struct ImportOptions {
  std::vector<std::string> conf;
  std::optional<std::string> from;
  std::vector<std::string> k8s;
  std::optional<std::string> jvm;
  std::optional<std::string> sysctl;
  std::optional<std::string> memory;
  std::optional<std::string> file_system;
  std::optional<std::string> jdk;
  std::vector<std::string> fio;
  std::optional<std::string> base;
  std::optional<std::string> rocketmq;
  std::optional<std::string> store;
  std::string out;
};

// Returns the exit status, or throws scenarios::InputError.
int import_files(const ImportOptions& options);

}  // namespace drydock::cli
