// The list of subjects in the fuzz program.
#pragma once

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <string>
#include <vector>

namespace drydock::fuzz {

// A decoder under test. Defining a Subject at namespace scope adds it to the program.
struct Subject {
  using Seeds = std::vector<std::string> (*)();
  using TryInput = int (*)(const std::uint8_t* data, std::size_t size);

  Subject(const std::string& name, Seeds its_seeds, TryInput its_try_input)
      : seeds(its_seeds), try_input(its_try_input) {
    by_option()["--subject=" + name] = this;
  }

  // Returns the subject that the first argument names, or exits with status 2.
  static const Subject& selected(int argc, char** argv) {
    const auto found = by_option().find(argc > 1 ? argv[1] : "");
    if (found != by_option().end()) return *found->second;
    std::fputs("the first argument must be one of:\n", stderr);
    for (const auto& entry : by_option()) std::fprintf(stderr, "  %s\n", entry.first.c_str());
    std::exit(2);
  }

  Seeds seeds;         // Returns at least one input that the decoder accepts, or nearly accepts.
  TryInput try_input;  // Has the contract of LLVMFuzzerTestOneInput.

 private:
  static std::map<std::string, const Subject*>& by_option() {
    static std::map<std::string, const Subject*> subjects;
    return subjects;
  }
};

}  // namespace drydock::fuzz
