#include "tools/store/start_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include "engine/store/consume_queue_unit.hpp"
#include "engine/store/lineage.hpp"
#include "engine/wire/remoting_command.hpp"
#include "tools/store/state.hpp"
#include "tools/store/state_file_check.hpp"
#include "tools/support/broker_conf.hpp"

namespace drydock::cli {
namespace {

using std::filesystem::file_type;

// Returns true if the entry has this type or does not exist.
bool check_entry(const std::string& path, file_type wanted, Findings& findings) {
  std::error_code unknown;
  const file_type type = std::filesystem::status(path, unknown).type();
  if (type == wanted || type == file_type::not_found) return true;
  findings.refuse(path +
                  (wanted == file_type::directory ? " is not a directory" : " is not a file"));
  return false;
}

void check_lineage(const std::string& path, Findings& findings) {
  std::error_code unknown;
  if (!std::filesystem::is_regular_file(path, unknown)) return;
  if (decode_lineage(MappedInput(path).bytes())) return;
  findings.refuse(path + " is damaged (only the preset hardened loads it)");
}

std::vector<std::filesystem::path> directories_in(const std::filesystem::path& parent) {
  std::vector<std::filesystem::path> found;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(parent, error), end; !error && entry != end;
       entry.increment(error)) {
    std::error_code unknown;
    if (entry->is_directory(unknown)) found.push_back(entry->path());
  }
  std::ranges::sort(found);
  return found;
}

using QueueListing = std::vector<LogFile>;

// Leaves out an empty last file of a queue, which a broker removes at its start.
std::vector<QueueListing> list_queues(const std::string& root) {
  std::vector<QueueListing> queues;
  for (const auto& topic : directories_in(root + "/consumequeue")) {
    for (const auto& queue : directories_in(topic)) {
      if (parse_decimal<std::int32_t>(queue.filename().string()).value_or(-1) < 0) continue;
      QueueListing& files = queues.emplace_back(list_log(queue.string()));
      if (!files.empty() && files.back().bytes == 0) files.pop_back();
    }
  }
  return queues;
}

// Returns the size that most files have, or the larger of two that are equally common.
std::int64_t usual_file_bytes(const std::vector<QueueListing>& queues, std::int64_t if_none) {
  std::map<std::int64_t, int, std::greater<>> counts;
  for (const QueueListing& files : queues) {
    for (const LogFile& file : files) {
      if (file.bytes > 0) ++counts[file.bytes];
    }
  }
  if (counts.empty()) return if_none;
  return std::ranges::max_element(counts, {}, [](const auto& count) { return count.second; })
      ->first;
}

void check_queue_files(const QueueListing& files, std::int64_t file_bytes, Findings& findings) {
  std::optional<std::int64_t> next;
  for (const LogFile& file : files) {
    if (!file.begin) {
      findings.refuse(file.path + " is not named by an offset");
      continue;
    }
    if (file.bytes != file_bytes) {
      findings.refuse(fmt::format("{} has {} bytes, not {}", file.path, file.bytes, file_bytes));
    }
    if (next && *next != *file.begin) {
      findings.add(fmt::format("the file at {} is missing before {}", *next, file.path));
    }
    next = *file.begin + file_bytes;
  }
}

// Without a broker.conf, the sizes of the files are taken as the configured ones.
void assume_size(const char* key, std::int64_t found, std::int64_t& configured) {
  if (found == 0 || found == configured) return;
  configured = found;
  std::printf("note: a broker starts on this store only with %s=%lld; use --conf to check yours\n",
              key, static_cast<long long>(found));
}

}  // namespace

void check_start(const StoreOptions& options, const StoreFiles& store, Findings& findings) {
  for (const char* const name : {"/abort", "/checkpoint", "/lock"}) {
    check_entry(store.root + name, file_type::regular, findings);
  }
  check_lineage(store.root + "/lineage", findings);
  check_entry(store.root + "/consumequeue", file_type::directory, findings);
  if (check_entry(store.root + "/config", file_type::directory, findings))
    check_state_files(store.root, findings);

  StoreConfiguration configuration =
      options.conf
          ? read_broker_conf(*options.conf, ConfUse::store, options.release).configuration.store
          : defaults_of(options.release).store;
  if (configuration.message_index_enable)
    check_entry(store.root + "/index", file_type::directory, findings);
  std::int64_t& queue_bytes = configuration.mapped_file_size_consume_queue;
  const std::vector<QueueListing> queues = list_queues(store.root);
  if (!options.conf) {
    assume_size("mappedFileSizeCommitLog", store.file_bytes,
                configuration.mapped_file_size_commit_log);
    assume_size("mappedFileSizeConsumeQueue", usual_file_bytes(queues, queue_bytes), queue_bytes);
    configuration.message_index_enable = false;  // The size of its files is unknown.
  }
  for (const QueueListing& files : queues)
    check_queue_files(files, unit_file_bytes(queue_bytes), findings);
  if (findings.stops_broker()) return;
  if (const std::optional<std::string> why = why_load_fails(store.root, configuration))
    findings.refuse(*why);
}

}  // namespace drydock::cli
