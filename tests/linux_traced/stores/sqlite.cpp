// SQLite with a write-ahead log, or with a rollback journal under the option "rollback". A sync
// means synchronous=FULL, or EXTRA under the option "extra".
#include <sqlite3.h>

#include "tests/linux_traced/stores/writer.hpp"

using namespace store_writer;

class SqliteStore {
 public:
  explicit SqliteStore(const Setup& setup)
      : level_(setup.options.contains("extra") ? "EXTRA" : "FULL") {
    if (sqlite3_open((setup.directory + "/db").c_str(), &database_) != SQLITE_OK)
      fail(sqlite3_errmsg(database_));
    if (!setup.options.contains("rollback"))
      query("PRAGMA journal_mode=WAL; PRAGMA wal_autocheckpoint=50");
    query("CREATE TABLE IF NOT EXISTS records(key TEXT PRIMARY KEY, value)");
  }
  ~SqliteStore() { sqlite3_close(database_); }

  Records read_all() { return query("SELECT key, value FROM records"); }

  void put(const std::string& key, const std::string& value, bool sync) {
    query("PRAGMA synchronous=" + (sync ? level_ : "OFF"));
    query("INSERT INTO records VALUES('" + key + "', '" + value + "')");
  }

 private:
  static int add_row(void* records, int count, char** cells, char** /*names*/) {
    if (count == 2 && cells[0] && cells[1])
      static_cast<Records*>(records)->emplace(cells[0], cells[1]);
    return 0;
  }
  Records query(const std::string& text) {
    Records records;
    if (sqlite3_exec(database_, text.c_str(), add_row, &records, nullptr) != SQLITE_OK)
      fail(sqlite3_errmsg(database_));
    return records;
  }

  std::string level_;
  sqlite3* database_ = nullptr;
};

int main(int count, char** arguments) { return run<SqliteStore>(count, arguments); }
