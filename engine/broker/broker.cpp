#include "engine/broker/broker.hpp"

#include "engine/broker/acting_master.hpp"
#include "engine/broker/admin/metrics_endpoint.hpp"
#include "engine/broker/admin/offset_processor.hpp"
#include "engine/broker/admin/query_processor.hpp"
#include "engine/broker/admin/runtime_info.hpp"
#include "engine/broker/admin/topic_processor.hpp"
#include "engine/broker/clients/client_processor.hpp"
#include "engine/broker/common/fast_failure.hpp"
#include "engine/broker/common/scheduled_jobs.hpp"
#include "engine/broker/deferred/end_transaction_processor.hpp"
#include "engine/broker/deferred/schedule_service.hpp"
#include "engine/broker/deferred/transaction_check.hpp"
#include "engine/broker/pull/pull_processor.hpp"
#include "engine/broker/registration.hpp"
#include "engine/broker/role_switch.hpp"
#include "engine/broker/send/send_back_processor.hpp"
#include "engine/broker/send/send_processor.hpp"
#include "engine/broker/slave_metadata.hpp"
#include "engine/broker/slave_offsets.hpp"
#include "engine/broker/tables/deleted_topics.hpp"
#include "engine/broker/tables/periodic_saves.hpp"
#include "engine/broker/tiered/tiered_store.hpp"
#include "engine/runtime/join.hpp"
#include "engine/wire/frame_server.hpp"

