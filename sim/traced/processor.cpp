#include "sim/traced/processor.hpp"

#include <asm/prctl.h>
#include <cpuid.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>

#include "sim/traced/program.hpp"

namespace drydock::sim::traced {
namespace {

using CpuidAnswer = std::array<unsigned, 4>;  // EAX, EBX, ECX and EDX.

// The cache's type is 1 for data, 2 for instructions and 3 for both. It has 8 ways and 64-byte
// lines.
constexpr CpuidAnswer cache_of(unsigned type, unsigned level, unsigned kibibytes) {
  return {type | level << 5 | 1U << 8, 7U << 22 | 63U, kibibytes * 2 - 1, 0};
}

// Source: CPUID in volume 2A of Intel's Software Developer's Manual. The model is a Westmere.
CpuidAnswer cpuid_leaf(unsigned leaf, unsigned index) {
  constexpr unsigned kFpuTscAndClflush = 1U | 1U << 4 | 1U << 19;
  constexpr std::array kCaches{cache_of(1, 1, 32), cache_of(2, 1, 32), cache_of(3, 2, 256),
                               cache_of(3, 3, 8192)};
  switch (leaf) {
    case 0: return {4, signature_INTEL_ebx, signature_INTEL_ecx, signature_INTEL_edx};
    case 1:
      return {
          0x206c1, 0x10800,
          bit_SSE3 | bit_PCLMUL | bit_SSSE3 | bit_CMPXCHG16B | bit_SSE4_1 | bit_SSE4_2 |
              bit_POPCNT | bit_AES,
          kFpuTscAndClflush | bit_CMPXCHG8B | bit_CMOV | bit_MMX | bit_FXSAVE | bit_SSE | bit_SSE2};
    case 2: return {0xff01};  // It refers to leaf 4.
    case 4: return index < kCaches.size() ? kCaches[index] : CpuidAnswer();
    case 0x8000'0000: return {0x8000'0008};
    case 0x8000'0001: return {0, 0, bit_LAHF_LM, bit_LM};
    case 0x8000'0008: return {0x3028};  // Addresses have 48 virtual and 40 physical bits.
    default: return {};
  }
}

}  // namespace

void answer_cpuid(user_regs_struct& registers) {
  std::tie(registers.rax, registers.rbx, registers.rcx, registers.rdx) =
      std::tuple_cat(cpuid_leaf(registers.rax, registers.rcx));
}

std::string processor_of_programs(bool pins_processor) {
  // Allowing CPUID changes nothing, but fails if it could not be forbidden.
  if (pins_processor && syscall(SYS_arch_prctl, ARCH_SET_CPUID, 1) == 0)
    return "x86-64-v2 (pinned)";
  std::array<CpuidAnswer, 4> brand{};
  for (unsigned part = 0; part < 3; ++part) {
    auto& [a, b, c, d] = brand[part];
    __get_cpuid(0x8000'0002 + part, &a, &b, &c, &d);
  }
  return reinterpret_cast<const char*>(brand.data());
}

}  // namespace drydock::sim::traced
