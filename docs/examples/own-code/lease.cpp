// Two nodes issue unique numbers from a counter on a shared disk. A lease says whose turn it is.
// That is not enough: a node can stall after it has checked its lease. An NVMe reservation makes
// the disk itself refuse the old holder.
// Usage: lease [buggy|fixed] [RUNS]. The timeline of a failure goes to lease.html.
#include <drydock/sim.hpp>
#include <fstream>
#include <iostream>
#include <set>

using namespace drydock;

constexpr std::uint16_t kLeasePort = 7000;
constexpr Duration kLease = Duration::ms(500);
constexpr std::size_t kBlock = 4096;
constexpr std::int64_t kCounterOffset = 1 << 30;

// Answers with the number of the lease's term, or with nothing if another node holds it.
Task<void> grant_leases(Process& p) {
  std::string holder;
  int term = 0;
  MonotonicTime expires = p.now() + kLease;  // A lease from before a restart may still be valid.
  const auto grant = [&](std::string node) -> Task<std::string> {
    if (p.now() >= expires) {
      holder = node;
      ++term;
    }
    if (node != holder) co_return "";
    expires = p.now() + kLease;
    co_return std::to_string(p.incarnation()) + "." + std::to_string(term);
  };
  co_await p.serve(kLeasePort, grant);
}

// Makes this host the only one that can write.
Task<Result<void>> fence(Process& p, ReservationKey key) {
  const auto disk = must(p.disks().open_reservations("/dev/shared"));
  const auto type = ReservationType::write_exclusive;
  const Result<void> registered = co_await register_durably(*disk, p.worker, key);
  if (!registered) co_return registered;
  const Result<ReservationReport> report = co_await disk->report(p.worker);
  if (!report) co_return report.error();
  for (const Registrant& other : report->registrants) {
    if (!other.holds || other.key == key) continue;
    const Result<void> preempted = co_await disk->preempt_and_abort(p.worker, key, other.key, type);
    if (!preempted) co_return preempted;
  }
  co_return co_await disk->acquire(p.worker, key, type);
}

Task<Result<std::uint64_t>> increment(Process& p, BlockDevice& disk) {
  const Result<SharedBytes> old = co_await disk.read(p.worker, kCounterOffset, kBlock);
  if (!old) co_return old.error();
  const std::uint64_t number = std::strtoull(to_text(*old).c_str(), nullptr, 10) + 1;
  std::string block = std::to_string(number);
  block.resize(kBlock);
  co_await p.crash_point("counter read");
  const auto durably = WriteDurability::force_unit_access;
  const Result<void> done = co_await disk.write(p.worker, kCounterOffset, to_bytes(block), durably);
  if (!done) co_return done.error();
  co_return number;
}

struct Issued {
  std::set<std::uint64_t> numbers;
  std::size_t count = 0;
};

Task<void> issue_numbers(Process& p, bool fixed, Issued& issued) {
  const auto disk = must(p.disks().open_device("/dev/shared"));
  const ReservationKey key{p.context.network.address()};
  std::string fenced_term;
  for (;;) {
    co_await p.sleep(Duration::ms(100));
    const MonotonicTime asked = p.now();
    const Result<std::string> term = co_await p.call("arbiter", kLeasePort, p.name(), kLease);
    const bool holds = term && !term->empty() && p.now() < asked + kLease / 2;
    p.show_state(holds ? "holder" : "standby");
    if (!holds) continue;
    if (fixed && fenced_term != *term) {
      const Result<void> fenced = co_await fence(p, key);
      if (!fenced) continue;
    }
    const Result<std::uint64_t> number = co_await increment(p, *disk);
    fenced_term = number ? *term : "";
    if (!number) continue;
    p.log("issues " + std::to_string(*number));
    issued.numbers.insert(*number);
    ++issued.count;
  }
}

// A fence that blocks everybody would be safe too. This fails if no further number comes.
Task<void> await_progress(Process& p, const Issued& issued) {
  const std::size_t before = issued.count;
  while (issued.count == before) co_await p.sleep(Duration::ms(100));
}

int main(int argc, char** argv) {
  const bool fixed = argc > 1 && std::string(argv[1]) == "fixed";
  const auto test = [fixed](Sim& sim) {
    Issued issued;
    for (const char* node : {"a", "b"}) {
      sim.host(node);
      sim.program(node, node, [&](Process& p) { return issue_numbers(p, fixed, issued); });
    }
    sim.shared_disk("shared", {"a", "b"});
    sim.host("arbiter", R"({"disk": null})");
    sim.program("arbiter", "leases", grant_leases);
    sim.invariant("no number is issued twice",
                  [&] { return issued.numbers.size() == issued.count; });
    sim.verifier("arbiter", [&](Process& p) { return await_progress(p, issued); });
    sim.run();
  };
  const SearchReport report = explore(test, {.runs = argc > 2 ? std::stoi(argv[2]) : 200});
  std::cout << report;
  if (report.failure) std::ofstream("lease.html") << report.failure->html();
  return report.passed() ? 0 : 1;
}
