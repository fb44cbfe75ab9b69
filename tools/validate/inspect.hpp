// `drydock validate device --inspect`: what a device offers, and which test to run on it.
#pragma once

#include <string>

namespace drydock::validate {

// Takes an identifier or a name such as /dev/nvme0n1, and returns the text to print. It sends only
// commands that read. Throws scenarios::InputError.
std::string inspect_device(const std::string& name);

}  // namespace drydock::validate
