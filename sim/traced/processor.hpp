// A program with Options::pins_processor sees one fixed processor: x86-64-v2 with AES and CLMUL.
// That needs CPUID faulting (see arch_prctl(2)). Without it, the program sees the real processor.
// The same holds after its start, when it has stopped a few thousand times; see thread_loop.cpp.
#pragma once

#include <sys/user.h>

namespace drydock::sim::traced {

// Executes CPUID as that processor would.
void answer_cpuid(user_regs_struct& registers);

}  // namespace drydock::sim::traced
