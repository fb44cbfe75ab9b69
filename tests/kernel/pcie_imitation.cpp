// A library for LD_PRELOAD that makes the kernel's NVMe target answer like a PCIe disk:
//
// - Host identifiers have 64 bits, and the format of a report is ignored.
// - A controller has no identifier until one is set, and forgets it at a reset. It refuses
//   reservation commands meanwhile. The file /run/hostid-nvmeN holds the identifier.
// - A report lists each host twice, and a request for persistence is refused.
// - Identify needs a buffer that starts at a page boundary.
//
// Reads and writes do not pass through it. Source: NVMe Base Specification 2.1, sections 5 and 7.
#include <linux/nvme_ioctl.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cstdarg>
#include <cstring>
#include <filesystem>
#include <fstream>

namespace {

constexpr int kInvalidField = 0x02;
constexpr int kNoIdentifier = 0x27;

std::string path_of(int descriptor) {
  std::error_code ignored;
  return std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(descriptor), ignored);
}

std::string identifier_file(int descriptor) {
  const std::string path = path_of(descriptor);
  return "/run/hostid-nvme" + std::to_string(std::stoi(path.substr(path.rfind("nvme") + 4)));
}

int pass_on(int descriptor, unsigned long request, void* argument) {
  return static_cast<int>(::syscall(SYS_ioctl, descriptor, request, argument));
}

int admin_command(int descriptor, nvme_passthru_cmd& command, char* data) {
  const bool identifies = command.opcode == 0x06;
  if (identifies && command.addr % 4096 != 0) return kInvalidField;
  if (identifies || (command.cdw10 & 0xff) != 0x81) {
    const int status = pass_on(descriptor, NVME_IOCTL_ADMIN_CMD, &command);
    if (identifies && command.cdw10 == 1) data[96] &= ~1;  // CTRATT bit 0.
    return status;
  }
  if (command.cdw11 != 0 || command.data_len != 8) return kInvalidField;
  if (command.opcode == 0x09) {
    std::ofstream(identifier_file(descriptor)).write(data, 8);
  } else {
    std::memset(data, 0, 8);
    std::ifstream(identifier_file(descriptor)).read(data, 8);
  }
  return 0;
}

int reservation_command(int descriptor, nvme_passthru_cmd& command, char* data) {
  if (!std::filesystem::exists(identifier_file(descriptor))) return kNoIdentifier;
  if (command.opcode == 0x0d && command.cdw10 >> 30 == 3) return kInvalidField;
  const bool reports = command.opcode == 0x0e;
  if (reports) command.cdw11 = 1;
  const int status = pass_on(descriptor, NVME_IOCTL_IO_CMD, &command);
  if (!reports || status != 0) return status;
  std::array<char, 1024> entries{};
  data[5] *= 2;
  for (std::size_t i = 0; i < static_cast<unsigned char>(data[5]); ++i) {
    const char* const wide = data + 64 * (1 + i / 2);
    entries.at(24 * i + 2) = wide[2];
    std::memcpy(&entries.at(24 * i + 8), wide + 16, 8);
    std::memcpy(&entries.at(24 * i + 16), wide + 8, 8);
  }
  std::memcpy(data + 24, entries.data(), entries.size());
  return 0;
}

}  // namespace

extern "C" int ioctl(int fd, unsigned long request, ...) noexcept {
  std::va_list arguments;
  va_start(arguments, request);
  auto* const command = static_cast<nvme_passthru_cmd*>(va_arg(arguments, void*));
  va_end(arguments);
  const bool admin = request == NVME_IOCTL_ADMIN_CMD;
  if (!admin && request != NVME_IOCTL_IO_CMD) return pass_on(fd, request, command);
  char* const data = reinterpret_cast<char*>(command->addr);  // NOLINT(performance-no-int-to-ptr)
  return admin ? admin_command(fd, *command, data) : reservation_command(fd, *command, data);
}

extern "C" ssize_t write(int fd, const void* buf, std::size_t n) {
  if (n == 1 && path_of(fd).ends_with("/reset_controller")) ::unlink(identifier_file(fd).c_str());
  return ::syscall(SYS_write, fd, buf, n);
}
