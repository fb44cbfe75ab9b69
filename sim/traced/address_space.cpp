#include "sim/traced/address_space.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <sstream>

namespace drydock::sim::traced {
namespace {

// The addresses [begin, end) show a shared object from `first` on.
struct SharedArea {
  Word begin = 0;
  Word end = 0;
  SharedPlace first;
};

// The real kernel alone knows the shared memory that is not on the simulated disk, because the
// calls that move or remove it do not stop. Source: proc_pid_maps(5).
std::vector<SharedArea> shared_areas(const AddressSpace& memory) {
  std::vector<SharedArea> areas;
  for (const auto& [end, region] : memory.mappings.regions()) {
    const auto inode = reinterpret_cast<std::uint64_t>(&region.file->inode());
    areas.push_back({region.begin, end, {0, inode, region.offset}});
  }
  std::ifstream maps(fmt::format("/proc/{}/maps", memory.tracee.first_thread().id));
  check_real(maps.is_open(), "open");
  for (std::string line; std::getline(maps, line);) {
    if (line.at(line.find(' ') + 4) != 's') continue;
    SharedArea area;
    std::string access;
    std::uint64_t major = 0;
    std::uint64_t minor = 0;
    char separator = 0;
    std::istringstream(line) >> std::hex >> area.begin >> separator >> area.end >> access >>
        area.first.offset >> major >> separator >> minor >> std::dec >> area.first.object;
    area.first.device = (major + 1) << 32 | minor;
    if (!in_window(area.begin)) areas.push_back(area);
  }
  return areas;
}

}  // namespace

AddressSpace::AddressSpace(Tracer& tracer, const Executable& launched, RandomStream& random,
                           Supervisor& supervisor)
    : tracee(tracer, launched, random), mappings(tracee, supervisor) {}

AddressSpace::AddressSpace(AddressSpace& parent, RealThread& thread, Supervisor& supervisor)
    : tracee(parent.tracee, thread),
      mappings(tracee, supervisor),
      executable(parent.executable),
      executed(parent.executed),
      is_dumpable(parent.is_dumpable),
      attached(parent.attached) {
  mappings.inherit(parent.mappings);
}

std::optional<SharedPlace> AddressSpace::shared_place(Word address) const {
  for (const auto& [begin, end, first] : shared_areas(*this)) {
    if (address >= begin && address < end)
      return SharedPlace{first.device, first.object, first.offset + address - begin};
  }
  return std::nullopt;
}

bool AddressSpace::maps(const SharedPlace& place) const {
  return std::ranges::any_of(shared_areas(*this), [&](const SharedArea& area) {
    return area.first.device == place.device && area.first.object == place.object;
  });
}

}  // namespace drydock::sim::traced
