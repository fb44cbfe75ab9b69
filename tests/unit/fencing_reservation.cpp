// The reservation commands of two node agents on one disk.
#include <gtest/gtest.h>

#include "engine/fencing/agent_reservation.hpp"
#include "sim/disk/sim_reservations.hpp"
#include "tests/support/no_services.hpp"

namespace drydock::test::fencing_reservation_test {
namespace {

constexpr FenceKey kHolder{1, 0, 1};
constexpr FenceKey kMarked{1, 0, 1, 0, true};
constexpr FenceKey kPeer{1, 1, 2};

class TwoAgents {
 public:
  using Step = std::function<Task<Result<void>>(AgentReservation&)>;

  // Node 0 holds.
  TwoAgents(sim::ReservationOptions target, bool keeps_first_key, std::uint64_t seed)
      : kernel_({.seed = seed}),
        disk_(kernel_, DiskId(1),
              {.name = "d1", .capacity_bytes = 1 << 20, .reservations = target}),
        keeps_first_key_(keeps_first_key) {
    begin(0, Duration(), [](AgentReservation& it) { return it.claim(kHolder, std::nullopt); });
    run();
  }

  void begin(std::uint8_t node, Duration delay, Step step) {
    sim::SimProcess& process = hosts_[node].spawn("agent");
    process.attach(std::make_unique<NoNetwork>(), std::make_unique<NoFiles>());
    steps_[node] = std::move(step);
    process.start([this, node, delay](Context& context) { return act(context, node, delay); });
  }
  void run() { kernel_.run_until(kernel_.now() + Duration::s(1).count_ns()); }
  void estrange(std::uint8_t node) { disk_.estrange(sim::host_identifier_of(hosts_[node])); }
  FenceView view(std::uint8_t node) const {
    return view_of(disk_.reservations()->report(), {1, node},
                   sim::host_identifier_of(hosts_[node]));
  }

  std::array<bool, 2> succeeded = {};

 private:
  Task<void> act(Context& context, std::uint8_t node, Duration delay) {
    AgentReservation agent(std::make_unique<sim::SimReservations>(disk_, hosts_[node]),
                           context.workers.add("d1"), {1, node}, keeps_first_key_, {});
    [[maybe_unused]] Result<void> slept = co_await sleep_for(context.clock, delay);
    Result<void> done = co_await steps_[node](agent);
    succeeded[node] = done.has_value();
  }

  sim::Kernel kernel_;
  sim::SimDisk disk_;
  bool keeps_first_key_;
  std::array<Step, 2> steps_;
  sim::Host hosts_[2] = {{kernel_, HostId(1), {.name = "a", .address = 1}},
                         {kernel_, HostId(2), {.name = "b", .address = 2}}};
};

// The holder begins a recovery at any moment of its peer's claim.
int interrupted_recoveries(sim::ReservationOptions target, bool keeps_first_key) {
  int begun = 0;
  int interrupted = 0;
  constexpr int kRaces = 300;
  for (int race = 0; race < kRaces; ++race) {
    TwoAgents agents(target, keeps_first_key, static_cast<std::uint64_t>(race));
    agents.begin(0, Duration::us(4 * race), [](AgentReservation& it) { return it.mark(kMarked); });
    agents.begin(1, Duration::us(400),
                 [](AgentReservation& it) { return it.claim(kPeer, kHolder); });
    agents.run();
    const bool peer_has_won = agents.succeeded[1] && agents.view(1) == FenceView{kPeer, kPeer};
    EXPECT_TRUE(agents.succeeded[0] || peer_has_won) << race;
    begun += agents.succeeded[0];
    interrupted += agents.succeeded[0] && !agents.view(0).holds();
  }
  EXPECT_GT(begun, 0);
  EXPECT_LT(begun, kRaces);
  return interrupted;
}

TEST(AgentRaces, TheBitRefusesAClaimThatIsUnderWay) {
  EXPECT_EQ(interrupted_recoveries(sim::spec_reservations(), false), 0);
  EXPECT_EQ(interrupted_recoveries(sim::nvmet_reservations(), false), 0);
}

TEST(AgentRaces, Spdk2601IsSafeWithAndWithoutTheWorkaround) {
  for (const bool workaround : {false, true}) {
    EXPECT_EQ(interrupted_recoveries(*sim::reservations_named("spdk-26.01"), workaround), 0);
  }
}

TEST(AgentRaces, OnSpdkTheHolderHasToRemoveItsPeer) {
  EXPECT_GT(interrupted_recoveries(sim::spdk_reservations(), false), 0);
  EXPECT_EQ(interrupted_recoveries(sim::spdk_reservations(), true), 0);
}

TEST(NewIdentifier, TheFormerRegistrationIsRemovedOrPreempted) {
  static constexpr FenceKey kNewPeer{1, 1, 3};
  static constexpr FenceKey kNewHolder{1, 0, 4};
  for (const char* const target : {"spec", "nvmet", "spdk"}) {
    TwoAgents agents(*sim::reservations_named(target), false, 1);
    agents.begin(1, Duration(), [](AgentReservation& it) { return it.enrol(kPeer); });
    agents.run();
    agents.estrange(0);
    agents.estrange(1);
    EXPECT_EQ(agents.view(0), (FenceView{.holder = kHolder, .peer = kPeer, .former = kHolder}));
    agents.begin(0, Duration(), [](AgentReservation& it) { return it.claim(kNewHolder, kHolder); });
    agents.begin(1, Duration(), [](AgentReservation& it) { return it.enrol(kNewPeer); });
    agents.run();
    EXPECT_EQ(agents.view(0), (FenceView{kNewHolder, kNewHolder, kNewPeer})) << target;
    EXPECT_EQ(agents.view(1), (FenceView{kNewHolder, kNewPeer, kNewHolder})) << target;
  }
}

}  // namespace
}  // namespace drydock::test::fencing_reservation_test
