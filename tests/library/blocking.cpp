// Blocking code on fibers.
#include "tests/library/support.hpp"

namespace drydock::library_test {

TEST(OwnBlocking, AKillReleasesEverythingAndWritesNothing) {
  const auto owned = std::make_shared<int>();
  const SimTest test = alone_blocking([&owned](Process& p) {
    const std::vector<std::shared_ptr<int>> on_the_stack = {owned};
    const auto lock = must(block_on(p.context.files.lock(p.worker, "/lock")));
    const auto listener = must(p.context.network.listen(1));
    const auto file = must(block_on(p.open("/f")));
    p.log("!" + std::to_string(must(file->size())));
    const std::shared_ptr<void> flush_at_exit(nullptr, [&](void*) {
      EXPECT_FALSE(try_block_on(file->write_at(p.worker, 0, to_bytes("x"))));
      p.log("!after its death");
    });
    require(try_block_on(sleep_until(kNever)).has_value(), "an error after a kill is no finding");
  });
  EXPECT_EQ(marks_of(replay(test, one_fault("process.kill"))), "0!0 2000!0 ");
  EXPECT_EQ(owned.use_count(), 1);
}

Task<void> rethrow_after(Process& p, int ms) {
  return run_blocking([&p, ms] {
    try {
      try {
        throw std::runtime_error(std::to_string(ms));
      } catch (...) {
        block_on(p.sleep(Duration::ms(ms)));
        throw;
      }
    } catch (const std::exception& error) {
      p.log(std::string("!") + error.what());
    }
  });
}

TEST(OwnBlocking, EachFiberHandlesItsOwnException) {
  const SimTest test = alone_blocking([](Process& p) {
    block_on(p.together(rethrow_after(p, 2), rethrow_after(p, 1), rethrow_after(p, 3),
                        rethrow_after(p, 1'000'000)));
  });
  for (std::uint64_t seed = 0; seed < 5; ++seed)
    EXPECT_EQ(marks_of(replay(test, {seed})), "1!1 2!2 3!3 ");
}

}  // namespace drydock::library_test
