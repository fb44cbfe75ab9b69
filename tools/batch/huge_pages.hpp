// Puts the heap of a worker into transparent huge pages.
#pragma once

namespace drydock::cli {

// A run touches memory all over its heap, so page faults and TLB misses are a large part of its
// cost on virtual machines. This asks for huge pages for the next 512 MiB of glibc's heap, and
// keeps freed memory for the next run. It does nothing if the address space is limited, and ignores
// failures.
void prefer_huge_pages();

}  // namespace drydock::cli
