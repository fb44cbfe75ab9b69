// The phase `judge`: reads back the stores of the final masters, or the files of the writers.
#pragma once

#include <map>

#include "reports/record/final_store.hpp"
#include "reports/replicas/copy_check.hpp"
#include "reports/replicas/replicas.hpp"
#include "scenarios/src/audit/audit.hpp"
#include "scenarios/src/cluster/cluster.hpp"

namespace drydock::scenarios {

// Returns true if an expectation of the cell names the metric.
bool asks_for(const Cell& cell, reports::Metric metric);
// Returns true if the masters' index files are read back, because an expectation needs them.
bool reads_index(const Cell& cell);

// Returns the request for a broker's CommitLog and queues. It refers to the cluster.
AuditRequest request_to_read(const Cluster& cluster, const Node& node);
// A broker that has lost its master never learns that the end of its log is committed. The next
// master would dispatch the records after the confirm offset, so they are not lost.
void count_tail_as_queued(const Cluster& cluster, const Node& broker, reports::FinalStore& store);

class ReadBack {
 public:
  // Starts the programs that read.
  explicit ReadBack(Cluster& cluster);

  bool running() const;
  // Counts the files that nobody can ever read as empty. Call it when the phase is over.
  void give_up_files();
  // Marks the broker's store as unread, because its page cache has messages that its disk never
  // gets.
  void discard_cached_store(std::size_t broker);
  // Returns true if every store or file has been read.
  bool complete() const;
  // Returns, for each broker group, whether its store has been read.
  std::vector<bool> groups_read() const;
  // Returns the differences between all slaves and their masters.
  reports::ReplicaDifferences compare_replicas() const;
  // Returns all that was read. Call it once, after `compare_replicas`.
  reports::FinalStore take_store();
  // After that, returns the messages that each group serves. It is empty if nothing was read.
  const std::vector<reports::KeySet>& served() const { return served_; }

  bool read_broker(std::size_t broker) const { return std::ranges::count(judged_, broker) > 0; }
  bool read_file(std::size_t writer) const { return writer < files_.size() && files_[writer].read; }
  // Returns why something could not be read, or an empty string.
  const std::string& note() const { return note_; }

 private:
  void judge_group(std::int32_t group);
  void judge_broker(const Node& broker, reports::FinalStore& findings);
  void judge_writers();
  // Returns the host that now mounts what `host` mounted at the start.
  std::string final_owner(const std::string& host) const;

  Cluster& cluster_;
  std::string note_;
  std::vector<reports::FinalStore> stores_;            // By group.
  std::vector<reports::FinalStore> files_;             // By writer.
  std::map<std::size_t, reports::FinalStore> slaves_;  // By broker, if an expectation needs them.
  std::vector<const Node*> survivors_;  // The brokers that are read for groups without a master.
  std::vector<reports::KeySet> served_;
  std::vector<ProcessHandle*> judges_;
  std::vector<std::size_t> judged_;  // The masters whose stores are read.
};

}  // namespace drydock::scenarios
