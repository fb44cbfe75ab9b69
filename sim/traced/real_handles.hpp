// Real descriptors and mappings that the tracer owns.
#pragma once

#include <sys/mman.h>
#include <unistd.h>

#include <cstddef>

#include "sim/traced/errors.hpp"
#include "sim/traced/listed.hpp"

namespace drydock::sim::traced {

class RealDescriptor {
 public:
  // Takes the result of `call`, and gives up if that is an error.
  RealDescriptor(int number, const char* call) : number_(number) { check_real(number >= 0, call); }
  ~RealDescriptor() { ::close(number_); }
  RealDescriptor(const RealDescriptor&) = delete;
  RealDescriptor& operator=(const RealDescriptor&) = delete;

  int get() const { return number_; }

 private:
  int number_;
};

// A file in memory, which programs can map. Each branch of a snapshot gets a copy of it.
class SharedMemory : public RealDescriptor, public Listed<SharedMemory> {
 public:
  SharedMemory() : RealDescriptor(memfd_create("drydock", MFD_CLOEXEC), "memfd_create") {}
};

// Returns a name by which a program can open a descriptor of the tracer.
inline std::string path_of_own(int descriptor) {
  return "/proc/" + std::to_string(getpid()) + "/fd/" + std::to_string(descriptor);
}

class RealMapping {
 public:
  RealMapping(int descriptor, Word offset, Word bytes)
      : data_(::mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, descriptor, offset)),
        bytes_(bytes) {
    check_real(data_ != MAP_FAILED, "mmap");
  }
  ~RealMapping() { ::munmap(data_, bytes_); }
  RealMapping(const RealMapping&) = delete;
  RealMapping& operator=(const RealMapping&) = delete;

  std::byte* data() const { return static_cast<std::byte*>(data_); }
  Word bytes() const { return bytes_; }

 private:
  void* data_;
  Word bytes_;
};

}  // namespace drydock::sim::traced
