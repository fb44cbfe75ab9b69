package drydock;

import java.util.Collections;
import java.util.List;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/** Reads queues of one broker to their ends with RocketMQ's pull consumer; see java_reader.hpp. */
@SuppressWarnings("deprecation") // Its successor cannot step over an entry that it fails to read.
final class Reader {
    private static final int BATCH = 32;
    private static final int TOPIC_NOT_EXIST = 17;

    private Reader() {}

    static void run(Client client) throws Exception {
        // This group exists even if the broker creates no groups.
        DefaultMQPullConsumer consumer = new DefaultMQPullConsumer(MixAll.TOOLS_CONSUMER_GROUP);
        consumer.setNamesrvAddr(FixedRoute.serve(null, client.text("broker"), 1));
        consumer.start();
        for (String item : client.text("queues").split(" ")) {
            String[] fields = item.split(":");
            try {
                read(consumer, fields[0], new MessageQueue(fields[1], "fixed", Integer.parseInt(fields[2])));
            } catch (MQBrokerException error) {
                if (error.getResponseCode() != TOPIC_NOT_EXIST) throw error;
                Client.print("unknown-topic " + fields[0]);
            }
        }
    }

    private static void read(DefaultMQPullConsumer consumer, String index, MessageQueue queue) throws Exception {
        long begin = consumer.minOffset(queue);
        long end = consumer.maxOffset(queue);
        StringBuilder line = new StringBuilder("queue " + index + " " + begin + " " + end);
        for (long offset = begin; offset < end;) {
            PullResult result = consumer.pull(queue, "*", offset, BATCH);
            // A damaged record hides the rest of its batch, although a consumer could still get those.
            if (found(result).size() != result.getNextBeginOffset() - offset) {
                result = consumer.pull(queue, "*", offset, 1);
            }
            for (MessageExt message : found(result)) line.append(' ').append(message.getCommitLogOffset());
            offset = Math.max(offset + 1, result.getNextBeginOffset());
        }
        Client.print(line.toString());
    }

    private static List<MessageExt> found(PullResult result) {
        return result.getMsgFoundList() == null ? Collections.emptyList() : result.getMsgFoundList();
    }
}
