// scenarios/order-inventory.json: orders are lost or doubled while no message is.
#include "tests/drills/catch.hpp"

#include "reports/verdict/cell_verdict.hpp"
#include "reports/verdict/run_verdict.hpp"
#include "tests/drills/drill_file.hpp"

namespace drydock::drills::order_inventory_drill_test {
namespace {

constexpr const char* kDrill = "scenarios/order-inventory.json";

SCENARIO("only one transaction carries out each order once", "[orders]") {
  const scenarios::Experiment experiment = load(kDrill, "");
  for (const scenarios::Cell& cell : experiment.cells) {
    INFO(reports::text_of(cell.id));
    reports::CellResult result = run_cell(experiment, cell.id, 10);
    CHECK(result.verdict == reports::Verdict::pass);
    // The damage fails a drill that does not expect it.
    for (reports::RunResult& run : result.runs.edit()) reports::judge_run(run, {});
    reports::judge_cell(result, {});
    const bool safe = cell.id.at("fault") == "none" || cell.id.at("listener") == "one-transaction";
    CHECK(result.verdict == (safe ? reports::Verdict::pass : reports::Verdict::safety));
  }
}

SCENARIO("without an inventory nothing can be expected of orders", "[orders]") {
  const auto plain = [](Json& json) { json["load"]["consumers"]["inventory"].erase("inventory"); };
  CHECK_THROWS_WITH(load(kDrill, "", plain),
                    Catch::Matchers::ContainsSubstring("add an inventory to a consumer"));
}

}  // namespace
}  // namespace drydock::drills::order_inventory_drill_test
