package interop;

import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.common.BrokerConfig;
import org.apache.rocketmq.store.DefaultMessageStore;
import org.apache.rocketmq.store.config.MessageStoreConfig;
import org.apache.rocketmq.store.ha.DefaultHAService;
import org.apache.rocketmq.store.ha.HAService;
import org.apache.rocketmq.store.stats.BrokerStatsManager;

/** The calls that are specific to RocketMQ 5. */
final class Release {
    /** The load alone completes the recovery. */
    static final boolean DISPATCHES_AT_START = false;
    private static final BrokerStatsManager STATISTICS = new BrokerStatsManager("interop", true);

    static DefaultMessageStore store(MessageStoreConfig config) throws Exception {
        return new DefaultMessageStore(config, STATISTICS,
            (topic, queue, offset, code, time, map, properties) -> { }, new BrokerConfig(),
            new ConcurrentHashMap<>());
    }

    static HAService idleReplication(DefaultMessageStore store) {
        return new DefaultHAService() {
            @Override
            public void start() {}

            @Override
            public void shutdown() {}
        };
    }

    private Release() {}
}
