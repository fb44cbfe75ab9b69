#include "tools/batch/run_database.hpp"

#include <SQLiteCpp/SQLiteCpp.h>
#include <SQLiteCpp/VariadicBind.h>

#include <set>

#include "tools/batch/repro_file.hpp"
#include "tools/support/version.hpp"

namespace drydock::cli {
namespace {

using scenarios::InputError;

constexpr int kApplicationId = 0x44727944;  // "DryD"
constexpr int kTablesVersion = 1;
// Shards on one machine may share a file.
constexpr int kBusyTimeoutMs = 60'000;

constexpr const char* kTables = R"(
  CREATE TABLE explorations (
    exploration TEXT PRIMARY KEY, started TEXT, drydock TEXT, subject TEXT, shard TEXT);
  CREATE TABLE runs (
    exploration TEXT, seed INTEGER, drill TEXT, cell TEXT, faults TEXT, unchecked TEXT,
    verdict TEXT, signature TEXT, note TEXT, fingerprint TEXT, acked INTEGER, lost INTEGER,
    rto_ns INTEGER, virtual_ns INTEGER, cpu_ns INTEGER, repro TEXT,
    UNIQUE (exploration, seed));
  CREATE TABLE coverage (
    exploration TEXT, feature TEXT, runs INTEGER, PRIMARY KEY (exploration, feature));
)";

template <class Work>
auto on_file(const std::string& file, Work work) {
  try {
    return work();
  } catch (const SQLite::Exception& error) {
    throw InputError(file + ": " + error.what() +
                     "; give a file written by drydock explore --store");
  }
}

std::string kinds_fired(const ExploredRun& run) {
  std::set<std::string_view> kinds;
  for (std::size_t i = 0; i < run.outcome.faults_began_ns.size(); ++i) {
    if (run.outcome.faults_began_ns[i] >= 0)
      kinds.insert(name_of(run.drawn.trial.plan.faults[i].kind));
  }
  std::string text;
  for (const std::string_view kind : kinds) text.append(text.empty() ? "" : " ").append(kind);
  return text;
}

std::string unchecked(const ExploredRun& run) {
  std::string text;
  for (const auto& [guarantee, reason] : run.drawn.suspended) {
    text.append(text.empty() ? "" : " ").append(name_of(guarantee));
  }
  return text;
}

template <class... Values>
void execute(SQLite::Statement& statement, const Values&... values) {
  statement.reset();
  SQLite::bind(statement, values...);
  statement.exec();
}

}  // namespace

RunDatabase::RunDatabase(std::string file, Access access) : file_(std::move(file)) {
  if (file_.empty())
    throw InputError("the name of the database is empty; give a file such as runs.db");
  const bool writes = access == Access::write;
  on_file(file_, [&] {
    // A reader needs write access too: a read-only connection cannot roll back the journal of a
    // killed writer. SQLite falls back to read-only access if the file is write-protected.
    const int flags = SQLite::OPEN_READWRITE | (writes ? SQLite::OPEN_CREATE : 0);
    database_ = std::make_unique<SQLite::Database>(file_, flags, kBusyTimeoutMs);
    if (writes) {
      SQLite::Transaction transaction(*database_, SQLite::TransactionBehavior::IMMEDIATE);
      if (!has_tables()) create_tables();
      transaction.commit();
    } else if (!has_tables()) {
      // The writer was killed before it had created the tables.
      empty_file_ = true;
      database_ = std::make_unique<SQLite::Database>(":memory:", flags);
      create_tables();
    }
    check_version();
  });
}

RunDatabase::~RunDatabase() = default;

bool RunDatabase::has_tables() const {
  return database_->execAndGet("SELECT count(*) FROM sqlite_master").getInt() > 0;
}

void RunDatabase::create_tables() {
  database_->exec(kTables);
  database_->exec("PRAGMA application_id = " + std::to_string(kApplicationId) +
                  "; PRAGMA user_version = " + std::to_string(kTablesVersion));
}

void RunDatabase::check_version() const {
  if (database_->execAndGet("PRAGMA application_id").getInt() != kApplicationId) {
    throw InputError(file_ +
                     ": is not a Drydock database; give a file written by drydock explore --store");
  }
  const int version = database_->execAndGet("PRAGMA user_version").getInt();
  if (version == kTablesVersion) return;
  throw InputError(file_ + ": the database has format version " + std::to_string(version) +
                   ", but this drydock reads only version " + std::to_string(kTablesVersion) +
                   "; use the drydock that wrote it, or a new file");
}

