// A repro.json with anything in it: read, or refused in one line. What was read is written as what
// is read again.
#include <stdexcept>

#include "engine/types/ensure.hpp"
#include "reports/render/repro.hpp"
#include "tests/fuzz/fuzzer.hpp"

namespace drydock::fuzz::repro_subject {

std::vector<std::string> seeds() {
  const reports::Repro repro{.version = "0.1.0",
                             .scenario = R"({"drill":"d"})",
                             .runs = {{.seed = 7,
                                       .fingerprint = "00112233445566778899aabbccddeeff",
                                       .verdict = reports::Verdict::safety,
                                       .note = "lost 1"}}};
  return {reports::render_repro(repro)};
}

int try_input(const std::uint8_t* data, std::size_t size) {
  try {
    const reports::Repro repro = reports::parse_repro(std::string(text_of(data, size)));
    const std::string once = reports::render_repro(repro);
    ENSURE(reports::render_repro(reports::parse_repro(once)) == once);
  } catch (const std::runtime_error& refusal) {
    const std::string_view line = refusal.what();
    ENSURE(!line.empty());
    ENSURE(!line.contains('\n'));
  }
  return 0;
}

const Subject kSubject("repro", seeds, try_input);

}  // namespace drydock::fuzz::repro_subject
