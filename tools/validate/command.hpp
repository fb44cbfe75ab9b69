// The commands `drydock validate device` and `drydock validate path`.
#pragma once

#include <optional>
#include <string>

namespace drydock::validate {

struct DeviceOptions {
  std::optional<std::string> inspect;
  std::string a;
  std::string b;
  std::optional<std::string> b_host;  // An SSH destination. By default, B is on this host.
  std::string b_program = "drydock";
  std::string out = "device.json";
  bool destroy_data = false;
};

struct PathOptions {
  std::string device;
  bool destroy_data = false;
};

// Each returns the exit status. Wrong input is thrown as scenarios::InputError.
int validate_device(const DeviceOptions& options);
int validate_path(const PathOptions& options);

}  // namespace drydock::validate
