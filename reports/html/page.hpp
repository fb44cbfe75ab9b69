// reports/html makes the self-contained pages: report.html, and the trend of `drydock runs --html`.
//
//   page       puts the data into the page; data.ts describes it
//   bundle.py  bundles the TypeScript, the style sheet and D3 into page_template.cpp
//   main.ts    draws the page in the browser
#pragma once

#include <map>
#include <string>
#include <vector>

#include "reports/html/page_data.hpp"
#include "reports/render/brief.hpp"

namespace drydock::reports {

// Returns the run that the page shows in detail, or null if no run has figures. That is a run that
// failed, then the one that lost most, then the one with the longest outage.
const RunResult* worst_run(const CellResult& cell);

// For each cell that has one, the timeline of its worst run as timeline_to_json returns it.
using Timelines = std::map<CellId, std::string>;

// `brief` is the summary of `result`.
std::string render_html(const DrillResult& result, const Brief& brief, const Timelines& timelines);

// The first row of each table has the names of its columns. `more` is true if older explorations
// were left out.
std::string render_trend_html(const std::string& store, const Rows& explorations,
                              const Rows& failures, bool more);

}  // namespace drydock::reports
