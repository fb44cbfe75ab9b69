#include "engine/raft/raft_state_files.hpp"

#include <algorithm>

#include "engine/runtime/empty_file.hpp"
#include "engine/runtime/poll_grid.hpp"
#include "engine/types/present.hpp"

namespace drydock {

namespace {

constexpr std::int64_t kTextFileBytesMax = 4096;
constexpr Duration kCheckpointInterval = Duration::s(3);  // checkPointInterval

}  // namespace

RaftStateFiles::RaftStateFiles(Context& context, std::string directory, const RaftNames& names,
                               bool durable, Worker& writer, std::function<RaftIndex()> stored_to)
    : context_(context),
      directory_(std::move(directory)),
      names_(names),
      sync_(durable ? Sync::yes : Sync::no),
      writer_(writer),
      checkpointer_(context.workers.add("DLedgerCheckpoint")),
      stored_to_(std::move(stored_to)) {}

Task<Result<void>> RaftStateFiles::save_vote(RaftVote vote) {
  const DLedgerTerm term{vote.term, std::string(names_.id_of(vote.voted_for))};
  return replace_text(writer_, "/currterm", encode_dledger_term(term), sync_);
}

Task<Result<RaftIndex>> RaftStateFiles::load_committed(RaftIndex last) {
  Result<std::optional<std::string>> text = co_await load_text("/checkpoint");
  if (!text) co_return text.error();
  const auto checkpoint = decode_dledger_checkpoint(text->value_or(""));
  if (checkpoint) committed_ = std::min(checkpoint->committed, last);
  co_return committed_;
}

Task<Result<void>> RaftStateFiles::reset_checkpoint() {
  Result<Mutex::Permit> turn = co_await checkpointing_.lock();
  if (!turn) co_return turn.error();
  std::string text = encode_dledger_checkpoint({});
  co_return co_await replace_text(checkpointer_, "/checkpoint", std::move(text), sync_);
}

void RaftStateFiles::note_committed(RaftIndex index) {
  if (std::exchange(committed_, index) != index) checkpoint_is_old_.set();
}

Task<Result<RaftVote>> RaftStateFiles::load_vote() {
  Result<std::optional<std::string>> text = co_await load_text("/currterm");
  if (!text) co_return text.error();
  RaftVote vote;
  if (!*text) co_return vote;
  if (const std::optional<DLedgerTerm> term = decode_dledger_term(present(*text))) {
    vote = {term->term, names_.member_named(term->voted_for)};
    if (vote.voted_for != kNoMember || term->voted_for.empty()) co_return vote;
  }
  const std::string problem = directory_ + "/currterm is damaged or names an unknown member; ";
  if (sync_ == Sync::yes) {
    context_.observer.log(LogLevel::error, problem + "restore it, or check the list of peers");
    co_return ErrorCode::invalid_argument;
  }
  context_.observer.log(LogLevel::warning, problem + "the earlier vote is ignored");
  co_return vote;
}

// Makes the names of the files durable. That includes a rename of the term file that an earlier
// incarnation left in the page cache.
Task<Result<void>> RaftStateFiles::sync_directories() {
  for (std::string path = directory_ + "/data";; path.resize(path.rfind('/'))) {
    const std::string folder = path.empty() ? "/" : path;
    Result<void> synced = co_await context_.files.sync_directory(writer_, folder);
    // A directory that this process may not read was not created by it.
    if (!synced && synced.error().code() != ErrorCode::permission_denied) co_return synced;
    if (path.empty()) co_return Result<void>();
  }
}

Task<Result<std::optional<std::string>>> RaftStateFiles::load_text(std::string name) {
  std::optional<std::string> text;
  const OpenOptions options{.mode = OpenMode::read_only};
  Result<std::unique_ptr<File>> file =
      co_await context_.files.open(writer_, directory_ + name, options);
  if (!file && file.error().code() == ErrorCode::not_found) co_return text;
  if (!file) co_return file.error();
  Result<ByteChain> bytes = co_await (*file)->read_at(writer_, 0, kTextFileBytesMax);
  if (!bytes) co_return bytes.error();
  text = std::string(as_text(bytes->flatten().span()));
  co_return text;
}

Task<Result<void>> RaftStateFiles::replace_text(Worker& worker, std::string name, std::string text,
                                                Sync sync) {
  const std::string path = directory_ + name;
  const std::string temporary = path + ".tmp";
  const OpenOptions options{.create = Create::if_missing};
  Result<std::unique_ptr<File>> file = co_await context_.files.open(worker, temporary, options);
  if (!file) co_return file.error();
  Result<void> emptied = co_await make_empty(**file, worker);
  if (!emptied) co_return emptied;
  Result<void> written = co_await (*file)->write_at(worker, 0, SharedBytes::copy_of(text));
  if (!written) co_return written;
  if (sync == Sync::yes) {
    Result<void> synced = co_await (*file)->sync_data(worker);
    if (!synced) co_return synced;
  } else {
    // IOUtils.string2File deletes the old file first, so a crash can leave neither version.
    Result<void> removed = co_await context_.files.remove(worker, path);
    if (!removed && removed.error().code() != ErrorCode::not_found) co_return removed;
  }
  Result<void> renamed = co_await context_.files.rename(worker, temporary, path);
  if (!renamed || sync == Sync::no) co_return renamed;
  co_return co_await context_.files.sync_directory(worker, directory_);
}

Task<void> RaftStateFiles::write_checkpoints() {
  const PollGrid grid(context_.clock, context_.random, "dledger-checkpoint", kCheckpointInterval,
                      kCheckpointInterval);
  for (;;) {
    Result<void> woken = co_await checkpoint_is_old_.wait();
    if (!woken) co_return;
    Result<void> slept = co_await sleep_until(grid.next_after(context_.clock.now()));
    if (!slept) co_return;
    co_await write_checkpoint();
  }
}

Task<void> RaftStateFiles::write_checkpoint() {
  Result<Mutex::Permit> turn = co_await checkpointing_.lock();
  if (!turn) co_return;
  // After `stored_to`, the files may still hold entries that the leader has replaced.
  const RaftIndex stored_to = stored_to_();
  const DLedgerCheckpoint checkpoint{stored_to, std::min(committed_, stored_to)};
  if (checkpoint.committed == committed_) checkpoint_is_old_.reset();
  Result<void> written = co_await replace_text(checkpointer_, "/checkpoint",
                                               encode_dledger_checkpoint(checkpoint), Sync::no);
  if (!written) checkpoint_is_old_.set();
}

}  // namespace drydock
