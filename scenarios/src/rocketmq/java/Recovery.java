package drydock;

import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashSet;
import java.util.Properties;
import java.util.concurrent.Callable;
import org.apache.rocketmq.broker.BrokerController;
import org.apache.rocketmq.common.BrokerConfig;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;
import org.apache.rocketmq.remoting.netty.NettyServerConfig;
import org.apache.rocketmq.store.config.BrokerRole;
import org.apache.rocketmq.store.config.MessageStoreConfig;

/**
 * Recovers stores for a sweep, with the release's own classes and without a network.
 *
 * <p>Each line of the standard input starts one recovery. After the line "warm", the broker is shut down, so that the JVM
 * can make another one. The answer is a line "recovery: SYMPTOM TEXT" if something is wrong, and then "recovery: end".
 * The store becomes a master without replicas, because only a master shows all that it has.
 */
public final class Recovery {
    private static final String CONF = "/sweep/broker.conf";
    private static final String MESSAGES = "/sweep/messages";
    private static final long ELECTION_MILLIS = 15_000;

    private final BrokerConfig brokerConfig = new BrokerConfig();
    private final MessageStoreConfig storeConfig = new MessageStoreConfig();
    private final Properties settings = new Properties();
    private BrokerController broker;

    private Recovery() {}

    /** Says what is wrong with a store. The symptom is one of those of a search. */
    static final class Damage extends Exception {
        private static final long serialVersionUID = 1;

        Damage(String symptom, String text) {
            super(symptom + " " + text.replace('\n', ' '));
        }
    }

    public static void main(String[] arguments) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            Recovery recovery = new Recovery();
            try {
                recovery.check();
            } catch (Damage damage) {
                System.out.println("recovery: " + damage.getMessage());
            }
            if (line.equals("warm")) recovery.shutDown();
            System.out.println("recovery: end");
        }
    }

    /** Returns true as soon as the condition holds, and false if it does not within the time. */
    static boolean await(long millis, Callable<Boolean> condition) throws Exception {
        for (long waited = 0, pause = 2; !condition.call(); waited += pause, pause = Math.min(2 * pause, 250)) {
            if (waited >= millis) return false;
            Thread.sleep(pause);
        }
        return true;
    }

    /** Calls a public method that only some releases have. Returns null if the target or the method is missing. */
    static Object call(Object target, String name, Object... arguments) throws Exception {
        if (target == null) return null;
        for (Method method : target.getClass().getMethods()) {
            if (method.getName().equals(name) && method.getParameterCount() == arguments.length) {
                return method.invoke(target, arguments);
            }
        }
        return null;
    }

    private static String causeOf(Throwable error) {
        return error.getCause() == null ? error.toString() : causeOf(error.getCause());
    }

    private void check() throws Damage {
        String symptom = "failed-start";
        try {
            start();
            symptom = "corruption";
            new RecoveredStore(broker.getMessageStore(), MESSAGES).check();
        } catch (Damage damage) {
            throw damage;
        } catch (Throwable error) {
            throw new Damage(symptom, causeOf(error));
        }
    }

    private boolean isOn(String key) {
        return Boolean.parseBoolean(settings.getProperty(key, "").trim());
    }

    private void readSettings() throws Exception {
        try (InputStream file = new FileInputStream(CONF)) {
            settings.load(file);
        }
        for (String key : new String[] {"namesrvAddr", "controllerAddr", "aclEnable", "preferredLeaderId", "brokerRole"}) {
            settings.remove(key);
        }
        for (String key : new String[] {"totalReplicas", "inSyncReplicas", "minInSyncReplicas"}) {
            settings.setProperty(key, "1");
        }
        settings.setProperty("timerFlushIntervalMs", "60000"); // Each flush scans the whole timer wheel.
        boolean elected = isOn("enableDLegerCommitLog") || isOn("enableControllerMode");
        settings.setProperty("brokerId", elected ? "-1" : "0");
        settings.setProperty("dLegerPeers", settings.getProperty("dLegerSelfId") + "-127.0.0.1:40911");
        MixAll.properties2Object(settings, brokerConfig);
        MixAll.properties2Object(settings, storeConfig);
        storeConfig.setBrokerRole(elected ? BrokerRole.SLAVE : BrokerRole.ASYNC_MASTER);
    }

    private void start() throws Exception {
        readSettings();
        broker = new BrokerController(brokerConfig, new NettyServerConfig(), new NettyClientConfig(), storeConfig);
        if (!broker.initialize()) throw new Damage("failed-start", "the store does not load");
        broker.getMessageStore().start();
        call(call(broker, "getTimerMessageStore"), "start");
        if (isOn("enableControllerMode")) takeNextEpoch();
        if (!await(ELECTION_MILLIS, () -> storeConfig.getBrokerRole() != BrokerRole.SLAVE)) {
            throw new Damage("failed-start", "the broker does not become the master");
        }
        call(broker, "changeScheduleServiceStatus", true);
    }

    private void takeNextEpoch() throws Exception {
        Object replication = call(broker.getMessageStore(), "getHaService");
        call(replication, "setLocalBrokerId", 1L);
        call(replication, "setBrokerControllerId", 1L);
        call(replication, "setSyncStateSet", new HashSet<>(Collections.singleton(1L)));
        call(replication, "changeToMaster", (Integer) call(replication, "getLastEpoch") + 1);
        brokerConfig.setBrokerId(0);
        storeConfig.setBrokerRole(BrokerRole.SYNC_MASTER);
        call(call(broker, "getReplicasManager"), "setFenced", false);
    }

    private void shutDown() throws Exception {
        try {
            call(broker, "shutdown");
        } catch (ReflectiveOperationException unstarted) {
            // Some releases cannot stop a server that has never listened.
            call(call(broker, "getMessageStore"), "shutdown");
        }
    }
}
