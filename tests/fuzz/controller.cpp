// What a controller reads: requests, responses, log entries and its configuration. The first byte
// says which. An accepted request or entry is also decided or applied, on a group with a master.
#include "engine/config/controller_conf.hpp"
#include "engine/controller/decisions.hpp"
#include "engine/types/present.hpp"
#include "tests/controller/requests.hpp"
#include "tests/fuzz/fuzzer.hpp"

namespace drydock::fuzz::controller_subject {

constexpr RequestCode kCodes[] = {RequestCode::broker_heartbeat,
                                  RequestCode::controller_alter_sync_state_set,
                                  RequestCode::controller_elect_master,
                                  RequestCode::controller_register_broker,
                                  RequestCode::controller_get_replica_info,
                                  RequestCode::controller_get_metadata_info,
                                  RequestCode::controller_get_sync_state_data,
                                  RequestCode::notify_broker_role_changed,
                                  RequestCode::clean_broker_data,
                                  RequestCode::controller_get_next_broker_id,
                                  RequestCode::controller_apply_broker_id};

struct SmallController {
  SmallController() {
    for (const std::int64_t id : {1, 2}) {
      serve(test::request_of(RequestCode::controller_apply_broker_id, id));
      serve(test::request_of(RequestCode::broker_heartbeat, id));
    }
    serve(test::request_of(RequestCode::controller_elect_master, 1));
  }

  // Returns the frame of the response.
  SharedBytes serve(const ControllerRequest& request) {
    ControllerDecision decision;
    if (request.code == RequestCode::broker_heartbeat) {
      liveness.heartbeat(request, 1, MonotonicTime());
    } else if (request.code != RequestCode::controller_get_metadata_info) {
      decision = decide({table, liveness, rules, MonotonicTime()}, request);
    }
    if (decision.event) {
      table.apply(
          present(decode_controller_event(encode_controller_event(*decision.event).span())));
    }
    return encode_controller_response({}, request, decision.response);
  }

  ReplicaTable table;
  LivenessTable liveness;
  ControllerRules rules;
};

void read_command(std::span<const std::byte> bytes) {
  RemotingCommand command;
  if (decode_command(SharedBytes::copy_of(bytes), command) != FrameFault::none) return;
  if (command.is_response()) {
    for (const RequestCode code : kCodes) decode_controller_response(code, command);
    return;
  }
  ControllerRequest request;
  if (!decode_controller_request(command, request).ok()) return;
  SmallController controller;
  const RemotingCommand response = test::command_in(controller.serve(request));
  ENSURE(decode_controller_response(request.code, response).has_value());
  // No request leaves a live master outside its SyncStateSet.
  const ReplicaGroup* const group = controller.table.find("a");
  if (group != nullptr) {
    ENSURE(group->replicas.sync_state_set.contains(present(group->replicas.master_id)));
  }
}

void read_conf(std::string_view text) {
  const ControllerConf conf = parse_controller_conf(text);
  const ControllerConfiguration& configuration = conf.configuration;
  ENSURE(conf.peer_hosts.size() == configuration.peers.size());
  if (std::ranges::any_of(conf.notes, &ConfigurationNote::stops_real_broker)) return;
  ENSURE(std::ranges::count(configuration.peers, configuration.self_id, &ControllerPeer::id) == 1);
}

std::vector<std::string> seeds() {
  const ControllerEvent event{ControllerEvent::Type::alter_sync_state_set, "a", "", 0, "", "", {1}};
  std::vector<std::string> all = {
      "1" + text_of(encode_controller_event(event).span()),
      "2enableControllerInNamesrv=true\nlistenPort=9876\ncontrollerDLegerSelfId=n0\n"
      "controllerDLegerPeers=n0-127.0.0.1:9878;n1-b-1:9868\nscanInactiveMasterInterval=5000\n"};
  for (const RequestCode code : kCodes) {
    ControllerRequest request = test::request_of(code, 2);
    request.replicas = {1, "10.0.0.6:10911", 1, {1, 2}, 1};
    request.designated = true;
    request.ids_to_clean = "3;4";
    request.broker_names = {"a"};
    // A seed has no length word.
    all.push_back("0" + text_of(encode_controller_request(request).span().subspan(4)));
    all.push_back("0" + text_of(SmallController().serve(request).span().subspan(4)));
  }
  return all;
}

int try_input(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::span<const std::byte> bytes = bytes_of(data + 1, size - 1);
  if (data[0] % 3 == 0) {  // '0' is a multiple of 3.
    read_command(bytes);
  } else if (data[0] % 3 == 2) {
    read_conf(as_text(bytes));
  } else if (const std::optional<ControllerEvent> event = decode_controller_event(bytes)) {
    SmallController().table.apply(*event);
  }
  return 0;
}

const Subject kSubject("controller", seeds, try_input);

}  // namespace drydock::fuzz::controller_subject
