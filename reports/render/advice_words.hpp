// The adviser's result in words and tables.
#pragma once

#include "reports/record/advice.hpp"
#include "reports/render/brief.hpp"

namespace drydock::reports {

std::string capitalised(std::string text);

// Returns a text such as "Step 1 is fix A and step 2 is fix C.". The advice must have steps.
std::string letters_of_steps(const Advice& advice);

// Returns one paragraph on the best fix, with its effect and its cost, or on why there is none.
std::string best_fix_in_words(const Advice& advice);

// Returns sentences on the harm that is left with a fix.
std::string remainder_in_words(const Fix& fix);

// Returns a table with a column for the cluster as it is, and one for each fix.
Rows fix_table(const Advice& advice);
// Names the strongest cluster, and what keeps it from surviving every single fault.
std::vector<BriefNote> strongest_notes(const Advice& advice);
// Returns what each fix changes and costs, under its letter.
std::vector<BriefNote> fix_notes(const Advice& advice);

}  // namespace drydock::reports
