#include "scenarios/src/traced/isa_level.hpp"

#include <elf.h>

#include <bit>
#include <cstdint>
#include <fstream>

namespace drydock::scenarios {
namespace {

// An old elf.h lacks PT_GNU_PROPERTY and GNU_PROPERTY_X86_ISA_1_NEEDED.
constexpr std::uint32_t kPropertySegment = 0x6474'e553;
constexpr std::uint32_t kNeededIsaProperty = 0xc000'8002;

struct ElfProperty {
  std::uint32_t type;
  std::uint32_t bytes;
  std::uint32_t first_word;
};

// Returns zeros after the end of the file.
template <class Record>
Record record_at(std::ifstream& file, std::uint64_t offset) {
  Record record = {};
  file.seekg(static_cast<std::streamoff>(offset));
  return file.read(reinterpret_cast<char*>(&record), sizeof record) ? record : Record();
}

}  // namespace

int needed_isa_level(const std::string& file) {
  std::ifstream stream(file, std::ios::binary);
  const auto header = record_at<Elf64_Ehdr>(stream, 0);
  if (header.e_machine != EM_X86_64) return 0;
  for (std::uint64_t i = 0; i < header.e_phnum; ++i) {
    const auto segment = record_at<Elf64_Phdr>(stream, header.e_phoff + i * header.e_phentsize);
    if (segment.p_type != kPropertySegment) continue;
    // The properties follow the note's header and its name "GNU". Each is padded to 8 bytes.
    for (std::uint64_t at = sizeof(Elf64_Nhdr) + 4; at < segment.p_filesz && stream;) {
      const auto property = record_at<ElfProperty>(stream, segment.p_offset + at);
      if (property.type == kNeededIsaProperty)
        return static_cast<int>(std::bit_width(property.first_word));
      at += 8 + (std::uint64_t{property.bytes} + 7) / 8 * 8;
    }
  }
  return 0;
}

}  // namespace drydock::scenarios
