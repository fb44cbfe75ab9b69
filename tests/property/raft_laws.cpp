// Groups of Raft cores under kills, power losses, partitions, slow disks, and a network that loses,
// reorders and duplicates messages. RaftGroup checks the safety properties after every input.
#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include "tests/support/raft_group.hpp"

namespace drydock::test::raft_laws {

// The first byte selects the action, and the second is its argument.
using Step = std::pair<std::uint8_t, std::uint8_t>;

struct Trial {
  std::uint64_t seed = 0;
  std::vector<Step> steps;
};

enum class Crashes : std::uint8_t { kills_only, with_power_losses };

// Applies the faults of a trial to a group.
class Run {
 public:
  Run(const Trial& trial, const Behaviour& behaviour, Crashes crashes, RaftBug bug = RaftBug::none)
      : group(options_of(trial.seed, behaviour, bug), trial.seed), crashes_(crashes) {
    group.on_role_change = [this](RaftMember, RaftOutput::RoleChange change) {
      if (change.role == RaftRole::leader) ++elections_;
    };
    for (const Step& step : trial.steps) take(step);
  }

  // Ends all faults. Returns true if every member then commits a new entry.
  bool recovers() {
    group.heal();
    group.conditions = {};
    restart_all();
    for (int attempt = 0; attempt < 6; ++attempt) {
      group.run_for(Duration::s(10));
      if (group.leader() == kNoMember) continue;
      const Result<RaftIndex> index = group.append(group.leader(), "last");
      if (index && group.run_until([&] { return all_commit(*index); }, Duration::s(5))) return true;
    }
    return false;
  }

  RaftGroup group;

 private:
  static RaftCoreOptions options_of(std::uint64_t seed, const Behaviour& behaviour, RaftBug bug) {
    constexpr int kSizes[] = {3, 3, 3, 5, 5, 1, 2, 4};
    RaftCoreOptions options{.members = kSizes[seed % 8], .behaviour = behaviour, .bug = bug};
    if (seed / 8 % 4 == 0) options.preferred_leaders = {0};
    return options;
  }

  void take(Step step) {
    const int argument = step.second;
    const RaftMember any = argument % group.size();
    // Half of the faults hit the leader.
    const RaftMember victim =
        argument % 16 < 8 && group.leader() != kNoMember ? group.leader() : any;
    switch (step.first % 16) {
      case 0: group.run_for(Duration::us(argument * 20)); break;
      case 1: group.run_for(Duration::ms(argument * 5)); break;
      case 2: group.run_for(Duration::ms(argument * 40)); break;
      case 3:
      case 4: await_election(); break;
      case 5:
      case 6: append_everywhere(1 + argument % 3); break;
      case 7:
        append_everywhere(1);
        group.run_for(Duration::ms(argument * 4));
        break;
      case 8: group.kill(victim); break;
      case 9:
        crash(victim);
        if (argument >= 64) group.restart(victim);
        break;
      case 10: restart_all(); break;
      case 11:
        group.heal();
        group.isolate(victim);
        break;
      case 12: group.cut(victim, argument / 16 % group.size()); break;
      case 13:
        group.heal();
        restart_all();
        group.flush(any);
        break;
      case 14:
        for (RaftMember member = 0; member < group.size(); ++member) {
          if ((argument >> member & 1) != 0) crash(member);
        }
        restart_all();
        break;
      default:
        group.conditions = {.loss_percent = (argument & 1) != 0 ? 20U : 0U,
                            .duplicate_percent = (argument & 2) != 0 ? 40U : 0U,
                            .late_percent = (argument & 4) != 0 ? 20U : 0U,
                            .jitter = Duration::ms((argument & 8) != 0 ? 300 : 2),
                            .disk_jitter = Duration::ms((argument & 16) != 0 ? 400 : 2)};
    }
  }

