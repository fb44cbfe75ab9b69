package drydock;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.client.common.ClientErrorCode;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.hook.SendMessageContext;
import org.apache.rocketmq.client.hook.SendMessageHook;
import org.apache.rocketmq.client.impl.producer.TopicPublishInfo;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.remoting.exception.RemotingConnectException;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.apache.rocketmq.remoting.exception.RemotingSendRequestException;
import org.apache.rocketmq.remoting.exception.RemotingTimeoutException;
import org.apache.rocketmq.remoting.exception.RemotingTooMuchRequestException;

/** Sends with DefaultMQProducer, and reports each attempt. */
final class Producer implements SendMessageHook, TransactionListener {
    private static final long ROUTE_WATCH_NS = 10_000_000;

    private final Client client;
    private final String topic;
    private final DefaultMQProducer producer;
    private final AtomicLong attempts = new AtomicLong();
    // The output about the send that this thread is making.
    private final ThreadLocal<StringBuilder> lines = new ThreadLocal<>();
    private TopicPublishInfo reportedRoute;

    Producer(Client client) throws Exception {
        this.client = client;
        topic = client.text("topic");
        RPCHook signer = Remoting.signer(client);
        producer = client.flag("transactional")
            ? transactional(signer) : new DefaultMQProducer(client.text("group"), signer);
        producer.setNamesrvAddr(Remoting.nameServers(client));
        producer.setSendMsgTimeout(client.integer("timeout_ms"));
        producer.setRetryTimesWhenSendFailed(client.integer("retries"));
        producer.setRetryAnotherBrokerWhenNotStoreOK(client.flag("retry_not_stored"));
        producer.setDefaultTopicQueueNums(client.integer("queues"));
        producer.setSendLatencyFaultEnable(client.flag("latency_fault_tolerance"));
        producer.setPollNameServerInterval(client.integer("route_poll_ms"));
        // A drill names the size that is stored, and leaves the size limit to the broker.
        producer.setCompressMsgBodyOverHowmuch(Integer.MAX_VALUE);
        producer.setMaxMessageSize(Integer.MAX_VALUE);
        producer.getDefaultMQProducerImpl().registerSendMessageHook(this);
    }

    private DefaultMQProducer transactional(RPCHook signer) {
        TransactionMQProducer created = new TransactionMQProducer(client.text("group"), signer);
        created.setTransactionListener(this);
        return created;
    }

    /** Returns when the program has been asked to stop and every open send has ended. */
    void run() throws Exception {
        producer.start();
        Schedule schedule = new Schedule(client, this::send);
        // The first send loads classes on both sides. Others would queue behind it and be refused.
        schedule.sendNext();
        Thread sends = Client.thread(schedule::follow);
        sends.start();
        while (client.sleep(ROUTE_WATCH_NS)) reportRoute();
        sends.join();
        Thread.sleep(client.number("linger_ms"));
    }

    /** Returns true if the send was acknowledged. */
    private boolean send(long key) throws InterruptedException {
        Message message = new Message(topic, Schedule.bodyOf(key, client.integer("body_bytes")));
        message.setKeys(Long.toString(key));
        if (!client.text("tag").isEmpty()) message.setTags(client.text("tag"));
        message.setWaitStoreMsgOK(client.flag("wait_store_ok"));
        if (client.integer("delay_level") > 0) message.setDelayTimeLevel(client.integer("delay_level"));
        if (client.number("delay_ms") > 0) message.getProperties().put("TIMER_DELAY_MS", client.text("delay_ms"));
        lines.set(new StringBuilder());
        String result;
        try {
            result = codeOf(send(message, key));
        } catch (MQClientException | MQBrokerException | RemotingException error) {
            // A transactional send wraps each failure.
            boolean wrapped = producer instanceof TransactionMQProducer && error.getCause() != null;
            result = codeOf(wrapped ? error.getCause() : error);
        } catch (IllegalStateException error) {
            // RocketMQ throws this if it needs a route and no name server answers.
            if (!(error.getCause() instanceof RemotingException)) throw error;
            result = codeOf(error);
        }
        finish(key, result);
        return result.equals("0");
    }

    private SendResult send(Message message, long key)
            throws MQClientException, MQBrokerException, RemotingException, InterruptedException {
        if (producer instanceof TransactionMQProducer) return producer.sendMessageInTransaction(message, key);
        if (client.number("keys") == 0) return producer.send(message);
        String shardingKey = Long.toString(key % client.number("keys"));
        // With this property, a proxy takes the message for one of a FIFO topic.
        message.getProperties().put("__SHARDINGKEY", shardingKey);
        return producer.send(message, new SelectMessageQueueByHash(), shardingKey);
    }

