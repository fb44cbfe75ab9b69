// LevelDB, or RocksDB with -Dstore_rocksdb.
#ifdef store_rocksdb
#include <rocksdb/db.h>
namespace lsm = rocksdb;
#else
#include <leveldb/db.h>
namespace lsm = leveldb;
#endif

#include <memory>

#include "tests/linux_traced/stores/writer.hpp"

using namespace store_writer;

class LsmStore {
 public:
  explicit LsmStore(const Setup& setup) {
    lsm::Options options;
    options.create_if_missing = true;
    options.write_buffer_size = kWriteBufferBytes;
    lsm::DB* opened = nullptr;
    check(lsm::DB::Open(options, setup.directory, &opened));
    database_.reset(opened);
  }

  Records read_all() {
    Records records;
    const std::unique_ptr<lsm::Iterator> each(database_->NewIterator({}));
    for (each->SeekToFirst(); each->Valid(); each->Next())
      records[each->key().ToString()] = each->value().ToString();
    check(each->status());
    return records;
  }

  void put(const std::string& key, const std::string& value, bool sync) {
    lsm::WriteOptions options;
    options.sync = sync;
    check(database_->Put(options, key, value));
  }

 private:
  static void check(const lsm::Status& status) {
    if (!status.ok()) fail(status.ToString());
  }

  std::unique_ptr<lsm::DB> database_;
};

int main(int count, char** arguments) { return run<LsmStore>(count, arguments); }
