// Short texts of strangers: message ids, tag expressions, addresses, names of files, and requests
// to the port of the metrics.
#include <algorithm>

#include "engine/broker/admin/metrics_text.hpp"
#include "engine/store/mapped_file_queue.hpp"
#include "engine/wire/endpoint_text.hpp"
#include "engine/wire/message_id.hpp"
#include "engine/wire/tag_expression.hpp"
#include "tests/fuzz/fuzzer.hpp"

namespace drydock::fuzz::texts_subject {

std::vector<std::string> seeds() {
  return {"0A00000200002A9F0000000000001000",
          "TagA || TagB||c",
          "*",
          "10.0.0.2",
          "10.0.0.2:9876",
          "10.0.0.2:9876; 10.0.0.3:1;",
          "00000000001073741824",
          "GET /metrics?a=b HTTP/1.1\r\nHost: h\r\n\r\n",
          "HEAD / HTTP/1.0\r\n\r\n"};
}

int try_input(const std::uint8_t* data, std::size_t size) {
  const std::string_view text = text_of(data, size);
  if (const auto id = decode_offset_message_id(text)) {
    const auto again = decode_offset_message_id(view_of(encode_offset_message_id(*id)));
    ENSURE(again.has_value());
    ENSURE(again->offset == id->offset);
  }
  if (const auto codes = parse_tag_expression(text)) {
    ENSURE(std::ranges::is_sorted(*codes));
    (void)TagSet(text).contains("TagA");
  }
  (void)parse_address(text);
  (void)parse_endpoints(text);
  if (const auto one = parse_endpoint(text)) ENSURE(parse_endpoint(to_text(*one)) == one);
  if (const auto start = parse_queue_file_name(text)) {
    ENSURE(parse_queue_file_name(queue_file_name(*start)) == start);
  }
  // An answer does not depend on where the network has cut the request.
  const HttpRequest whole = read_http_request(text);
  const HttpRequest front = read_http_request(text.substr(0, size / 2));
  if (front != HttpRequest::incomplete) ENSURE(front == whole);
  return 0;
}

const Subject kSubject("texts", seeds, try_input);

}  // namespace drydock::fuzz::texts_subject
