package interop;

import org.apache.rocketmq.common.BrokerConfig;
import org.apache.rocketmq.store.DefaultMessageStore;
import org.apache.rocketmq.store.config.MessageStoreConfig;
import org.apache.rocketmq.store.ha.HAService;
import org.apache.rocketmq.store.stats.BrokerStatsManager;

/** The calls that are specific to RocketMQ 4.9. */
final class Release {
    /** The start, and not the load, dispatches the records after the end of the queues. */
    static final boolean DISPATCHES_AT_START = true;
    private static final BrokerStatsManager STATISTICS = new BrokerStatsManager("interop", true);

    static DefaultMessageStore store(MessageStoreConfig config) throws Exception {
        return new DefaultMessageStore(config, STATISTICS, null, new BrokerConfig());
    }

    static HAService idleReplication(DefaultMessageStore store) throws Exception {
        return new HAService(store) {
            @Override
            public void start() {}

            @Override
            public void shutdown() {}
        };
    }

    private Release() {}
}
