// bench-linux-io write|map FILE RECORDS RECORD_BYTES: appends records to an existing sparse file
// through the Linux backend, syncs after each one, and prints the nanoseconds that this took.
#include <cstdlib>
#include <iostream>

#include "engine/linux/world.hpp"

namespace drydock::bench {
namespace {

struct Appends {
  std::string path;
  std::int64_t total_bytes;
  SharedBytes record;
  std::int64_t record_bytes() const { return static_cast<std::int64_t>(record.size()); }
};

Task<Result<void>> append_by_writes(FileSystem& files, Worker& worker, const Appends& appends) {
  Result<std::unique_ptr<File>> opened = co_await files.open(worker, appends.path, OpenOptions());
  if (!opened) co_return opened.error();
  File& file = **opened;
  for (std::int64_t at = 0; at < appends.total_bytes; at += appends.record_bytes()) {
    Result<void> written = co_await file.write_at(worker, at, appends.record);
    if (!written) co_return written;
    Result<void> synced = co_await file.sync_data(worker);
    if (!synced) co_return synced;
  }
  co_return Result<void>();
}

// The CommitLog does this with SYNC_FLUSH.
Task<Result<void>> append_by_mapping(FileSystem& files, Worker& worker, const Appends& appends) {
  Result<std::unique_ptr<MappedFile>> mapped =
      co_await files.map(worker, appends.path, appends.total_bytes);
  if (!mapped) co_return mapped.error();
  MappedFile& file = **mapped;
  for (std::int64_t at = 0; at < appends.total_bytes; at += appends.record_bytes()) {
    Result<void> stored = co_await file.store(worker, at, appends.record);
    if (!stored) co_return stored;
    Result<void> synced = co_await file.sync(worker, at, appends.record_bytes());
    if (!synced) co_return synced;
  }
  co_return Result<void>();
}

}  // namespace
}  // namespace drydock::bench

int main(int argc, char** argv) {
  using namespace drydock;
  const std::vector<std::string> words(argv, argv + argc);
  if (argc != 5 || (words[1] != "write" && words[1] != "map") || std::atoi(argv[4]) <= 0) {
    std::cerr << "usage: bench-linux-io write|map FILE RECORDS RECORD_BYTES\n";
    return 2;
  }
  const auto append = words[1] == "map" ? bench::append_by_mapping : bench::append_by_writes;
  const bench::Appends appends{words[2], std::atoll(argv[3]) * std::atoi(argv[4]),
                               SharedBytes::copy_of(std::string(std::stoul(words[4]), 'x'))};
  int status = 1;
  on_linux::LinuxWorld world({.seed = 1});
  on_linux::LinuxProcess& process = world.spawn("bench");
  process.start([&](Context& context) -> Task<void> {
    Worker& worker = context.workers.add("append");
    const MonotonicTime start = context.clock.now();
    Result<void> done = co_await append(context.files, worker, appends);
    if (done) std::cout << (context.clock.now() - start).count_ns() << '\n';
    if (!done) std::cerr << appends.path << ": " << name_of(done.error().code()) << '\n';
    status = done ? 0 : 1;
  });
  world.run_until([&process] { return !process.alive(); }, Duration::s(3'600));
  return status;
}
