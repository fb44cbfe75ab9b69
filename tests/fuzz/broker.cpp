// A broker that runs, and a stranger who asks it anything. Each line of an input is one request:
// its code, its fields, and behind a tab its body. Whatever they were, the broker still stores a
// message afterwards, and again when it has been killed and has recovered what they left.
#include "engine/wire/message_batch.hpp"
#include "tests/fuzz/field_text.hpp"
#include "tests/fuzz/fuzzer.hpp"
#include "tests/support/raw_client.hpp"

namespace drydock::fuzz::broker_subject {

SharedBytes request_of(std::string_view line) {
  std::string_view fields = take_until(line, '\t');
  CommandHead head;
  head.code = parse_decimal<std::int16_t>(take_until(fields, ' ')).value_or(0);
  return encode_command(head, FieldText{fields}, {}, as_byte_span(line));
}

void ensure_it_serves(test::BrokerWorld& world) {
  test::RawClient client(world);
  for (const char* const line :
       {"17 topic=witness readQueueNums=1 writeQueueNums=1 perm=6 order=false",
        "310 a=W b=witness c=TBW102 d=1 e=0 f=0 g=1 h=0\tbody"}) {
    client.send(request_of(line));
    const std::vector<RemotingCommand> answers = client.responses_within(Duration::ms(50));
    ENSURE(answers.size() == 1);
    ENSURE(answers[0].is(ResponseCode::success));
  }
}

std::vector<std::string> seeds() {
  const std::string fields = " a=P b=T c=TBW102 d=4 e=0 f=0 g=1700000000000 h=0 j=0 l=3";
  const std::string send = "310" + fields + " i=KEYS\1k\2TAGS\1t\2\tbody\n";
  const std::string queue = " consumerGroup=G topic=T queueId=0";
  const std::string locks =
      R"({"clientId":"c","consumerGroup":"G","mqSet":[{"brokerName":"b","queueId":0,"topic":"T"}]})";
  std::string batch;
  append_to_batch(batch, {.body = as_byte_span("hi")});
  return {
      send + "11" + queue +
          " queueOffset=0 maxMsgNums=32 sysFlag=7 commitOffset=1 suspendTimeoutMillis=20 "
          "subscription=t subVersion=0",
      send + "361" + queue +
          " queueOffset=1 maxMsgNums=1 sysFlag=6 commitOffset=0 suspendTimeoutMillis=20 "
          "subscription=* subVersion=0",
      send + "15" + queue + " commitOffset=1\n14" + queue + "\n208" + queue + "\n43",
      send + "29" + queue + " timestamp=1\n30" + queue + "\n31" + queue + "\n32" + queue,
      send + "12 topic=T key=k maxNum=8 beginTimestamp=0 endTimestamp=1800000000000\n33 offset=0",
      send + "36 offset=0 group=G delayLevel=1 maxReconsumeTimes=2\n45\n201",
      send +
          "17 topic=T readQueueNums=2 writeQueueNums=2 perm=6 order=false\n202 topic=T\n351 "
          "topic=T\n215 topic=T\n21\n28\n329",
      "310" + fields +
          " i=TRAN_MSG\1true\2PGROUP\1P\2\thalf\n37 producerGroup=P tranStateTableOffset=0 "
          "commitLogOffset=0 commitOrRollback=8 msgId=i",
      "310" + fields + " i=DELAY\0011\2\tlater\n320" + fields + " m=true\t" + batch,
      // An age that no number holds.
      "310" + fields +
          " g=-9223372036854775808 i=TRAN_MSG\1true\2PGROUP\1P\2\thalf\n37 producerGroup=P "
          "tranStateTableOffset=0 commitLogOffset=0 commitOrRollback=12 msgId=i",
      "41\t" + locks + "\n42\t" + locks + "\n38 consumerGroup=G\n35 clientID=c consumerGroup=G"};
}

int try_input(const std::uint8_t* data, std::size_t size) {
  BrokerConfiguration configuration = test::small_broker();
  configuration.store.mapped_file_size_commit_log = 16 * 1024;
  test::BrokerWorld world(configuration);
  sim::SimProcess& broker = world.start_broker();
  test::RawClient stranger(world);
  for (std::string_view rest = text_of(data, size); !rest.empty();) {
    stranger.send(request_of(take_until(rest, '\n')));
    (void)stranger.responses_within(Duration::ms(20));
  }
  ensure_it_serves(world);
  broker.kill();
  world.run_for(Duration::s(1));
  world.start_broker();
  ensure_it_serves(world);
  return 0;
}

const Subject kSubject("broker", seeds, try_input);

}  // namespace drydock::fuzz::broker_subject
