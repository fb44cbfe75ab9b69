package drydock;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;

/**
 * Starts a broker on JDK 8 under the tracer, once the JVM has compiled RocketMQ's spin lock without counters.
 *
 * <p>Otherwise the first thread that spins waits for the compiler, and a second one can spin with counters meanwhile.
 * The tracer cannot recognise that loop. Later JDKs have an option that compiles one method early.
 */
public final class Launcher {
    private static final int CALLS = 300_000; // This exceeds the optimiser's threshold.

    private Launcher() {}

    /** The arguments are the name of the main class, and its own arguments. */
    public static void main(String[] arguments) throws Throwable {
        useSpinLock();
        Object rest = Arrays.copyOfRange(arguments, 1, arguments.length);
        try {
            Class.forName(arguments[0]).getMethod("main", String[].class).invoke(null, rest);
        } catch (InvocationTargetException error) {
            throw error.getCause();
        }
    }

    private static void useSpinLock() {
        try {
            Class<?> type = Class.forName("org.apache.rocketmq.store.PutMessageSpinLock");
            Object lock = type.getConstructor().newInstance();
            Method[] methods = {type.getMethod("lock"), type.getMethod("unlock")};
            Object[] none = {};
            for (int i = 0; i < 2 * CALLS; i++) methods[i % 2].invoke(lock, none);
        } catch (ReflectiveOperationException absent) {
            // A user's own build need not have this lock.
        }
    }
}
