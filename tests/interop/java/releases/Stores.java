package interop;

import com.alibaba.fastjson.JSONArray;
import com.alibaba.fastjson.JSONObject;
import java.io.FileInputStream;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.zip.CRC32;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.store.ConsumeQueue;
import org.apache.rocketmq.store.DefaultMessageStore;
import org.apache.rocketmq.store.SelectMappedBufferResult;
import org.apache.rocketmq.store.config.MessageStoreConfig;

/** Opens and describes a store with the calls that all releases have. Release has the others. */
final class Stores {
    /** Opens the store in `directory` with the keys of the broker.conf that `conf` names. */
    static DefaultMessageStore open(JSONObject arguments) throws Exception {
        MessageStoreConfig config = new MessageStoreConfig();
        String root = arguments.getString("directory");
        config.setStorePathRootDir(root);
        config.setStorePathCommitLog(root + "/commitlog");
        config.setDiskMaxUsedSpaceRatio(95);
        config.setCleanFileForciblyEnable(false);
        Properties keys = new Properties();
        try (var file = new FileInputStream(arguments.getString("conf"))) {
            keys.load(file);
        }
        MixAll.properties2Object(keys, config);
        DefaultMessageStore store = Release.store(config);
        // The real service would listen for slaves on every address.
        var service = DefaultMessageStore.class.getDeclaredField("haService");
        service.setAccessible(true);
        service.set(store, Release.idleReplication(store));
        return store;
    }

    /** Returns what a store holds, in the form of `drydock store recover --json`. */
    static JSONObject report(DefaultMessageStore store) throws Exception {
        JSONArray queues = new JSONArray();
        for (Map<Integer, ?> topic : new TreeMap<>(store.getConsumeQueueTable()).values()) {
            for (Object value : new TreeMap<>(topic).values()) {
                ConsumeQueue queue = (ConsumeQueue) value;
                if (queue.getMaxOffsetInQueue() == 0) continue;
                queues.add(Map.of("topic", queue.getTopic(), "queue", queue.getQueueId(),
                    "min", queue.getMinOffsetInQueue(), "max", queue.getMaxOffsetInQueue(),
                    "units", checksum(queue)));
            }
        }
        return new JSONObject(Map.of(
            "begin", store.getMinPhyOffset(), "end", store.getMaxPhyOffset(), "queues", queues));
    }

    /** Returns the CRC-32 of the entries from the smallest offset to the largest. */
    private static long checksum(ConsumeQueue queue) throws Exception {
        var read = ConsumeQueue.class.getDeclaredMethod("getIndexBuffer", long.class);
        read.setAccessible(true);  // It is private in 5.x.
        CRC32 crc = new CRC32();
        for (long at = queue.getMinOffsetInQueue(); at < queue.getMaxOffsetInQueue(); ++at) {
            var entries = (SelectMappedBufferResult) read.invoke(queue, at);
            if (entries == null) break;
            crc.update(entries.getByteBuffer().slice().limit(20));
            entries.release();
        }
        return crc.getValue();
    }

    static int number(JSONObject arguments, String name, int otherwise) {
        return arguments.containsKey(name) ? arguments.getIntValue(name) : otherwise;
    }

    private Stores() {}
}
