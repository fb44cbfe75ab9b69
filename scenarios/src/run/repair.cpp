#include "scenarios/src/run/repair.hpp"

#include <nlohmann/json.hpp>
#include <string>

#include "engine/wire/big_endian.hpp"
#include "engine/wire/json_text.hpp"

namespace drydock::scenarios {
namespace {

// A shared disk may be mounted only while a start is being tried.
constexpr Duration kRepairRetry = Duration::ms(200);

// Returns true if the file has content that is not JSON.
Task<Result<bool>> is_damaged_json(Context& context, Worker& worker, std::string path) {
  const OpenOptions options{.mode = OpenMode::read_only};
  const Result<std::unique_ptr<File>> file = co_await context.files.open(worker, path, options);
  if (!file) co_return file.error();
  const Result<std::int64_t> size = (*file)->size();
  if (!size) co_return size.error();
  if (*size == 0) co_return false;
  const Result<ByteChain> bytes = co_await (*file)->read_at(worker, 0, *size);
  if (!bytes) co_return bytes.error();
  co_return !read_json(as_text(bytes->flatten().span()));
}

}  // namespace

Task<void> Repair::remove_damaged_files(Context& context, Node& broker, Patient& patient) {
  Worker& worker = context.workers.add("repair");
  const std::string directory = broker.conf().store.store_path_root + "/config";
  const Result<std::vector<FileInfo>> files = co_await context.files.list(worker, directory);
  if (!files) co_return;
  for (const FileInfo& file : *files) {
    if (!file.name.ends_with(".json") && !file.name.ends_with(".json.bak")) continue;
    const std::string path = directory + "/" + file.name;
    const Result<bool> damaged = co_await is_damaged_json(context, worker, path);
    if (!damaged) co_return;
    if (!*damaged) continue;
    const Result<void> removed = co_await context.files.remove(worker, path);
    if (!removed) co_return;
    patient.repaired = true;
    cluster_.vitals.repaired(broker, file.name);
  }
  patient.examined = true;
  if (patient.repaired) cluster_.supervisor.restart(broker);
}

bool Repair::advance() {
  const std::int64_t now_ns = cluster_.world.timeline().now_ns();
  bool done = true;
  for (Node* const broker : cluster_.nodes.brokers()) {
    Patient& patient = patients_[broker->index];
    if (patient.examined) {
      done = done && (!patient.repaired ||
                      (cluster_.serving(*broker) && !cluster_.writable(broker->group).empty()));
      continue;
    }
    if (cluster_.serving(*broker) || !broker->host.powered() || !cluster_.vitals.why_down(*broker))
      continue;
    done = false;
    if (now_ns < patient.next_try_ns || (patient.tool != nullptr && patient.tool->alive()))
      continue;
    patient.next_try_ns = now_ns + kRepairRetry.count_ns();
    patient.tool = &cluster_.supervisor.run_tool(
        broker->host, "repair", {[this, broker, &patient](Context& context) {
          return remove_damaged_files(context, *broker, patient);
        }});
  }
  return done;
}

}  // namespace drydock::scenarios
