// The verdict of one cell. Evidence adds up over its runs.
#pragma once

#include <vector>

#include "reports/record/drill_result.hpp"

namespace drydock::reports {

// Sets the verdict, the expectations' answers, the doubts, the risks and the accounts of a cell.
// Its runs must have been judged with the same expectations.
void judge_cell(CellResult& cell, const std::vector<Expectation>& of_the_cell,
                const CellTerms& terms = {});

}  // namespace drydock::reports
