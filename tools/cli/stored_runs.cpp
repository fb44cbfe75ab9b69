// drydock runs, drydock merge.
#include <algorithm>
#include <filesystem>
#include <list>

#include "reports/html/page.hpp"
#include "reports/record/numbers.hpp"
#include "scenarios/src/drill/json_at.hpp"
#include "tools/batch/exploration_report.hpp"
#include "tools/batch/run_database.hpp"
#include "tools/cli/search_commands.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

using scenarios::InputError;

constexpr std::string_view kFailed = "verdict NOT IN ('pass', 'inconclusive')";

std::string column_named(const std::string& option, const std::string& name) {
  if (std::ranges::count(kRunColumns, name) > 0) return name;
  throw InputError(option + ": " +
                   unknown_name("column", name, {kRunColumns.begin(), kRunColumns.end()}));
}

// The runs that the options choose, as the middle of a query.
struct Choice {
  std::string sql = " FROM runs JOIN explorations USING (exploration) WHERE true";
  std::vector<std::string> values;
};

Choice choice_of(const RunsOptions& options) {
  Choice choice;
  if (options.failed) choice.sql.append(" AND ").append(kFailed);
  for (const std::string& where : options.where) {
    const std::size_t equals = where.find('=');
    if (equals == where.npos)
      throw InputError("--where: must be COLUMN=PATTERN, such as 'faults=*disk*'");
    choice.sql += " AND " + column_named("--where", where.substr(0, equals)) + " GLOB ?";
    choice.values.push_back(where.substr(equals + 1));
  }
  return choice;
}

std::string run_counts() { return "count(*) AS runs, sum(" + std::string(kFailed) + ") AS failed"; }

// The runs that a search has derived belong to an exploration whose name has a suffix.
std::string trend_columns() {
  return "started, min(exploration) AS exploration, shard, " + run_counts() +
         ", count(DISTINCT nullif(signature, '')) AS signatures,"
         " count(*) * 3600000 / (sum(cpu_ns) / 1000000) AS 'per CPU hour', subject";
}

constexpr const char* kTrendOrder =
    " GROUP BY substr(runs.exploration, 1, 16) ORDER BY started DESC, explorations.rowid DESC";

std::string table_of(const RunDatabase& database, const RunsOptions& options) {
  const Choice choice = choice_of(options);
  const auto table = [&](const std::string& columns, const std::string& order,
                         const char* alignment) {
    const std::string limit = " LIMIT " + std::to_string(options.count + 1);
    reports::Rows rows =
        database.query("SELECT " + columns + choice.sql + order + limit, choice.values);
    const bool more = std::ssize(rows) - 1 > options.count;
    if (more) rows.pop_back();
    for (auto& row : rows) std::ranges::transform(row, row.begin(), printable);
    return reports::table_of(rows, alignment) +
           (more ? "There are more rows. Use --count to see them.\n" : "");
  };
  if (options.trend) return table(trend_columns(), kTrendOrder, "lllrrrrl");
  if (options.group_by) {
    const std::string column = column_named("--group-by", *options.group_by);
    return table(run_counts() + ", min(runs.rowid) AS 'first run', " + column,
                 " GROUP BY " + column + " ORDER BY 2 DESC, 1 DESC", "rrrl");
  }
  return table(
      "runs.rowid AS run, seed, drill, coalesce(nullif(signature, ''), verdict) AS result,"
      " acked, lost, faults",
      " ORDER BY run", "rrllrrl");
}

void write_trend_page(const RunDatabase& database, const RunsOptions& options,
                      const std::string& file) {
  check_output_file("--html", file, OutputKind::page);
  const Choice choice = choice_of(options);
  reports::Rows explorations =
      database.query("SELECT " + trend_columns() + ", sum(lost) AS lost, max(rto_ns) AS rto_ns" +
                         choice.sql + kTrendOrder + " LIMIT " + std::to_string(options.count + 1),
                     choice.values);
  const bool more = std::ssize(explorations) - 1 > options.count;
  if (more) explorations.pop_back();
  const reports::Rows failures = database.query(
      "SELECT signature, count(*) AS runs, min(started) AS 'first seen', max(started) AS 'last "
      "seen', min(runs.rowid) AS 'first run'" +
          choice.sql + " AND " + std::string(kFailed) + " GROUP BY 1 ORDER BY 4 DESC, 2 DESC",
      choice.values);
  write_file(file, reports::render_trend_html(options.store, explorations, failures, more));
}

std::string repro_in(const RunDatabase& database, const RunsOptions& options) {
  const std::string run = std::to_string(*options.repro);
  const reports::Rows rows =
      database.query("SELECT repro FROM runs WHERE rowid = ? AND repro IS NOT NULL", {run});
  if (rows.size() == 1) {
    throw InputError(options.store + ": has no run " + run +
                     " with a repro; only runs that did not pass have one (see --failed)");
  }
  const std::string& repro = rows[1][0];
  if (repro == printable_lines(repro)) return repro;
  // Escape sequences keep the content of the JSON and are safe on a terminal.
  constexpr bool kAsciiOnly = true;
  return scenarios::parse_json({options.store, repro}).dump(2, ' ', kAsciiOnly) + "\n";
}

}  // namespace

int runs(const RunsOptions& options) {
  const RunDatabase database(options.store, RunDatabase::Access::read);
  if (options.repro) {
    print_plain(repro_in(database, options));
  } else if (options.html) {
    write_trend_page(database, options, *options.html);
  } else {
    print_plain(options.coverage ? coverage_text(database.coverage())
                                 : table_of(database, options));
  }
  return 0;
}

int merge(const MergeOptions& options) {
  std::list<RunDatabase> sources;  // All are checked before anything is written.
  for (const std::string& store : options.stores) {
    std::error_code unknown;
    if (std::filesystem::equivalent(store, options.into, unknown)) continue;
    sources.emplace_back(store, RunDatabase::Access::read);
  }
  RunDatabase into(options.into, RunDatabase::Access::write);
  std::int64_t added = 0;
  for (const RunDatabase& source : sources) added += into.merge(source);
  print_plain(printable(options.into) + ": " + reports::counted(added, "run") + " added\n");
  return 0;
}

}  // namespace drydock::cli
