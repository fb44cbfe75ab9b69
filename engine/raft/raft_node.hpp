// engine/raft is DLedger 0.3.1.2, the Raft library of RocketMQ. docs/internals/raft.md describes
// the design, the formats and the differences from DLedger.
//
// This file: one member of a group, with its log in files and its peers on the network.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "engine/raft/dledger_wire.hpp"
#include "engine/raft/raft_core.hpp"
#include "engine/raft/raft_storage.hpp"
#include "engine/wire/frame_server.hpp"

namespace drydock {

struct RaftPeer {
  std::string id;  // For example "n0".
  Endpoint endpoint;
};

struct RaftNodeOptions {
  std::string group;
  std::string self_id;          // The node listens on the port of the peer that has this id.
  std::vector<RaftPeer> peers;  // All members of the group, including this one.
  std::string directory;        // The files are in DIRECTORY/dledger-SELF_ID.
  Behaviour behaviour;
  std::vector<std::string> preferred_leaders{};  // preferredLeaderIds
  RaftBug bug = RaftBug::none;
  Duration first_vote_delay = {};  // See RaftCoreOptions.
};

RaftNames raft_names_of(const RaftNodeOptions& options);

// Receives the committed entries and the role changes of a node. The calls must not block. They may
// read the node's state and spawn tasks.
class RaftListener {
 public:
  virtual ~RaftListener() = default;
  // Called for each committed entry in order, from index 0 after every start. The body can be
  // empty, because a new leader may append an empty entry. It is not called for a node that was
  // given its storage.
  virtual void apply(RaftIndex index, const SharedBytes& body) = 0;
  // Called when the role changes. A node starts as a candidate, which is not reported. A new leader
  // may not have applied all committed entries yet; it has once an append of its own succeeds.
  virtual void role_changed(RaftRole role, RaftTerm term) = 0;
  // Called on a leader when a follower has acknowledged the log up to `index`.
  virtual void acknowledged(const RaftPeer& /*follower*/, RaftIndex /*index*/) {}
  // Called when `RaftNode::refused_messages` has grown.
  virtual void message_refused() {}
};

// Keep it in a frame that is older than the tasks that use it.
class RaftNode {
 public:
  // `other_requests` receives every request that is not DLedger's, and the end of every connection.
  // Without a `storage`, the node keeps its entries in a RaftFileLog.
  RaftNode(Context& context, RaftNodeOptions options, RaftListener& listener,
           FrameServer::Handler& other_requests, RaftStorage* storage = nullptr);
  ~RaftNode();

  // Recovers the log, listens, and starts to take part in elections. A failure is also logged.
  // Errors: invalid_argument if the options or the files are unusable; busy if the port is taken;
  // the errors of the file system.
  Task<Result<void>> start();
  // Starts a node that was given its storage. The caller has recovered that storage.
  Result<void> start_with(RaftRecovered recovered);
  // Ends all tasks and connections. Appends that still wait fail with outcome_unknown.
  Task<void> stop();

  // Appends an entry, and returns its index once it is committed and applied on this node.
  // Errors after which nothing was appended: read_only if this node is not the leader; busy if it
  // is transferring leadership or too many entries are uncommitted; invalid_argument if the body
  // exceeds 4 MiB; no_space if the log has reached 1 GiB. Error after which the entry may still be
  // committed: outcome_unknown, if the deadline passed, the caller was cancelled or the node lost
  // its leadership.
  Task<Result<RaftIndex>> append(SharedBytes body, Deadline deadline);
  // Appends the entries without waiting. Errors: read_only and busy, as for `append`.
  Result<RaftIndex> propose(std::span<const SharedBytes> bodies);

  RaftRole role() const;
  bool is_leader() const { return role() == RaftRole::leader; }
  RaftTerm term() const;
  // Returns the leader of the current term, or null if this node knows none.
  const RaftPeer* leader() const;
  // Returns how many messages of peers were refused because they were malformed or impossible.
  std::int64_t refused_messages() const;

  // Returns the scope for the tasks that `other_requests` starts.
  TaskScope& requests();

 private:
  class Driver;
  std::unique_ptr<Driver> driver_;
};

}  // namespace drydock
