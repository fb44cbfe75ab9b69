// LMDB. The option "writemap" writes through the mapping. With "renew", the file is created again
// as long as nothing has been acknowledged.
#include <lmdb.h>

#include "tests/linux_traced/stores/writer.hpp"

using namespace store_writer;

class LmdbStore {
 public:
  explicit LmdbStore(const Setup& setup) {
    if (setup.options.contains("renew") && setup.acknowledged == 0)
      unlink((setup.directory + "/data.mdb").c_str());
    check(mdb_env_create(&environment_));
    const unsigned flags = setup.options.contains("writemap") ? MDB_WRITEMAP : 0;
    check(mdb_env_open(environment_, setup.directory.c_str(), flags, 0644));
  }
  ~LmdbStore() { mdb_env_close(environment_); }

  Records read_all() {
    MDB_txn* const transaction = begin(MDB_RDONLY);
    MDB_cursor* cursor = nullptr;
    check(mdb_cursor_open(transaction, table_, &cursor));
    Records records;
    for (MDB_val key, value;;) {
      const int error = mdb_cursor_get(cursor, &key, &value, MDB_NEXT);
      if (error == MDB_NOTFOUND) break;
      check(error);
      records[text_of(key)] = text_of(value);
    }
    mdb_cursor_close(cursor);
    mdb_txn_abort(transaction);
    return records;
  }

  void put(std::string key, std::string value, bool sync) {
    check(mdb_env_set_flags(environment_, MDB_NOSYNC, !sync));
    MDB_txn* const transaction = begin(0);
    MDB_val key_bytes{key.size(), key.data()};
    MDB_val value_bytes{value.size(), value.data()};
    check(mdb_put(transaction, table_, &key_bytes, &value_bytes, 0));
    check(mdb_txn_commit(transaction));
  }

 private:
  static void check(int error) {
    if (error != 0) fail(mdb_strerror(error));
  }
  static std::string text_of(MDB_val bytes) {
    return {static_cast<char*>(bytes.mv_data), bytes.mv_size};
  }
  MDB_txn* begin(unsigned flags) {
    MDB_txn* transaction = nullptr;
    check(mdb_txn_begin(environment_, nullptr, flags, &transaction));
    check(mdb_dbi_open(transaction, nullptr, 0, &table_));
    return transaction;
  }

  MDB_env* environment_ = nullptr;
  MDB_dbi table_ = 0;
};

int main(int count, char** arguments) { return run<LmdbStore>(count, arguments); }
