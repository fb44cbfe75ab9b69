package drydock;

import drydock.Recovery.Damage;
import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.common.UtilAll;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.store.GetMessageResult;
import org.apache.rocketmq.store.MessageStore;
import org.apache.rocketmq.store.PutMessageResult;

/**
 * Compares a store after its recovery with the messages that were sent before the crash.
 *
 * <p>Each line of the file has a message's key, its offset in the CommitLog, and "acked" or "delivered" if it must have
 * survived for that reason. A message that the log has must be in its queue, and each queue must take a new message.
 */
final class RecoveredStore {
    private static final String DELAYED = "SCHEDULE_TOPIC_XXXX";
    private static final String TIMED = "rmq_sys_wheel_timer";
    private static final long DISPATCH_MILLIS = 3_000;
    private static final long RELEASE_MILLIS = 15_000; // This exceeds the delays of the generated loads.
    private static final int BATCH = 32;

    private final MessageStore store;
    private final List<String> lines;
    private final Map<String, Queue> queues = new LinkedHashMap<>();

    /** One ConsumeQueue, with the keys that it must have and that have not been read yet. */
    private final class Queue {
        final String topic;
        final int id;
        final Set<String> stored = new HashSet<>();
        final Map<String, String> deferred = new LinkedHashMap<>(); // The value is the symptom of a loss.
        long next = -1;

        Queue(String topic, int id) {
            this.topic = topic;
            this.id = id;
        }

        boolean isInternal() {
            return topic.equals(DELAYED) || topic.equals(TIMED) || topic.startsWith("RMQ_SYS_");
        }

        /** Reads the entries that are new since the last call. */
        void read() throws Exception {
            next = Math.max(next, store.getMinOffsetInQueue(topic, id));
            while (next < store.getMaxOffsetInQueue(topic, id)) {
                GetMessageResult result = store.getMessage("sweep", topic, id, next, BATCH, null);
                for (ByteBuffer record : result.getMessageBufferList()) take(MessageDecoder.decode(record, false));
                next = Math.max(next + (result.getMessageCount() == 0 ? 1 : 0), result.getNextBeginOffset());
                result.release();
            }
        }

        private void take(MessageExt message) throws Damage {
            if (message == null) throw new Damage("corruption", "an entry leads to no record, in " + this);
            if (!message.getTopic().equals(topic) || message.getQueueId() != id) {
                throw new Damage("corruption", "an entry leads to a record of another queue, in " + this);
            }
            if (message.getQueueOffset() != next++) {
                throw new Damage("corruption", "an entry has another index than its record, in " + this);
            }
            stored.remove(message.getKeys());
            deferred.remove(message.getKeys());
        }

        @Override
        public String toString() {
            return "queue " + id + " of " + topic;
        }
    }

    RecoveredStore(MessageStore store, String file) throws Exception {
        this.store = store;
        this.lines = Files.readAllLines(Paths.get(file));
    }

    void check() throws Exception {
        for (String line : lines) lookUp(line.split(" "));
        for (Queue queue : queues.values()) {
            if (!queue.isInternal()) put(queue);
        }
        Recovery.await(DISPATCH_MILLIS, () -> readAll().stream().allMatch(queue -> queue.stored.isEmpty()));
        for (Queue queue : queues.values()) {
            if (!queue.stored.isEmpty()) {
                String which = queue.stored.contains("new") ? "a new message" : "a message of the log";
                throw new Damage("not-in-queue", which + " is missing in " + queue);
            }
        }
        Recovery.await(RELEASE_MILLIS, () -> readAll().stream().allMatch(queue -> queue.deferred.isEmpty()));
        for (Queue queue : queues.values()) {
            for (String symptom : queue.deferred.values()) throw new Damage(symptom, "a message never reaches " + queue);
        }
    }

    private List<Queue> readAll() throws Exception {
        for (Queue queue : queues.values()) queue.read();
        return new ArrayList<>(queues.values());
    }

    private Queue queueOf(String topic, int id) {
        return queues.computeIfAbsent(topic + "/" + id, name -> new Queue(topic, id));
    }

    private MessageExt recordAt(long offset) {
        try {
            return offset < store.getMaxPhyOffset() ? store.lookMessageByOffset(offset) : null;
        } catch (RuntimeException noRecord) {
            return null;
        }
    }

    private void lookUp(String[] words) throws Damage {
        long offset = Long.parseLong(words[1]);
        if (offset < store.getMinPhyOffset()) return; // Its file has expired.
        MessageExt message = recordAt(offset);
        boolean isRequired = words.length > 2;
        if (message == null || !words[0].equals(message.getKeys())) {
            if (!isRequired) return;
            String symptom = words[2].equals("acked") ? "not-in-log" : "delivered-gone";
            throw new Damage(symptom, "the log lacks a message that was " + words[2] + ", at offset " + offset);
        }
        if (UtilAll.crc32(message.getBody()) != message.getBodyCRC()) {
            throw new Damage("corruption", "a body does not match its checksum, at offset " + offset);
        }
        queueOf(message.getTopic(), message.getQueueId()).stored.add(words[0]);
        if (isRequired && (message.getTopic().equals(DELAYED) || message.getTopic().equals(TIMED))) {
            int id = Integer.parseInt(message.getProperty(MessageConst.PROPERTY_REAL_QUEUE_ID));
            queueOf(message.getProperty(MessageConst.PROPERTY_REAL_TOPIC), id)
                .deferred.put(words[0], message.getTopic().equals(DELAYED) ? "delayed-lost" : "timed-lost");
        }
    }

    // The class of a new message has another package since 5.0.0.
    private void put(Queue queue) throws Exception {
        for (Method method : MessageStore.class.getMethods()) {
            if (!method.getName().equals("putMessage")) continue;
            MessageExt message = (MessageExt) method.getParameterTypes()[0].getConstructor().newInstance();
            message.setTopic(queue.topic);
            message.setQueueId(queue.id);
            message.setKeys("new");
            message.setBody(new byte[1]);
            message.setBodyCRC(UtilAll.crc32(message.getBody()));
            message.setBornHost(new InetSocketAddress("127.0.0.1", 1));
            message.setStoreHost(message.getBornHost());
            Recovery.call(message, "setPropertiesString", MessageDecoder.messageProperties2String(message.getProperties()));
            PutMessageResult result = (PutMessageResult) method.invoke(store, message);
            if (!result.isOk()) throw new Damage("no-write", "a new message gets " + result.getPutMessageStatus());
            queue.stored.add("new");
        }
    }
}
