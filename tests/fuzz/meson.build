# Decoders of foreign bytes, and what looks into damaged stores. Each program is made twice over:
#
#   with clang   by libFuzzer and the sanitizers of that build; the decoders are compiled anew here, with
#                the counters that guide the fuzzer. The gate runs a fixed number of inputs from a fixed
#                seed; tools/fuzz goes on for longer.
#   with g++     with a main function that tries a fixed set of mutations of the program's own seeds.
#
# name: [decoders compiled anew, libraries, inputs with clang, inputs with g++]
fuzzers = {
  'agent': [
    ['engine/fencing/agent.cpp', 'engine/fencing/agent_protocol.cpp', 'engine/fencing/lease_block.cpp'],
    [fencing_dep, sim_disk_dep, sim_net_dep], '2000', '20000'],
  'broker': [[], [broker_dep, client_dep, sim_net_dep], '500', '5000'],
  'clients': [
    ['engine/broker/delay_offsets.cpp', 'engine/broker/subscription_groups.cpp',
     'engine/broker/transactions.cpp', 'engine/store/delay_levels.cpp',
     'engine/wire/consumer_group.cpp', 'engine/wire/end_transaction.cpp',
     'engine/wire/heartbeat.cpp', 'engine/wire/message_properties.cpp',
     'engine/wire/send_back.cpp'],
    [broker_dep, json_dep], '4000', '20000'],
  'conf': [
    ['engine/broker/configuration.cpp', 'engine/broker/configuration_keys.cpp',
     'engine/types/nearest_name.cpp', 'engine/broker/properties_file.cpp',
     'engine/broker/property_value.cpp', 'engine/broker/utf8.cpp'],
    [broker_dep], '300', '5000'],
  'files': [
    ['engine/broker/consumer_offsets.cpp', 'engine/broker/delay_offsets.cpp',
     'engine/broker/deleted_topics.cpp', 'engine/broker/subscription_groups.cpp',
     'engine/broker/topics.cpp',
     'engine/wire/data_version.cpp', 'engine/wire/json_text.cpp',
     'engine/wire/message_properties.cpp', 'engine/wire/register_broker_body.cpp'],
    [broker_dep, json_dep], '4000', '20000'],
  'frame': [['engine/wire/remoting_frame.cpp', 'engine/wire/json_header.cpp'], [wire_dep], '4000', '20000'],
  'headers': [
    ['engine/wire/consumer_offset.cpp', 'engine/wire/pull_message.cpp', 'engine/wire/register_broker.cpp',
     'engine/wire/send_message.cpp', 'engine/wire/topic_admin.cpp'],
    [wire_dep, json_dep], '4000', '20000'],
  'index': [['engine/store/index_file.cpp', 'scenarios/audit/index_check.cpp'],
    [store_dep, scenarios_audit_dep], '4000', '20000'],
  'links': [['engine/replication/ha_frames.cpp'], [replication_dep], '4000', '20000'],
  'profile': [
    ['sim/profiles/fio_file.cpp', 'sim/profiles/json_place.cpp',
     'sim/profiles/profile_reader.cpp', 'sim/profiles/quantity.cpp'],
    [sim_disk_dep, json_dep], '4000', '5000'],
  'record': [
    ['engine/wire/message_record.cpp', 'engine/wire/property_crc.cpp', 'engine/wire/pull_message.cpp',
     'scenarios/audit/record_decoder.cpp'],
    [client_dep, scenarios_audit_dep], '4000', '20000'],
  'repro': [['reports/render/repro.cpp'], [reports_render_dep, json_dep], '4000', '20000'],
  'requests': [
    ['engine/wire/send_message.cpp', 'engine/wire/query_message.cpp', 'engine/wire/message_batch.cpp',
     'engine/store/batch_encoder.cpp', 'engine/wire/property_crc.cpp'],
    [store_dep], '4000', '20000'],
  'routes': [
    ['engine/wire/json_text.cpp', 'engine/wire/register_broker_body.cpp', 'engine/wire/topic_route.cpp'],
    [wire_dep, json_dep], '4000', '20000'],
  'scenario': [
    ['scenarios/loader/cluster_sections.cpp', 'scenarios/loader/expectations_section.cpp',
     'scenarios/loader/faults_section.cpp', 'scenarios/loader/json_at.cpp',
     'scenarios/loader/loader.cpp', 'scenarios/loader/matrix_section.cpp',
     'scenarios/loader/phases_section.cpp',
     'scenarios/drill/json_position.cpp', 'scenarios/drill/units.cpp'],
    [scenarios_loader_dep, json_dep], '4000', '5000'],
  'store': [[], [store_commands_dep, sim_fs_dep], '150', '300'],
  'texts': [
    ['engine/broker/metrics_text.cpp', 'engine/wire/endpoint_text.cpp', 'engine/wire/message_id.cpp',
     'engine/wire/tag_expression.cpp'],
    [broker_dep], '4000', '20000'],
}

foreach name, parts : fuzzers
  sources = [name + '.cpp']
  if compiler.get_id() == 'clang'
    foreach source : parts[0]
      sources += meson.project_source_root() / source
    endforeach
    program = executable('fuzz-' + name, sources, 'libfuzzer_seeds.cpp',
      cpp_args: '-fsanitize=fuzzer-no-link', link_args: '-fsanitize=fuzzer',
      dependencies: parts[1])
    arguments = ['-runs=' + parts[2], '-seed=7', '-max_len=2048', '-timeout=240', '-verbosity=0']
  else
    program = executable('fuzz-' + name, sources, 'mutations.cpp', 'mutations_main.cpp',
      dependencies: parts[1])
    arguments = [parts[3]]
  endif
  test('fuzz-' + name, program, args: arguments, suite: 'fuzz', timeout: 300)
endforeach
