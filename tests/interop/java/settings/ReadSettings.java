// Gives each file to RocketMQ's own BrokerStartup, and prints the values that the broker gets as one
// JSON object a line, or null if the start is refused. settings.py replaces BrokerController with a
// class that calls `report`, so no broker starts and no port is opened.
package interop;

import com.alibaba.fastjson.JSON;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.security.Permission;
import java.util.Map;
import java.util.TreeMap;
import org.apache.rocketmq.broker.BrokerStartup;
import org.apache.rocketmq.store.DefaultMessageStore;

public final class ReadSettings {
    private static Map<String, String> values;

    private static final class NoExit extends SecurityManager {
        @Override public void checkPermission(Permission permission) {}
        @Override public void checkExit(int status) { throw new SecurityException(); }
    }

    public static void main(String[] files) {
        PrintStream lines = System.out;
        System.setOut(System.err);
        System.setSecurityManager(new NoExit());
        for (String file : files) {
            values = null;
            try {
                BrokerStartup.createBrokerController(new String[] {"-c", file});
            } catch (SecurityException exit) {
                lines.println(JSON.toJSONString(values));
            }
        }
        System.setSecurityManager(null);
        System.exit(0);
    }

    public static void report(Object broker, Object server, Object client, Object store) throws Exception {
        Map<String, String> found = new TreeMap<>();
        for (Object config : new Object[] {broker, store, client, server}) {
            for (Method method : config.getClass().getMethods()) {
                String name = method.getName().replaceFirst("^(get|is)", "");
                if (name.equals(method.getName()) || method.getParameterCount() > 0) continue;
                Object value = method.invoke(config);
                found.put(name.substring(0, 1).toLowerCase() + name.substring(1), value == null ? "" : value.toString());
            }
        }
        // Since 5.1.0, the store decides whether it has a pool.
        for (Method method : DefaultMessageStore.class.getMethods()) {
            if (!method.getName().equals("isTransientStorePoolEnable")) continue;
            var unsafe = (sun.misc.Unsafe) field(sun.misc.Unsafe.class, "theUnsafe").get(null);
            Object unopened = unsafe.allocateInstance(DefaultMessageStore.class);
            field(DefaultMessageStore.class, "brokerConfig").set(unopened, broker);
            field(DefaultMessageStore.class, "messageStoreConfig").set(unopened, store);
            found.put("transientStorePoolEnable", method.invoke(unopened).toString());
        }
        values = found;
        System.exit(0);
    }

    private static Field field(Class<?> type, String name) throws Exception {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