void RunDatabase::begin(const std::string& subject, const std::string& shard) {
  exploration_ = query("SELECT lower(hex(randomblob(8)))")[1][0];
  query("INSERT INTO explorations VALUES (?, datetime('now'), ?, ?, ?)",
        {exploration_, kVersion, subject, shard});
}

void RunDatabase::add(const std::vector<ExploredRun>& runs,
                      const std::map<std::string, std::int64_t>& coverage) {
  on_file(file_, [&] {
    SQLite::Transaction transaction(*database_, SQLite::TransactionBehavior::IMMEDIATE);
    SQLite::Statement row(*database_,
                          "INSERT INTO runs VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, "
                          "nullif(?, -1), nullif(?, -1), ?, ?, nullif(?, ''))");
    for (const ExploredRun& run : runs) {
      const scenarios::Outcome& outcome = run.outcome;
      const bool passed = outcome.verdict == reports::Verdict::pass;
      // A seed is unique within an exploration, so the runs that are derived from it need others.
      const std::string exploration =
          run.derived == 0 ? exploration_ : exploration_ + "." + std::to_string(run.derived);
      if (run.derived > 0)
        query(
            "INSERT OR IGNORE INTO explorations SELECT ?, started, drydock, subject, shard "
            "FROM explorations WHERE exploration = ?",
            {exploration, exploration_});
      execute(row, exploration, static_cast<std::int64_t>(run.drawn.trial.seed), run.drawn.drill,
              reports::text_of(run.drawn.cell), kinds_fired(run), unchecked(run),
              std::string(name_of(outcome.verdict)), outcome.signature, outcome.note,
              outcome.fingerprint, outcome.acked, outcome.lost, outcome.rto_ns, outcome.virtual_ns,
              outcome.cpu_ns, passed ? "" : repro_text(run.drawn.trial, outcome));
    }
    SQLite::Statement covered(*database_, "INSERT OR REPLACE INTO coverage VALUES (?, ?, ?)");
    for (const auto& [feature, count] : coverage) execute(covered, exploration_, feature, count);
    transaction.commit();
  });
}

std::int64_t RunDatabase::merge(const RunDatabase& other) {
  if (other.empty_file_) return 0;
  query("ATTACH DATABASE ? AS other", {other.file_});
  return on_file(other.file_, [&] {
    SQLite::Transaction transaction(*database_);
    database_->exec("INSERT OR IGNORE INTO explorations SELECT * FROM other.explorations");
    database_->exec(
        "INSERT INTO coverage SELECT * FROM other.coverage WHERE true "
        "ON CONFLICT DO UPDATE SET runs = max(runs, excluded.runs)");
    const int added = database_->exec("INSERT OR IGNORE INTO runs SELECT * FROM other.runs");
    transaction.commit();
    database_->exec("DETACH DATABASE other");
    return added;
  });
}

std::map<std::string, std::int64_t> RunDatabase::coverage() const {
  const reports::Rows rows =
      query("SELECT feature, CAST(total(runs) AS INTEGER) FROM coverage GROUP BY feature");
  std::map<std::string, std::int64_t> features;
  for (std::size_t i = 1; i < rows.size(); ++i) features[rows[i][0]] = std::stoll(rows[i][1]);
  return features;
}

void RunDatabase::save_report(const std::string& text) {
  query("CREATE TABLE report AS SELECT ? AS json", {text});
}

std::string RunDatabase::report() const { return query("SELECT max(json) FROM report")[1][0]; }

reports::Rows RunDatabase::query(const std::string& sql,
                                 const std::vector<std::string>& values) const {
  return on_file(file_, [&] {
    SQLite::Statement statement(*database_, sql);
    int place = 0;
    for (const std::string& value : values) statement.bind(++place, value);
    const int columns = statement.getColumnCount();
    reports::Rows rows(1);
    for (int i = 0; i < columns; ++i) rows[0].emplace_back(statement.getColumnName(i));
    while (statement.executeStep()) {
      std::vector<std::string>& row = rows.emplace_back();
      for (int i = 0; i < columns; ++i) row.push_back(statement.getColumn(i).getString());
    }
    return rows;
  });
}

}  // namespace drydock::cli
