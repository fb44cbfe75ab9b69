// A result.json with anything in it is compared and reported, or refused in one line.
#include "engine/types/ensure.hpp"
#include "scenarios/src/drill/drill.hpp"
#include "tests/fuzz/fuzzer.hpp"
#include "tools/compare/report.hpp"

namespace drydock::fuzz::result_subject {

std::vector<std::string> seeds() {
  return {R"({"format":"drydock-result-1","drydock":"1","drill":"d","behaviour":"b","replay":"r",
    "scenario_digest":"0","configuration":{"k":"v"},"world":"sim",
    "scenario":{"conf":{"a":{"k":"v"}},"faults":{"f":[{"for":"5 s"}]}},
    "cells":[{"id":"c=1","verdict":"pass","runs":[
      {"seed":1,"metrics":{"acked_loss":0,"rto":50,"rto.fault":50},"loss":{"excused":0},
       "rto":{"detailed_stages_ns":{"host_boot":40}}},
      {"seed":2,"metrics":{"acked_loss":0,"rto":null,"rto.fault":null}}]}]})"};
}

int try_input(const std::uint8_t* data, std::size_t size) {
  static const std::vector<compare::Gate> kGates = compare::gates_with_defaults({});
  static const compare::StoredResult kBase = compare::read_result("base", seeds().front());
  try {
    const compare::StoredResult next =
        compare::read_result("new", std::string(text_of(data, size)));
    const compare::Comparison comparison = compare::comparison_of(kBase, next, kGates);
    ENSURE(!compare::summary_report(comparison, 100).empty());
    ENSURE(!compare::markdown_report(comparison).empty());
    const std::string junit = compare::junit_report(comparison);
    ENSURE(junit.contains("<failure ") == (comparison.status() == reports::Status::fail));
    ENSURE(compare::comparison_of(next, next, kGates).status() != reports::Status::fail);
  } catch (const scenarios::InputError& refusal) {
    ENSURE(!std::string_view(refusal.what()).contains('\n'));
  }
  return 0;
}

const Subject kSubject("result", seeds, try_input);

}  // namespace drydock::fuzz::result_subject
