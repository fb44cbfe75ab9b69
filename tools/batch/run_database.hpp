// runs.db: explorations, their runs and their coverage, in SQLite. The tables are described in
// docs/reference/exploration.md. Everything here throws scenarios::InputError with the file's name,
// and leaves the file as it was before the call.
#pragma once

#include <map>
#include <memory>

#include "reports/render/layout.hpp"
#include "tools/batch/explorer.hpp"

namespace SQLite {
class Database;
}

namespace drydock::cli {

class RunDatabase {
 public:
  enum class Access : std::uint8_t {
    read,
    write,  // Makes the file if there is none.
  };

  // Refuses a file of another program, or of another version of the tables. If a process was killed
  // while it wrote the file, its unfinished transaction is rolled back.
  RunDatabase(std::string file, Access access);
  ~RunDatabase();

  // A further exploration, to which `add` then adds.
  void begin(const std::string& subject, const std::string& shard);
  // `coverage`: of all its runs so far.
  void add(const std::vector<ExploredRun>& runs,
           const std::map<std::string, std::int64_t>& coverage);
  // Takes over what it lacks of another one; returns how many runs that were.
  std::int64_t merge(const RunDatabase& other);

  // Returns the number of runs that had each feature, over all explorations.
  std::map<std::string, std::int64_t> coverage() const;

  // The database of a shard also has its ExplorationReport. `merge` does not copy that.
  void save_report(const std::string& text);
  std::string report() const;

  // The names of the columns, then the rows. `values` take the places of the question marks.
  reports::Rows query(const std::string& sql, const std::vector<std::string>& values = {}) const;

 private:
  bool has_tables() const;
  void create_tables();
  void check_version() const;

  std::string file_;
  std::unique_ptr<SQLite::Database> database_;
  bool empty_file_ = false;  // If true, `database_` is an empty database in memory.
  std::string exploration_;
};

}  // namespace drydock::cli
