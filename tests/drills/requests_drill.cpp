// Incidents that take requests which the clients of a scenario do not send: a broker in virtual
// time, and a client that speaks bytes.
#include "tests/drills/catch.hpp"

#include "engine/broker/deferred/transactions.hpp"
#include "engine/wire/topic_admin.hpp"
#include "tests/support/message_world.hpp"

namespace drydock::test::requests_drill_test {
namespace {

template <class Fields>
SharedBytes request(RequestCode code, const Fields& fields, std::string_view body = {}) {
  return encode_command(request_head(code, 1), fields, {}, as_byte_span(body));
}

SharedBytes send(std::string_view topic, int number, std::string_view properties = {}) {
  SendMessageHeader header;
  header.producer_group = "P";
  header.topic = topic;
  header.properties = properties;
  header.born_timestamp_ms = 1'700'000'000'000;  // When the world began.
  return request(RequestCode::send_message_v2, header, std::to_string(number));
}

std::vector<int> numbers_in(MessageWorld& world, std::string_view topic) {
  std::vector<int> numbers;
  for (;;) {
    const auto pulled = world.messages(topic, 0, QueueOffset(std::ssize(numbers)));
    if (pulled.empty()) break;
    for (const Delivered& each : pulled) numbers.push_back(std::stoi(each.body));
  }
  REQUIRE(!world.client->ended());
  return numbers;
}

enum class Unmapped : std::uint8_t { by_its_last_user, with_its_name };

struct Deletions {
  int crashes = 0;
  int harmed = 0;  // Runs after which the topic that stays lacks a message, or its order.
};

// One topic stays; others get messages and are deleted, each at a moment that the seed draws.
void delete_topics_under_load(std::uint64_t seed, Unmapped unmapped, Deletions& found) {
  BrokerConfiguration configuration = small_broker();
  configuration.store.mapped_file_size_commit_log = 16 * 1024;
  configuration.store.mapped_file_size_consume_queue = 3 * 20;
  MessageWorld world(configuration);
  world.files.block_stores = true;  // Each one is a page fault.
  world.files.store_time = Duration::us(300);
  world.files.removal_unmaps = unmapped == Unmapped::with_its_name;
  world.files.on_unmapped_store = [&world] { world.process->kill(); };
  RandomStream random(seed, "deletions");
  std::vector<int> sent;
  for (int round = 0; round < 10 && world.process->alive(); ++round) {
    const std::string passing = "passing-" + std::to_string(random.below(3));
    for (int i = 0; i < 4; ++i) world.client->send(send(passing, i));
    world.client->send(send("kept", round));
    sent.push_back(round);
    world.run_for(Duration::us(static_cast<std::int64_t>(random.below(8'000))));
    world.client->send(request(RequestCode::delete_topic_in_broker, TopicStatsHeader{passing}));
    (void)world.client->responses_within(Duration::ms(100));
  }
  found.crashes += !world.process->alive();
  found.harmed += world.process->alive() && numbers_in(world, "kept") != sent;
}

// apache/rocketmq#8405, #10288.
SCENARIO("B025: topics are deleted while dispatch stores into their queues", "[incidents]") {
  constexpr int kSeeds = 200;
  const auto drill = [](Unmapped unmapped) {
    Deletions found;
    for (std::uint64_t seed = 1; seed <= kSeeds; ++seed)
      delete_topics_under_load(seed, unmapped, found);
    return found;
  };
  WHEN("a file stays mapped for as long as somebody stores into it") {
    const Deletions found = drill(Unmapped::by_its_last_user);
    CHECK(found.crashes == 0);
    CHECK(found.harmed == 0);
  }
  WHEN("deleting a file unmaps it, whoever is at work there") {
    CHECK(drill(Unmapped::with_its_name).crashes >= kSeeds / 4);
  }
}

// A producer of transactions, who commits those with even numbers and rolls the others back.
class Transactions {
 public:
  explicit Transactions(const BrokerConfiguration& configuration) : world(configuration) {
    REQUIRE(world.heartbeat("P") == 0);
  }
  // Six of them, each ended 10 ms after its half was sent.
  void run() {
    for (int number = 0; number < 6; ++number) {
      world.client->send(send("orders", number, "TRAN_MSG\1true\2PGROUP\1P\2"));
      const auto answers = world.client->responses_within(Duration::ms(10));
      REQUIRE(answers.size() == 1);
      const auto half = decode_send_message_response(answers[0].ext_fields.span());
      REQUIRE(half.has_value());
      end(number,
          {.queue_offset = half->queue_offset, .commit_log_offset = half->message_id.offset});
      answer_checks(Duration::ms(10), Duration());
    }
  }
  // Goes on for `length`, and answers the broker's questions `delay` after they come.
  void answer_checks(Duration length, Duration delay) {
    for (const Duration until = world.now() + length; world.now() < until;) {
      const auto commands = world.client->responses_within(Duration::ms(5));
      if (!commands.empty()) world.run_for(delay);
      for (const RemotingCommand& command : commands) take(command);
    }
  }

  MessageWorld world;
  int missed = 0;  // Ends whose half the broker did not find.

 private:
  void take(const RemotingCommand& command) {
    if (command.is_response()) {
      missed += as_text(command.remark.span()) == "the half message is not there";
      return;
    }
    for_each_record(command.body.span(), [this](auto, const RecordView& half) {
      end(std::stoi(std::string(as_text(half.body))),
          {.queue_offset = QueueOffset(half.queue_offset),
           .commit_log_offset = PhysicalOffset(half.physical_offset),
           .from_check = true});
    });
  }
  void end(int number, EndTransactionHeader header) {
    header.producer_group = "P";
    header.message_id = "id";
    header.end = number % 2 == 0 ? TransactionEnd::commit : TransactionEnd::rollback;
    world.client->send(request(RequestCode::end_transaction, header));
  }
};

// apache/rocketmq#2098, #697.
SCENARIO("B031: transactions end while their halves are in the transient pool", "[incidents]") {
  const std::vector<int> committed = {0, 2, 4};
  BrokerConfiguration configuration = small_broker();
  configuration.store.flush_disk_type = FlushDiskType::async_flush;
  configuration.store.transient_store_pool_enable = true;
  configuration.store.commit_interval_commit_log = Duration::ms(400);
  configuration.store.commit_commit_log_thorough_interval = Duration::ms(400);
  configuration.transaction_check_max = 3;
  configuration.transaction_check_interval = Duration::s(10);
  const Duration all_checks = Duration::s(60);

  WHEN("the pool is off, or is committed with every put") {
    configuration.store.transient_store_pool_enable = GENERATE(false, true);
    configuration.store.commit_commit_log_least_pages = 0;
    Transactions producer(configuration);
    producer.run();
    THEN("each committed one is visible at once, and never a second time") {
      CHECK(numbers_in(producer.world, "orders") == committed);
      producer.answer_checks(all_checks, Duration());
      CHECK(numbers_in(producer.world, "orders") == committed);
      CHECK(producer.missed == 0);
    }
  }
  WHEN("the pool waits for four pages, or for its interval") {
    Transactions producer(configuration);
    producer.run();
    producer.answer_checks(Duration::s(2), Duration());
    REQUIRE(producer.missed > 0);
    REQUIRE(numbers_in(producer.world, "orders") != committed);
    THEN(
        "a check writes the half again, a quick answer misses that too, and at last it is "
        "dropped") {
      producer.answer_checks(all_checks, Duration());
      CHECK(numbers_in(producer.world, "orders").size() < committed.size());
      CHECK(!producer.world.messages(kCheckMaxTopic).empty());
    }
    THEN("an answer that takes longer than the interval brings each one, one check late") {
      producer.answer_checks(all_checks, Duration::s(1));
      CHECK_THAT(numbers_in(producer.world, "orders"), Catch::Matchers::UnorderedEquals(committed));
    }
  }
}

}  // namespace
}  // namespace drydock::test::requests_drill_test