namespace drydock {

namespace {

constexpr Duration kWaitInTransactionQueue = Duration::s(3);  // waitTimeMillsInTransactionQueue

// DLedger has its own flush and retention services, which ignore most keys of the CommitLog.
void use_dledger_settings(StoreConfiguration& store) {
  const bool syncs = store.behaviour.hardened(BehaviourSwitch::raft_acks_before_sync);
  store.flush_disk_type = syncs ? FlushDiskType::sync_flush : FlushDiskType::async_flush;
  store.flush_interval_commit_log = Duration::ms(10);  // flushFileInterval
  store.flush_commit_log_timed = true;
  store.flush_commit_log_least_pages = 0;
  store.read_uncommitted = false;
  store.warm_maped_file_enable = false;
  store.retention.file_reserved_time = store.retention.file_reserved_time + Duration::s(3600);
}

// A broker that can be elected is a slave until it has been given a role. A role change would have
// to empty the transient pool, which Drydock does not simulate.
BrokerConfiguration at_start(BrokerConfiguration configuration) {
  if (!configuration.ha.is_elected()) return configuration;
  // Until then, RocketMQ refuses sends as a slave only if its file has that role.
  if (configuration.ha.dledger.enabled || configuration.ha.role != BrokerRole::slave)
    configuration.broker_id = -1;
  configuration.ha.role = BrokerRole::slave;
  configuration.ha.master_address.reset();
  configuration.store.controlled = true;
  configuration.store.transient_store_pool_enable = false;
  configuration.loses_first_registration = false;
  return configuration;
}

class Broker : private FrameServer::Handler,
               private HeldPulls::Waker,
               private ArrivalListener,
               private RoleSwitch::Services {
 public:
  Broker(Context& context, BrokerConfiguration configuration, BrokerWatch watch)
      : context_(context),
        configuration_(at_start(std::move(configuration))),
        store_(context, store_configuration(), store_host(), std::move(watch.stats)),
        tiered_(make_tiered_store(watch.objects)),
        metrics_port_(watch.metrics_port),
        fast_port_(watch.fast_port),
        gauges_(watch.gauges),
        before_load_(std::move(watch.before_load)),
        replication_(make_replication(context, ha_configuration(), store_)),
        worker_(context.workers.add("BrokerControllerScheduledThread1")),
        jobs_(configuration_.store.behaviour),
        saves_(context, configuration_.store, worker_, jobs_),
        topics_(topic_options(), context.clock.wall_now().count_ms()),
        topics_file_(context, configuration_.store, "topics.json", topics_),
        offsets_file_(context, configuration_.store, "consumerOffset.json", offsets_),
        groups_(configuration_.auto_create_subscription_group),
        groups_file_(context, configuration_.store, "subscriptionGroup.json", groups_),
        delay_file_(context, configuration_.store, "delayOffset.json", delay_offsets_),
        deleted_file_(context, configuration_.store, "deletedTopics.json", deleted_topics_),
        metadata_(context, store_host(), configuration_.store, followed_tables(), worker_, jobs_),
        clients_(context, configuration_, topics_of_broker(), groups_, groups_file_),
        traffic_(context.clock.wall_now().count_ms()),
        sends_(context, configuration_, store_, topics_of_broker(), groups_of_broker(),
               *replication_, traffic_),
        send_backs_(context, configuration_, store_, topics_of_broker(), groups_of_broker(),
                    sends_.workers(), *replication_),
        schedule_(context, configuration_, store_, *replication_, delay_offsets_),
        ops_(context, store_),
        transaction_ends_(context, configuration_, store_, *replication_, ops_),
        transaction_check_(context, configuration_, store_, {offsets_, offsets_changed_},
                           topics_of_broker(), clients_),
        pulls_(context, configuration_, store_, {topics_, groups_}, {offsets_, offsets_changed_},
               clients_.consumers(), *this, traffic_, tiered_.get()),
        offset_requests_(context, store_, topics_, {offsets_, offsets_changed_},
                         context.workers.add("ConsumerManageThread_1"), tiered_.get()),
        queries_(context, store_),
        topic_requests_(context,
                        {configuration_,
                         store_,
                         topics_of_broker(),
                         {offsets_, offsets_changed_},
                         clients_.consumers(),
                         deleted_topics_,
                         deleted_file_,
                         tiered_.get()},
                        queries_.admin_worker()),
        metrics_(context, parts()),
        runtime_info_(context, parts()),
        server_(context, *this),
        registration_(context, configuration_, store_host(), topics_of_broker(),
                      {*replication_, metadata_}, jobs_),
        acting_(context, configuration_, registration_, {*replication_, metadata_},
                followed_tables(), worker_),
        roles_(context, configuration_, *replication_, topics_, *this, std::move(watch.roles)),
        services_(context.scope),
        group_tasks_(context.scope) {
    store_.tell_of_arrivals(*this);
  }
  ~Broker() override {
    if (gauges_ != nullptr) *gauges_ = {};
  }

  // Reads the state files and recovers the store. Returns the end of the log, or logs an error.
  Task<Result<std::int64_t>> load() {
    if (is_controlled() && configuration_.ha.controlled.controllers.empty()) {
      co_return failed("controllerAddr must list IPv4 addresses with ports, such as 10.0.0.5:9878",
                       ErrorCode::invalid_argument);
    }
    if (configuration_.ha.dledger.enabled && !knows_its_peers()) {
      co_return failed(
          "dLegerPeers must list IPv4 addresses, and dLegerSelfId must be one of its ids",
          ErrorCode::invalid_argument);
    }
    if (!configuration_.ha.is_elected() && is_slave() && configuration_.broker_id <= 0) {
      co_return failed("a slave's brokerId must be larger than 0", ErrorCode::invalid_argument);
    }
    if (configuration_.tiered.enabled && tiered_ == nullptr) {
      co_return failed("tiered storage needs an object store; remove messageStorePlugIn",
                       ErrorCode::invalid_argument);
    }
    if (!configuration_.store.behaviour.legacy_timing()) {
      context_.observer.event(EventName::broker_loading, 0);
    }
    Result<void> topics = co_await topics_file_.load(worker_);
    if (!topics) co_return failed("the topics can't be loaded", topics.error());
    Result<void> offsets = co_await offsets_file_.load(worker_);
    if (!offsets) co_return failed("the consumer offsets can't be loaded", offsets.error());
    Result<void> groups = co_await groups_file_.load(worker_);
    if (!groups) co_return failed("the groups can't be loaded", groups.error());
    Result<void> delays = co_await delay_file_.load(worker_);
    if (!delays) co_return failed("the delay offsets can't be loaded", delays.error());
    schedule_.offsets_loaded();
    if (before_load_) {
      Result<void> ready = co_await before_load_();
      if (!ready) co_return failed("the store can't be loaded", ready.error());
    }
    Result<void> loaded = co_await store_.load();
    if (!loaded) co_return failed("the store can't be loaded", loaded.error());
    Result<void> deleted = co_await go_on_numbering();
    if (!deleted) co_return failed("the deleted topics can't be loaded", deleted.error());
    Result<void> epochs = co_await replication_->load();
    if (!epochs) co_return failed("the epoch file cannot be loaded", epochs.error());
    co_return store_.commit_log().max_offset().value();
  }

  // Errors: what kept it from serving; the log has a line about it.
  Task<Result<void>> start() {
    Result<std::int64_t> loaded = co_await load();
    if (!loaded) co_return loaded.error();
    Result<void> started = co_await store_.start();
    if (!started) co_return failed("the store can't be started", started.error());
    if (tiered_ != nullptr) co_await tiered_->load();
    if (!is_slave()) co_await prepare_as_master();
    Result<void> lowered = co_await lower_offsets();
    if (!lowered) co_return failed("the lowered consumer offsets can't be saved", lowered.error());
    Result<void> replicating = replication_->start();
    if (!replicating) co_return failed("can't listen for slaves", replicating.error());
    Result<void> listening = server_.listen(configuration_.listen_port);
    if (!listening) co_return failed("can't listen", listening.error());
    if (fast_port_ != 0) listen_for_fast_channel();
    if (metrics_port_ != 0) {
      Result<void> watched = metrics_.listen(metrics_port_);
      if (!watched) co_return failed("can't listen for Prometheus", watched.error());
    }
    if (!configuration_.ha.is_elected() && !acting_.isolated()) registration_.start();
    services_.spawn(pulls_.held().run());
    services_.spawn(pulls_.cold().run());
    if (tiered_ != nullptr) services_.spawn(tiered_->run(services_));
    services_.spawn(clients_.run());
    const Duration offsets_period = configuration_.flush_consumer_offset_interval;
    services_.spawn(saves_.save_consumer_offsets(offsets_file_, offsets_changed_, offsets_period));
    if (saves_.rewrites_unused_files(offsets_period))
      services_.spawn(saves_.rewrite_unused_files());
    if (!acting_.isolated()) start_services_of_role();
    fail_fast();
    if (acting_.enabled()) group_tasks_.spawn(acting_.watch_group());
    if (acting_.isolated()) {
      group_tasks_.spawn(go_online());
    } else {
      roles_.start();
    }
    replication_->manage_role(
        {configuration_.broker_cluster_name, configuration_.broker_name, store_host()}, roles_);
    serving_ = true;
    if (gauges_ != nullptr) *gauges_ = {&store_, &sends_.workers()};
    context_.observer.event(EventName::serving_started, context_.scope.process().id().value());
    co_return Result<void>();
  }

  // Waits for SIGTERM, or until the store has to be truncated. Error: cancelled.
  Task<Result<void>> serve() {
    if (store_.may_be_truncated()) services_.spawn(forward_terminate());
    Event& end = store_.may_be_truncated() ? store_.truncation_requested() : context_.terminate;
    Result<void> ended = co_await end.wait();
    co_return ended;
  }

  // Returns the configuration with which the broker starts again in this process, if it has to.
  std::optional<BrokerConfiguration> successor() const {
    if (!store_.truncation() || context_.terminate.is_set()) return std::nullopt;
    BrokerConfiguration next = configuration_;
    next.store.truncate_at = store_.truncation();
    return next;
  }

  // Orderly, also if the start failed half-way. Clients are no longer sent here before they are no
  // longer served.
  Task<void> stop() {
    if (acting_.enabled()) {
      group_tasks_.cancel();
      co_await group_tasks_.join();
    }
    co_await roles_.stop();
    co_await registration_.stop();
    if (serving_ && !store_.truncation() && configuration_.replication_at_stop > Duration()) {
      co_await server_.stop();
      [[maybe_unused]] Result<void> slept =
          co_await sleep_for(context_.clock, configuration_.replication_at_stop);
    }
    co_await replication_->stop();
    co_await metrics_.stop();
    co_await server_.stop();
    co_await schedule_.stop();
    services_.cancel();
    co_await services_.join();
    co_await metadata_.close();
    if (serving_) {  // Else another broker may have the store.
      co_await groups_file_.save(worker_);
      if (!configuration_.store.behaviour.has(ReleaseRule::stop_skips_delay_offsets))
        co_await delay_file_.save(worker_);
      co_await topics_file_.save(worker_);
      co_await offsets_file_.save(worker_);
    }
    if (store_.truncation() && *store_.truncation() <= store_.commit_log().min_offset()) {
      co_await remember_numbering();
    }
    co_await store_.shutdown();
  }

 private:
  std::unique_ptr<TieredStore> make_tiered_store(ObjectStore* objects) {
    if (!configuration_.tiered.enabled || objects == nullptr) return nullptr;
    return std::make_unique<TieredStore>(context_, configuration_, store_, *objects);
  }

  Task<void> forward_terminate() {
    Result<void> asked = co_await context_.terminate.wait();
    if (asked) store_.truncation_requested().set();
  }

  Task<void> go_online() {
    Result<void> prepared = co_await acting_.pre_online();
    if (!prepared) co_return;
    // A slave's offsets may lie beyond this master's queues.
    Result<void> lowered = co_await lower_offsets();
    if (!lowered) offsets_changed_.set();
    if (group_tasks_.cancelled()) co_return;
    start_services_of_role();
    registration_.start();
    roles_.start();
  }

  Task<void> prepare_as_master() {
    const Behaviour& behaviour = configuration_.store.behaviour;
    if (behaviour.hardened(BehaviourSwitch::route_last_master_wins) &&
        configuration_.master_epoch > topics_.epoch()) {
      topics_.set_epoch(configuration_.master_epoch, context_.clock.wall_now().count_ms());
    }
    if (behaviour.hardened(BehaviourSwitch::offsets_master_ignores_slaves)) {
      co_await take_offsets_of_slaves(context_, configuration_, store_host(), offsets_);
    }
  }

  Endpoint store_host() const {
    const std::uint32_t configured = configuration_.broker_ip1;
    const std::uint32_t address = configured != 0 ? configured : context_.network.address();
    return {address, configuration_.listen_port};
  }

  StoreConfiguration store_configuration() const {
    StoreConfiguration store = configuration_.store;
    store.replica = is_slave();
    if (store.dledger) use_dledger_settings(store);
    return store;
  }
  HaConfiguration ha_configuration() const {
    HaConfiguration ha = configuration_.ha;
    ha.listen_port = configuration_.ha_port();
    return ha;
  }
  bool is_controlled() const { return configuration_.ha.controller_mode; }
  bool knows_its_peers() const {
    const std::vector<DLedgerPeer>& peers = configuration_.ha.dledger.peers;
    const auto is_resolved = [](const DLedgerPeer& peer) { return peer.endpoint.address != 0; };
    return std::ranges::all_of(peers, is_resolved) &&
           std::ranges::count(peers, configuration_.store.dledger_self_id, &DLedgerPeer::id) > 0;
  }
  bool is_slave() const { return configuration_.ha.role == BrokerRole::slave; }

  SlaveMetadata::Tables followed_tables() {
    return {topics_,        topics_file_, offsets_, offsets_file_,
            delay_offsets_, delay_file_,  groups_,  groups_file_};
  }

  // What operators ask about.
  BrokerParts parts() {
    return {configuration_,
            store_,
            traffic_,
            delay_offsets_,
            sends_.workers(),
            pulls_.workers(),
            transaction_ends_.workers()};
  }

  TopicsOfBroker topics_of_broker() { return {topics_, topics_made_, topics_file_}; }

  GroupsOfBroker groups_of_broker() { return {groups_, groups_file_, clients_.locks()}; }

  // A master delivers delayed messages and checks transactions; a slave copies its master's tables.
  // The tasks of a role are spawned when the broker first takes it, and are idle in the other role.
  void start_services_of_role() {
    metadata_.set_following(is_slave());
    if (is_slave()) {
      schedule_.pause();
      ops_.clear();
      if (!std::exchange(has_been_slave_, true)) services_.spawn(metadata_.run());
      return;
    }
    schedule_.start();
    if (std::exchange(has_been_master_, true)) {
      transaction_check_.message_arrived();  // Half messages may have been replicated meanwhile.
      return;
    }
    services_.spawn(saves_.save_delay_offsets(delay_file_, schedule_.changed(),
                                              configuration_.flush_delay_offset_interval));
    services_.spawn(ops_.run());
    services_.spawn(transaction_check_.run());
  }

  Task<void> role_changed(bool was_slave) override {
    metadata_.set_master(std::nullopt);
    registration_.role_changed();
    if (was_slave != is_slave()) start_services_of_role();
    if (was_slave) {
      // If the file cannot be saved, that is logged, and the periodic save tries again.
      Result<void> lowered = co_await lower_offsets();
      if (!lowered) offsets_changed_.set();
    }
    // The file holds the epoch. In DLedger mode, the term file does.
    if (!configuration_.ha.dledger.enabled) co_await topics_file_.save(worker_);
  }

  // Whoever can't have the port is served at the other one.
  void listen_for_fast_channel() {
    const Result<void> listening = server_.listen(fast_port_);
    if (listening) return;
    std::string line = "can't listen for the fast channel on port " + std::to_string(fast_port_);
    line += ": ";
    line += name_of(listening.error().code());
    context_.observer.log(LogLevel::warning, std::move(line));
  }

  void fail_fast() {
    if (!configuration_.broker_fast_failure_enable) return;
    const FastFailure sends{configuration_.wait_time_in_send_queue, &store_};
    services_.spawn(drydock::fail_fast(context_, sends_.workers(), sends));
    const FastFailure pulls{configuration_.wait_time_in_pull_queue};
    services_.spawn(drydock::fail_fast(context_, pulls_.workers(), pulls));
    const FastFailure ends{kWaitInTransactionQueue};
    services_.spawn(drydock::fail_fast(context_, transaction_ends_.workers(), ends));
  }

  // Topics that were deleted and are made again.
  Task<Result<void>> go_on_numbering() {
    const Behaviour& behaviour = configuration_.store.behaviour;
    if (behaviour.faithful(BehaviourSwitch::topic_numbers_start_again)) co_return Result<void>();
    Result<void> deleted = co_await deleted_file_.load(worker_);
    if (!deleted) co_return deleted;
    const std::vector<DeletedTopics::Queue> queues = deleted_topics_.all();
    for (const DeletedTopics::Queue& queue : queues) {
      store_.begin_queue_at(queue.topic, queue.queue_id, queue.next);
    }
    co_return Result<void>();
  }

  // A slave that discards its whole log may be promoted before it has copied the master's again.
  // Its queues must then continue their numbering, like those of a deleted topic.
  Task<void> remember_numbering() {
    const Behaviour& behaviour = configuration_.store.behaviour;
    if (behaviour.faithful(BehaviourSwitch::topic_numbers_start_again)) co_return;
    for (const ConsumeQueue* const queue : store_.consume_queues().by_name()) {
      if (!queue->has_files()) continue;
      deleted_topics_.remember(queue->topic(), {{queue->queue_id(), queue->max_offset()}},
                               store_.log_end());
    }
    co_await deleted_file_.save(worker_);
  }

  // Saved at once: the queues grow, and what is lowered must not come back. Error: it might.
  Task<Result<void>> lower_offsets() {
    const Behaviour& behaviour = configuration_.store.behaviour;
    // A slave's queues may be behind those of its master. After a truncation, however, the master
    // gives the removed offsets to other messages.
    const bool follows =
        is_slave() && configuration_.store.truncate_at.value_or(PhysicalOffset()).value() == 0;
    if (follows || behaviour.faithful(BehaviourSwitch::offsets_may_exceed_queue)) {
      co_return Result<void>();
    }
    offsets_.lower([this](std::string_view topic, std::int32_t queue_id) {
      return store_.range(topic, queue_id).max.value();
    });
    co_await offsets_file_.save(worker_);
    if (offsets_file_.behind()) co_return ErrorCode::io_error;
    co_return Result<void>();
  }

  Error failed(std::string line, Error error) {
    line += ": ";
    line += name_of(error.code());
    context_.observer.log(LogLevel::error, std::move(line));
    return error;
  }

  Topics::Options topic_options() const {
    return {.auto_create = configuration_.auto_create_topic_enable,
            .queue_count = configuration_.default_topic_queue_nums,
            .cluster_name = configuration_.broker_cluster_name,
            .broker_name = configuration_.broker_name};
  }

  void handle(std::shared_ptr<ServerConnection> connection, RemotingCommand request,
              Semaphore::Permit slot) override {
    if (SendProcessor::answers(request)) {
      server_.requests().spawn(sends_.process(connection, std::move(request), std::move(slot)));
    } else if (request.is(RequestCode::consumer_send_msg_back)) {
      server_.requests().spawn(
          send_backs_.process(connection, std::move(request), std::move(slot)));
    } else if (request.is(RequestCode::end_transaction)) {
      server_.requests().spawn(
          transaction_ends_.process(connection, std::move(request), std::move(slot)));
    } else if (is_pull(request) && !request.is_one_way()) {
      server_.requests().spawn(pulls_.process(connection, std::move(request), std::move(slot)));
    } else if (QueryProcessor::answers(request) && !request.is_one_way()) {
      server_.requests().spawn(queries_.process(connection, std::move(request), std::move(slot)));
    } else if (TopicProcessor::answers(request) && !request.is_one_way()) {
      server_.requests().spawn(
          topic_requests_.process(connection, std::move(request), std::move(slot)));
    } else if (RuntimeInfo::answers(request) && !request.is_one_way()) {
      server_.requests().spawn(
          runtime_info_.process(connection, std::move(request), std::move(slot)));
    } else if (request.is(RequestCode::query_consumer_offset) && !request.is_one_way()) {
      server_.requests().spawn(
          offset_requests_.query(connection, std::move(request), std::move(slot)));
    } else if (request.is(RequestCode::update_subscription_group)) {
      server_.requests().spawn(
          clients_.update_group(connection, std::move(request), std::move(slot)));
    } else if (request.is(RequestCode::heart_beat)) {
      server_.requests().spawn(clients_.heartbeat(connection, std::move(request), std::move(slot)));
    } else {
      SharedBytes answered = answer(*connection, request);
      if (!request.is_one_way()) connection->respond(std::move(answered));
    }
  }
  void message_arrived(std::string_view topic, std::int32_t queue_id, QueueOffset next,
                       std::int64_t tags_code) override {
    pulls_.held().message_arrived(topic, queue_id, next, tags_code);
    if (topic == kScheduleTopic) schedule_.message_arrived(queue_id);
    if (topic == kHalfTopic) transaction_check_.message_arrived();
  }
  static bool is_pull(const RemotingCommand& request) {
    return request.is(RequestCode::pull_message) || request.is(RequestCode::lite_pull_message);
  }
  void connection_ended(ServerConnection& connection) override {
    pulls_.held().connection_ended(connection);
    pulls_.cold().connection_ended(connection);
    clients_.connection_ended(connection);
  }
  SharedBytes answer(const ServerConnection& connection, const RemotingCommand& request) {
    if (OffsetProcessor::answers(request)) return offset_requests_.answer(request);
    if (ClientProcessor::answers(request)) return clients_.answer(connection, request);
    if (replication_->take_request(request)) {
      return encode_answer(request.head, ResponseCode::success, "");
    }
    if (request.is(RequestCode::exchange_broker_ha_info) && !configuration_.ha.is_elected()) {
      return acting_.exchange_ha_info(request);
    }
    if (request.is(RequestCode::get_all_topic_config)) {
      const std::string table = encode_topic_table(topics_.all());
      return encode_command(response_head(request.head, ResponseCode::success), NoFields(), {},
                            as_byte_span(table));
    }
    if (request.is(RequestCode::check_store_health)) {
      const bool blind = store_.configuration().bugs.has(SeededBug::lease_ignores_data_path);
      const ResponseCode health = store_.failed() || (store_.hangs() && !blind)
                                      ? ResponseCode::system_error
                                      : ResponseCode::success;
      return encode_answer(request.head, health, "");
    }
    if (request.is(RequestCode::get_all_consumer_offset)) return whole(request, offsets_);
    if (request.is(RequestCode::get_all_delay_offset)) return whole(request, delay_offsets_);
    if (request.is(RequestCode::get_all_subscription_groups)) return whole(request, groups_);
    return encode_answer(request.head, ResponseCode::request_code_not_supported,
                         "this version does not know the request");
  }
  static SharedBytes whole(const RemotingCommand& request, const ConfigContent& content) {
    const std::string text = content.write();
    return encode_command(response_head(request.head, ResponseCode::success), NoFields(), {},
                          as_byte_span(text));
  }
  // A pull that was held: it has no place among the requests in progress, whose number is bounded
  // by that of the pulls that are held.
  void go_on(HeldPull pull) override { server_.requests().spawn(pulls_.go_on(std::move(pull))); }

  Context& context_;
  BrokerConfiguration configuration_;
  MessageStore store_;
  std::unique_ptr<TieredStore> tiered_;  // Null without tiered storage.
  std::uint16_t metrics_port_;
  std::uint16_t fast_port_;
  BrokerGauges* gauges_;
  std::function<Task<Result<void>>()> before_load_;
  std::unique_ptr<Replication> replication_;
  Worker& worker_;  // Reads and writes the files below config/.
  ScheduledJobs jobs_;
  PeriodicSaves saves_;
  Topics topics_;
  Event topics_made_;
  ConfigFile topics_file_;
  ConsumerOffsets offsets_;
  Event offsets_changed_;
  ConfigFile offsets_file_;
  SubscriptionGroups groups_;
  ConfigFile groups_file_;
  DelayOffsets delay_offsets_;
  ConfigFile delay_file_;
  DeletedTopics deleted_topics_;
  ConfigFile deleted_file_;
  SlaveMetadata metadata_;
  ClientProcessor clients_;
  Traffic traffic_;
  SendProcessor sends_;
  SendBackProcessor send_backs_;
  ScheduleService schedule_;
  OpBatch ops_;
  EndTransactionProcessor transaction_ends_;
  TransactionCheck transaction_check_;
  PullProcessor pulls_;
  OffsetProcessor offset_requests_;
  QueryProcessor queries_;
  TopicProcessor topic_requests_;
  MetricsEndpoint metrics_;
  RuntimeInfo runtime_info_;
  FrameServer server_;
  Registration registration_;
  ActingMaster acting_;
  RoleSwitch roles_;
  TaskScope services_;
  TaskScope group_tasks_;  // These use the connections of registration_, so they stop first.
  bool serving_ = false;
  bool has_been_master_ = false;
  bool has_been_slave_ = false;
};

}  // namespace

Task<Result<std::int64_t>> load_broker(Context& context, BrokerConfiguration configuration) {
  configuration.tiered.enabled = false;
  configuration.store.transient_store_pool_enable = false;
  BrokerWatch unwatched;
  Broker broker(context, std::move(configuration), std::move(unwatched));
  co_return co_await broker.load();
}

Task<void> run_broker(Context& context, BrokerConfiguration configuration) {
  BrokerWatch unwatched;
  return run_broker(context, std::move(configuration), std::move(unwatched));
}

Task<void> run_broker(Context& context, BrokerConfiguration configuration, BrokerWatch watch) {
  std::optional<BrokerConfiguration> next = std::move(configuration);
  while (next) {
    Broker broker(context, std::move(*next), watch);
    watch.before_load = nullptr;
    Result<void> started = co_await broker.start();
    if (started) {
      Result<void> asked = co_await broker.serve();
      if (!asked) co_return;  // Cancelled: whoever did that wants no orderly stop.
    }
    co_await broker.stop();
    next = broker.successor();
  }
}

}  // namespace drydock
