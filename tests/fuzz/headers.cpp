// Headers of requests and responses: each input as their bytes, and as the text of their fields.
#include "engine/wire/consumer_offset.hpp"
#include "engine/wire/pull_message.hpp"
#include "engine/wire/register_broker.hpp"
#include "engine/wire/remoting_frame.hpp"
#include "engine/wire/send_message.hpp"
#include "engine/wire/topic_admin.hpp"
#include "engine/wire/topic_route.hpp"
#include "tests/fuzz/field_text.hpp"
#include "tests/fuzz/fuzzer.hpp"

namespace drydock::fuzz::headers_subject {

using Bytes = std::span<const std::byte>;

template <class Fields>
SharedBytes encoded(const Fields& fields) {
  FrameDecoder decoder;
  decoder.feed(ByteChain(encode_command(CommandHead(), fields, {}, {})));
  RemotingCommand command;
  ENSURE(decoder.next(command) == FrameDecoder::Step::command);
  return command.ext_fields;
}

// What was understood is understood in the same way when it is written again.
template <class Header>
void read_header(HeaderFault (*decode)(Bytes, Header&), Bytes bytes) {
  Header header;
  if (!decode(bytes, header).ok()) return;
  const SharedBytes once = encoded(header);
  Header again;
  ENSURE(decode(once.span(), again).ok());
  ENSURE(text_of(encoded(again).span()) == text_of(once.span()));
}

void read_fields(Bytes bytes) {
  read_header(decode_send_message_header, bytes);
  read_header(decode_pull_message_header, bytes);
  read_header(decode_consumer_offset_header, bytes);
  read_header(decode_queue_header, bytes);
  read_header(decode_update_topic_header, bytes);
  read_header(decode_topic_stats_header, bytes);
  read_header(decode_delete_route_header, bytes);
  read_header(decode_consume_stats_header, bytes);
  read_header(decode_broker_identity, bytes);
  read_header(decode_register_broker_header, bytes);
  read_header(decode_get_route_info_header, bytes);
  (void)decode_heartbeat_timeout(bytes);
  (void)decode_send_message_response(bytes);
  (void)decode_pull_message_response(bytes);
  (void)decode_offset_response(bytes);
  (void)decode_register_broker_response(bytes);
  (void)decode_master_ha_address(bytes);
}

std::vector<std::string> seeds() {
  const std::string pull =
      "consumerGroup=G topic=T queueId=0 queueOffset=0 maxMsgNums=32 sysFlag=7 commitOffset=1 "
      "suspendTimeoutMillis=20 subscription=a||b subVersion=0 expressionType=TAG";
  const std::string registration =
      "brokerName=b brokerAddr=10.0.0.2:10911 clusterName=c brokerId=0 haServerAddr=10.0.0.2:10912 "
      "compressed=false bodyCrc32=0 heartbeatTimeoutMillis=5 heartbeatTimeoutMills=5 "
      "enableActingMaster=false";
  return {pull,
          pull + " topic=",
          registration,
          text_of(encoded(FieldText{pull}).span()),
          "a=P b=T c=TBW102 d=4 e=0 f=0 g=1 h=0 i=K\1v\2 j=0 k=false l=3 m=false",
          "a=P b=T c=TBW102 d=4 e=0 f=0 g=1 h=0 c=",
          "topic=T readQueueNums=4 writeQueueNums=4 perm=6 order=false topicSysFlag=0 attributes=",
          "msgId=0A00000200002A9F0000000000001000 queueId=0 queueOffset=7 offset=7",
          "suggestWhichBrokerId=0 nextBeginOffset=1 minOffset=0 maxOffset=1",
          "haServerAddr=10.0.0.2:10912 masterAddr=10.0.0.2:10911"};
}

int try_input(const std::uint8_t* data, std::size_t size) {
  read_fields(bytes_of(data, size));
  read_fields(encoded(FieldText{text_of(data, size)}).span());
  return 0;
}

const Subject kSubject("headers", seeds, try_input);

}  // namespace drydock::fuzz::headers_subject
