#include "tools/validate/inspect.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>

#include "engine/linux/nvme/commands.hpp"
#include "reports/record/shell_word.hpp"
#include "scenarios/src/drill/drill.hpp"
#include "tools/support/terminal.hpp"
#include "tools/validate/linux_path.hpp"
#include "tools/validate/summary.hpp"

namespace drydock::validate {
namespace {

class Inspection {
 public:
  explicit Inspection(const std::string& name)
      : device_(named_device("--inspect", named_device("--inspect", name).namespace_path)),
        nvme_(required(on_linux::NvmeNamespace::open(device_))) {}

  std::string run() {
    const std::uint8_t offered = required(nvme_.reservation_capabilities());
    describe_device();
    describe_offer(offered);
    if ((offered & on_linux::kOffersWriteExclusive) == 0) {
      add("Next", "Fencing cannot use this device; " + advice_without_reservations(device_) +
                      ". DIR is a directory on the device, and its files are kept.");
      return text_;
    }
    const bool has_identifier = describe_host();
    if (describe_registrants()) {
      add("Next",
          "The device has registrations, so it may be in use. Run `drydock validate device` on an "
          "empty namespace of the same kind.");
    } else if (const std::optional<std::string> why = why_not_empty(device_)) {
      add("Next", "`drydock validate device` cannot test it yet. It " + *why + ".");
    } else if (!has_identifier) {
      add("Next", fmt::format("The controller {}.", on_linux::kNoHostIdentifier));
    } else {
      suggest_test();
    }
    return text_;
  }

 private:
  template <class T>
  T required(Result<T> result) const {
    if (result) return std::move(*result);
    throw scenarios::InputError("--inspect: " + device_.path + " " +
                                on_linux::nvme_problem(result.error()));
  }

  void add(const std::string& label, const std::string& sentences) {
    text_ += summary_line(label, cli::printable(sentences), cli::terminal_width());
  }

  std::string block_attribute(const char* name) const {
    std::string line;
    std::getline(std::ifstream(std::filesystem::path("/sys/dev/block") / device_.number / name),
                 line);
    return line;
  }

  void describe_device() {
    add("Device",
        fmt::format("{}: {}, firmware {}", device_.path, device_.model, device_.firmware));
    add("Identifier", identifier_of(device_));
    add("Blocks", fmt::format("{} MiB in blocks of {} bytes. Linux sees {} volatile write cache.",
                              number_in(block_attribute("size")).value_or(0) / 2048,
                              block_attribute("queue/logical_block_size"),
                              block_attribute("queue/write_cache") == "write back" ? "a" : "no"));
    std::vector<std::string> paths;
    for (const on_linux::NvmeController& controller : device_.controllers) {
      paths.push_back(controller.name + " over " + controller.transport);
    }
    add("Paths", fmt::format("{}", fmt::join(paths, ", ")));
  }

  void describe_offer(std::uint8_t offered) {
    std::vector<int> types;
    for (int type = 1; type <= 6; ++type) {
      if ((offered >> type & 1) != 0) types.push_back(type);
    }
    if (types.empty()) return add("Offers", "The device has no reservations.");
    add("Offers",
        fmt::format("The device has the reservation types {}; fencing needs type 1. It {} its "
                    "reservation when it restarts or loses power.",
                    fmt::join(types, ", "),
                    (offered & on_linux::kOffersPersistence) != 0 ? "can keep" : "forgets"));
  }

  // Returns false if the host has no identifier, and cannot get one either.
  bool describe_host() {
    const std::optional<HostIdentifier>& connected = device_.id.host_identifier;
    const HostIdentifier host = connected ? *connected : required(nvme_.host_identifier());
    const bool is_set = host != HostIdentifier();
    const bool wide = required(nvme_.widest_identifier()) == HostIdentifierBits::bits_128;
    std::string text = is_set
                           ? fmt::format("This host's identifier is {:02x}.", fmt::join(host, ""))
                           : "This host's identifier is not set.";
    if (!connected) {
      text += fmt::format(
          " The controller accepts {} bits. Drydock sets a missing identifier from "
          "/etc/nvme/hostid.",
          wide ? 128 : 64);
    }
    add("Host", text);
    return is_set || on_linux::configured_host_identifier();
  }

  // Returns true if there are any.
  bool describe_registrants() {
    const Result<ReservationReport> answer = nvme_.report();
    if (!answer && on_linux::lacks_host_identifier(answer.error())) {
      add("Keys", "The device shows its keys only to a host that has an identifier.");
      return false;
    }
    const ReservationReport report = required(answer);
    if (report.registrants.empty()) add("Keys", "No host is registered.");
    for (const Registrant& each : report.registrants) {
      add("Key",
          fmt::format("{:#x} of the host {:02x} {}.", each.key.value,
                      fmt::join(each.host_identifier, ""),
                      each.holds ? fmt::format("holds type {}", static_cast<int>(report.type))
                                 : "is registered"));
    }
    return !report.registrants.empty();
  }

  void suggest_test() {
    const std::string own = identifier_of(device_);
    const auto namespace_in = [](const std::string& id) {
      return id.substr(0, id.find(",host-id="));
    };
    std::string other = reports::shell_word(namespace_in(own)) + " --b-host root@OTHER-HOST";
    for (const on_linux::NvmeDevice& each : on_linux::list_nvme_devices()) {
      const std::string id = identifier_of(each);
      if (id != own && namespace_in(id) == namespace_in(own)) other = reports::shell_word(id);
    }
    add("Next",
        fmt::format("Test the reservations from two hosts. This overwrites {} MiB of the device:",
                    kAreaBytes >> 20));
    text_ += "\n" +
             cli::printable(fmt::format("drydock validate device --a {} --b {} --destroy-data",
                                        reports::shell_word(own), other)) +
             "\n";
  }

  on_linux::NvmeDevice device_;
  on_linux::NvmeNamespace nvme_;
  std::string text_;
};

}  // namespace

std::string inspect_device(const std::string& name) { return Inspection(name).run(); }

}  // namespace drydock::validate
