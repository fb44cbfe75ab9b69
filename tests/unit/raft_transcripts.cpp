// Golden transcripts of the Raft core, in the style of etcd's raft. A file in tests/cases/raft is a
// series of blocks: a command, a line "----", the expected output, and an empty line. Lines that
// start with '#' are comments. With --rewrite=tests/cases/raft, the test rewrites the
// expected output of the files in that directory.
//
//   start SIZE faithful|hardened [PREFERRED]   makes a group; its members are numbered from 0
//   trace MS                                   runs, and prints role changes and messages
//   run MS                                     runs, and prints role changes only
//   append MEMBER BODY...                      appends one entry for each body
//   kill, lose-power, restart, isolate MEMBER
//   heal, status
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include "engine/types/present.hpp"
#include "tests/support/raft_group.hpp"

namespace drydock::test::raft_transcripts {

constexpr const char* kRoles[] = {"follower", "candidate", "leader"};
constexpr const char* kCalls[] = {"vote",   "heartbeat", "compare",        "truncate",
                                  "append", "commit",    "take-leadership"};
constexpr const char* kVotes[] = {
    "unknown",           "accept",           "unknown-leader",     "unexpected-leader",
    "expired-vote-term", "already-voted",    "already-has-leader", "term-not-ready",
    "term-below-log",    "expired-log-term", "shorter-log",        "taking-leadership"};

const char* code_name(RaftCode code) {
  switch (code) {
    case RaftCode::success: return "ok";
    case RaftCode::expired_term: return "expired-term";
    case RaftCode::not_follower: return "not-follower";
    case RaftCode::inconsistent_state: return "inconsistent-state";
    case RaftCode::term_not_ready: return "term-not-ready";
    default: return "error";
  }
}

class Interpreter {
 public:
  std::string execute(const std::string& line) {
    std::istringstream words(line);
    std::string command;
    int number = 0;
    words >> command >> number;
    out_.str("");
    prints_messages_ = command == "trace";
    if (command == "start") {
      start(number, words);
    } else if (command == "trace" || command == "run") {
      present(group_).run_for(Duration::ms(number));
    } else if (command == "append") {
      append(number, words);
    } else if (command == "kill") {
      present(group_).kill(number);
    } else if (command == "lose-power") {
      present(group_).lose_power(number);
    } else if (command == "restart") {
      present(group_).restart(number);
    } else if (command == "isolate") {
      present(group_).isolate(number);
    } else if (command == "heal") {
      present(group_).heal();
    } else if (command == "status") {
      print_status();
    } else {
      ADD_FAILURE() << "unknown command: " << line;
    }
    EXPECT_TRUE(present(group_).violated.empty()) << "after " << line;
    return out_.str().empty() ? "ok\n" : out_.str();
  }

 private:
  void start(int members, std::istream& words) {
    RaftCoreOptions options{.members = members};
    std::string variant;
    words >> variant;
    if (variant == "hardened") options.behaviour = hardened_raft();
    for (RaftMember member = 0; words >> member;) options.preferred_leaders.push_back(member);
    group_.emplace(std::move(options), 1);
    group_->on_role_change = [this](RaftMember member, RaftOutput::RoleChange change) {
      out_ << group_->now().count_ms() << " ms: " << member << " becomes "
           << kRoles[static_cast<int>(change.role)] << " in term " << change.term << "\n";
    };
    group_->on_message = [this](RaftMember from, const RaftMessage& message) {
      if (prints_messages_) print_message(from, message);
    };
  }

  void append(RaftMember member, std::istream& words) {
    for (std::string body; words >> body;) {
      const Result<RaftIndex> index = present(group_).append(member, body);
      if (index) {
        out_ << body << " has index " << *index << "\n";
      } else {
        out_ << body << " is refused: " << name_of(index.error().code()) << "\n";
      }
    }
  }

  void print_message(RaftMember from, const RaftMessage& message) {
    out_ << present(group_).now().count_ms() << " ms: " << from << " -> " << message.peer << " "
         << kCalls[static_cast<int>(message.call)];
    if (carries_entry(message.call)) out_ << " index=" << message.entry.index;
    if (!message.is_response) {
      out_ << " term=" << message.term;
      if (message.committed >= 0) out_ << " committed=" << message.committed;
    } else if (message.call == RaftCall::vote) {
      out_ << ": " << kVotes[static_cast<int>(message.vote)];
    } else {
      out_ << ": " << code_name(message.code);
      if (message.call == RaftCall::compare) out_ << " last=" << message.last_index;
    }
    out_ << "\n";
  }

  // Prints each entry as TERM:BODY.
  void print_status() {
    for (RaftMember member = 0; member < present(group_).size(); ++member) {
      out_ << member << ": ";
      if (present(group_).runs(member)) {
        const RaftCore& core = present(group_).core(member);
        out_ << kRoles[static_cast<int>(core.role())] << " term=" << core.term()
             << " committed=" << core.committed();
      } else {
        out_ << "down";
      }
      out_ << " log=[";
      for (const RaftEntry& entry : present(group_).log(member).entries()) {
        out_ << (entry.index > 0 ? " " : "") << entry.term << ":" << as_text(entry.body.span());
      }
      out_ << "]\n";
    }
  }

  std::optional<RaftGroup> group_;
  std::ostringstream out_;
  bool prints_messages_ = false;
};

// Returns the directory that the flag --rewrite names, if it was given.
std::optional<std::string> directory_to_rewrite() {
  constexpr std::string_view kFlag = "--rewrite=";
  for (const std::string& argument : testing::internal::GetArgvs()) {
    if (argument.starts_with(kFlag)) return argument.substr(kFlag.size());
  }
  return std::nullopt;
}

void check_transcript(const std::string& name) {
  const std::optional<std::string> rewrite_in = directory_to_rewrite();
  const std::string directory = rewrite_in.value_or(DRYDOCK_SOURCE_ROOT "/tests/cases/raft");
  const std::string path = directory + "/" + name + ".txt";
  std::ifstream file(path);
  ASSERT_TRUE(file) << "cannot read " << path;
  Interpreter interpreter;
  std::string expected;
  std::string actual;
  bool in_output = false;
  for (std::string line; std::getline(file, line);) {
    expected += line + "\n";
    in_output = line == "----" || (in_output && !line.empty());
    if (in_output) continue;
    actual += line + "\n";
    if (!line.empty() && !line.starts_with('#')) actual += "----\n" + interpreter.execute(line);
  }
  if (rewrite_in) {
    std::ofstream(path) << actual;
  } else {
    EXPECT_EQ(actual, expected) << "To rewrite the file, pass --rewrite=" << directory;
  }
}

TEST(RaftTranscripts, FirstElection) { check_transcript("first_election"); }
TEST(RaftTranscripts, SingleMember) { check_transcript("single_member"); }
TEST(RaftTranscripts, LeaderKilled) { check_transcript("leader_killed"); }
TEST(RaftTranscripts, BackOff) { check_transcript("back_off"); }
TEST(RaftTranscripts, DivergentLog) { check_transcript("divergent_log"); }
TEST(RaftTranscripts, PreferredLeader) { check_transcript("preferred_leader"); }

}  // namespace drydock::test::raft_transcripts