    /** Only the first call for a send has an effect. */
    private void finish(Object key, String result) {
        if (lines.get() != null) Client.print(lines.get() + "done " + key + " " + result);
        lines.remove();
    }

    /** RocketMQ calls this in the sending thread, and only after SEND_OK. */
    @Override
    public LocalTransactionState executeLocalTransaction(Message message, Object key) {
        finish(key, "0");
        return LocalTransactionState.valueOf(client.ask("execute " + key));
    }

    @Override
    public LocalTransactionState checkLocalTransaction(MessageExt message) {
        String number = message.getProperties().getOrDefault("TRANSACTION_CHECK_TIMES", "1");
        return LocalTransactionState.valueOf(client.ask("check " + Consumer.keyOf(message) + " " + number));
    }

    /** RocketMQ replaces the object if the route has changed, and for each send if it has no queue. */
    private synchronized void reportRoute() {
        TopicPublishInfo route = producer.getDefaultMQProducerImpl().getTopicPublishInfoTable().get(topic);
        if (route == null || route == reportedRoute || !route.isHaveTopicRouterInfo()) return;
        boolean changed = reportedRoute == null || reportedRoute.ok() || route.ok();
        reportedRoute = route;
        if (changed) Client.print("route " + route.getMessageQueueList().size());
    }

    @Override
    public String hookName() {
        return "drydock";
    }

    @Override
    public void sendMessageBefore(SendMessageContext attempt) {
        reportRoute();
        attempt.getMessage().putUserProperty("ATTEMPT", Long.toString(attempts.incrementAndGet()));
    }

    @Override
    public void sendMessageAfter(SendMessageContext attempt) {
        SendResult result = attempt.getSendResult();
        Exception error = attempt.getException();
        String remark = error instanceof MQBrokerException ? ((MQBrokerException) error).getErrorMessage() : null;
        lines.get().append("attempt " + attempt.getMessage().getUserProperty("ATTEMPT")
            + " " + brokerOf(attempt) + " " + attempt.getMq().getQueueId()
            + " " + (result == null ? codeOf(error) + " -1" : codeOf(result) + " " + offsetOf(result))
            + " " + (remark == null ? "" : remark.replace('\n', ' ')) + "\n");
    }

    /** An attempt through a proxy goes to the proxy's address, but its id begins with the broker's. */
    private String brokerOf(SendMessageContext attempt) {
        if (client.text("proxies").isEmpty()) return attempt.getBrokerAddr();
        if (attempt.getSendResult() == null) return "unknown";
        String id = attempt.getSendResult().getOffsetMsgId();
        long address = Long.parseLong(id.substring(0, 8), 16);
        return (address >> 24) + "." + (address >> 16 & 255) + "." + (address >> 8 & 255) + "." + (address & 255)
            + ":" + Integer.parseInt(id.substring(8, 16), 16);
    }

    /** The id that the broker gives a message ends with its physical offset. */
    private static long offsetOf(SendResult result) {
        String id = result.getOffsetMsgId();
        return Long.parseUnsignedLong(id.substring(id.length() - 2 * Long.BYTES), 16);
    }

    /** Returns the broker's response code. */
    private static String codeOf(SendResult result) {
        switch (result.getSendStatus()) {
            case FLUSH_DISK_TIMEOUT: return "10";
            case SLAVE_NOT_AVAILABLE: return "11";
            case FLUSH_SLAVE_TIMEOUT: return "12";
            default: return "0";
        }
    }

    /** Returns the broker's response code, or the name of a SendDetail if there was no response. */
    private static String codeOf(Throwable error) {
        if (error instanceof MQBrokerException) {
            return Integer.toString(((MQBrokerException) error).getResponseCode());
        }
        if (error instanceof MQClientException) {
            int code = ((MQClientException) error).getResponseCode();
            if (code == ClientErrorCode.NOT_FOUND_TOPIC_EXCEPTION) return "no-route";
            return code == ClientErrorCode.BROKER_NOT_EXIST_EXCEPTION ? "no-broker" : "other-refusal";
        }
        if (error instanceof IllegalStateException) return "no-route";
        if (error instanceof RemotingConnectException) return "not-connected";
        if (error instanceof RemotingTooMuchRequestException) return "not-sent-in-time";
        if (error instanceof RemotingTimeoutException) return "timed-out";
        return error instanceof RemotingSendRequestException ? "connection-lost" : "malformed-response";
    }
}
