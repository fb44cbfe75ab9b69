// Unmodified SQLite in WAL mode, under power losses.
// Usage: sqlite [OFF|NORMAL|FULL] [RUNS]. The first argument is the value of `PRAGMA synchronous`.
#include <iostream>

#include "sqlite_vfs.hpp"

using namespace drydock;

class Database {
 public:
  Database(Process& p, const std::string& synchronous) : vfs_(p) {
    sqlite3* opened = nullptr;
    const int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE;
    const int status = sqlite3_open_v2("/test.db", &opened, flags, p.name().c_str());
    db_.reset(opened);
    check(status);
    query("PRAGMA locking_mode=EXCLUSIVE; PRAGMA temp_store=MEMORY");
    query("PRAGMA synchronous=" + synchronous);
    require(query("PRAGMA journal_mode=WAL") == "wal", "the database is not in WAL mode");
    query("PRAGMA wal_autocheckpoint=50");  // Power losses must also hit checkpoints.
    query("CREATE TABLE IF NOT EXISTS rows(txn, part, body, PRIMARY KEY (txn, part))");
  }

  // Returns the first column of the last row.
  std::string query(const std::string& sql) {
    std::string value;
    const auto keep = [](void* into, int, char** columns, char**) {
      *static_cast<std::string*>(into) = columns[0] == nullptr ? "" : columns[0];
      return 0;
    };
    check(sqlite3_exec(db_.get(), sql.c_str(), keep, &value, nullptr));
    return value;
  }

 private:
  void check(int status) {
    stop_if_killed();
    require(status == SQLITE_OK, sqlite3_errmsg(db_.get()));
  }

  SimulatedVfs vfs_;
  std::unique_ptr<sqlite3, int (*)(sqlite3*)> db_{nullptr, sqlite3_close};
};

// Transactions have the numbers 1, 2 and so on. Each inserts two rows with this body.
const std::string kBody = "printf('%.*c', 1 + txn * 997 % 5000, char(65 + txn % 26))";

// Returns the number of the last transaction. It can be one whose commit did not return.
int verify(Database& db, int committed) {
  const std::string integrity = db.query("PRAGMA integrity_check");
  require(integrity == "ok", "integrity_check: " + integrity);
  const int last = std::stoi(db.query("SELECT coalesce(max(txn), 0) FROM rows"));
  require(last >= committed, "the committed transaction " + std::to_string(last + 1) + " is lost");
  const int intact = std::stoi(db.query("SELECT count(*) FROM rows WHERE body = " + kBody));
  require(intact == 2 * last, "a transaction is missing, incomplete or damaged");
  return last;
}

void write_transactions(Process& p, const std::string& synchronous, int& committed) {
  Database db(p, synchronous);
  sometimes(committed > 0, "SQLite recovers committed transactions");
  for (int txn = verify(db, committed) + 1; !p.healed(); ++txn) {
    db.query("BEGIN");
    for (const char* part : {"1", "2"}) {
      db.query("INSERT INTO rows SELECT txn, " + std::string(part) + ", " + kBody +
               " FROM (SELECT " + std::to_string(txn) + " AS txn)");
    }
    db.query("COMMIT");
    committed = txn;
    block_on(p.sleep(Duration::ms(p.random.between(1, 100))));
  }
}

int main(int argc, char** argv) {
  const std::string synchronous = argc > 1 ? argv[1] : "OFF";
  const auto test = [&synchronous](Sim& sim) {
    int committed = 0;
    sim.host("server");
    sim.program("server", "writer",
                blocking([&](Process& p) { write_transactions(p, synchronous, committed); }));
    sim.verifier("server", blocking([&](Process& p) {
                   Database db(p, synchronous);
                   verify(db, committed);
                 }));
    sim.run({.settle = Duration::s(30)});  // The writer closes the database in this time.
  };
  const int runs = argc > 2 ? std::stoi(argv[2]) : 200;
  const SearchReport report = explore(test, {.runs = runs, .faults = {"host.power-loss"}});
  std::cout << report;
  return report.passed() ? 0 : 1;
}
