#include "tools/support/version.hpp"

#include <fmt/format.h>
#include <link.h>

#include <cstring>
#include <fstream>
#include <span>
#include <sstream>

#include "scenarios/src/drill/digest.hpp"

namespace drydock::cli {
namespace {

// A callback of dl_iterate_phdr(3). It stops at the first object, which is the program.
int read_build_note(dl_phdr_info* program, std::size_t /*size*/, void* id) {
  for (const ElfW(Phdr) & segment : std::span(program->dlpi_phdr, program->dlpi_phnum)) {
    if (segment.p_type != PT_NOTE) continue;
    const auto* notes =
        reinterpret_cast<const unsigned char*>(program->dlpi_addr + segment.p_vaddr);
    const std::size_t unit = segment.p_align == 8 ? 8 : 4;
    const auto aligned = [unit](std::size_t offset) { return (offset + unit - 1) / unit * unit; };
    ElfW(Nhdr) note = {};
    for (std::size_t at = 0; at + sizeof note <= segment.p_memsz;) {
      std::memcpy(&note, notes + at, sizeof note);
      const std::size_t content = aligned(at + sizeof note + note.n_namesz);
      if (note.n_type == NT_GNU_BUILD_ID) {
        *static_cast<std::string*>(id) =
            fmt::format("{:02x}", fmt::join(std::span(notes + content, note.n_descsz), ""));
      }
      at = aligned(content + note.n_descsz);
    }
  }
  return 1;
}

std::string find_build_id() {
  std::string id;
  ::dl_iterate_phdr(read_build_note, &id);
  if (!id.empty()) return id;
  std::ostringstream program;
  program << std::ifstream("/proc/self/exe", std::ios::binary).rdbuf();
  return scenarios::digest(program.str());
}

}  // namespace

const std::string& build_id() {
  static const std::string id = find_build_id();
  return id;
}

}  // namespace drydock::cli