  void crash(RaftMember member) {
    if (crashes_ == Crashes::with_power_losses) {
      group.lose_power(member);
    } else {
      group.kill(member);
    }
  }
  void restart_all() {
    for (RaftMember member = 0; member < group.size(); ++member) group.restart(member);
  }
  void await_election() {
    const int before = elections_;
    group.run_until([&] { return elections_ > before; }, Duration::s(12));
  }
  void append_everywhere(int count) {
    for (RaftMember member = 0; member < group.size(); ++member) {
      for (int i = 0; i < count && group.leads(member); ++i) {
        if (!group.append(member, std::to_string(++bodies_))) break;
      }
    }
  }
  bool all_commit(RaftIndex index) {
    for (RaftMember member = 0; member < group.size(); ++member) {
      if (group.core(member).committed() < index) return false;
      if (as_text(group.log(member).at(index).body.span()) != "last") return false;
    }
    return true;
  }

  Crashes crashes_;
  int elections_ = 0;
  int bodies_ = 0;
};

Trial generated_trial() {
  const auto seed = *rc::gen::resize(100, rc::gen::arbitrary<std::uint64_t>());
  const auto step = rc::gen::resize(100, rc::gen::arbitrary<Step>());
  return {seed, *rc::gen::container<std::vector<Step>>(step)};
}

RC_GTEST_PROP(RaftLaws, AHardenedGroupIsSafeAndRecoversAfterHealing, ()) {
  Run run(generated_trial(), hardened_raft(), Crashes::with_power_losses);
  RC_ASSERT(run.recovers());
  RC_ASSERT(run.group.violated.empty());
  for (RaftMember member = 0; member < run.group.size(); ++member) {
    RC_ASSERT(run.group.core(member).refused() == 0);
  }
}

RC_GTEST_PROP(RaftLaws, AFaithfulGroupHasOneLeaderPerTermIfNoHostLosesPower, ()) {
  Run run(generated_trial(), Behaviour(), Crashes::kills_only);
  RC_ASSERT(!run.group.violated.contains(RaftProperty::election_safety));
}

// Power losses let a faithful group break every property, but no internal assertion.
RC_GTEST_PROP(RaftLaws, AFaithfulMemberNeverCommitsBeyondItsLog, ()) {
  Run run(generated_trial(), Behaviour(), Crashes::with_power_losses);
  for (RaftMember member = 0; member < run.group.size(); ++member) {
    if (!run.group.runs(member)) continue;
    RC_ASSERT(run.group.core(member).committed() <= run.group.log(member).last_index());
  }
}

// Returns true if one of a fixed series of trials violates the property.
bool is_violated(RaftProperty property, const Behaviour& behaviour, RaftBug bug) {
  for (std::uint64_t seed = 1; seed <= 1000; ++seed) {
    RandomStream random(seed, "steps");
    Trial trial{.seed = seed};
    while (trial.steps.size() < 150) {
      const std::uint64_t bits = random.next();
      trial.steps.emplace_back(static_cast<std::uint8_t>(bits),
                               static_cast<std::uint8_t>(bits >> 8));
    }
    const Run run(trial, behaviour, Crashes::with_power_losses, bug);
    if (run.group.violated.contains(property)) return true;
  }
  return false;
}

TEST(RaftSeededBugs, VotingTwiceBreaksElectionSafety) {
  EXPECT_TRUE(is_violated(RaftProperty::election_safety, hardened_raft(), RaftBug::votes_twice));
}

TEST(RaftSeededBugs, ComparingOnlyIndexesBreaksLogMatching) {
  EXPECT_TRUE(
      is_violated(RaftProperty::log_matching, hardened_raft(), RaftBug::compares_index_only));
}

TEST(RaftSeededBugs, VotingForAStaleLogBreaksLeaderCompleteness) {
  EXPECT_TRUE(is_violated(RaftProperty::leader_completeness, hardened_raft(),
                          RaftBug::votes_for_stale_log));
}

TEST(RaftSeededBugs, SendingBeforeTheStorageIsDoneBreaksCommitAgreement) {
  EXPECT_TRUE(
      is_violated(RaftProperty::commit_agreement, hardened_raft(), RaftBug::sends_before_stored));
}

TEST(RaftSeededBugs, PowerLossesBreakLeaderCompletenessInAFaithfulGroup) {
  EXPECT_TRUE(is_violated(RaftProperty::leader_completeness, Behaviour(), RaftBug::none));
}

}  // namespace drydock::test::raft_laws
