package interop;

import com.alibaba.fastjson.JSON;
import com.alibaba.fastjson.JSONObject;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.rocketmq.store.DefaultMessageStore;

/**
 * Runs the commands of the differential recovery against the store of a release other than 5.3.3.
 * The protocol and the commands are those of the main driver, which needs the classes of 5.3.3.
 */
public final class Driver {
    private static final Map<String, DefaultMessageStore> open = new TreeMap<>();

    public static void main(String[] arguments) throws Exception {
        PrintStream answers = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        System.setOut(System.err);
        BufferedReader lines =
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            JSONObject answer = new JSONObject(true);
            try {
                run(JSON.parseObject(line), answer);
                answer.put("ok", true);
            } catch (Throwable problem) {
                problem.printStackTrace();
                answer.put("ok", false);
                answer.put("error", problem.toString());
            }
            answers.println(answer.toJSONString());
        }
        Runtime.getRuntime().halt(0);  // RocketMQ's remaining threads must not delay the exit.
    }

    private static void run(JSONObject request, JSONObject answer) throws Exception {
        String name = request.getString("name");
        switch (request.getString("command")) {
            case "open" -> {
                DefaultMessageStore store = Stores.open(request);
                if (!store.load()) throw new IllegalStateException("RocketMQ refuses the store");
                store.start();
                open.put(name, store);
            }
            case "put" -> {
                new Messages(request).put(open.get(name));
                while (open.get(name).dispatchBehindBytes() > 0) Thread.sleep(1);
            }
            case "copy" -> copy(open.get(name), Path.of(request.getString("to")));
            case "close" -> close(request.getJSONArray("names"));
            case "recover" -> recover(request, answer);
            default -> throw new IllegalArgumentException("no such command");
        }
    }

    /** Copies the files of an open store, which gives what a killed broker would leave. */
    private static void copy(DefaultMessageStore store, Path to) throws Exception {
        Path from = Path.of(store.getMessageStoreConfig().getStorePathRootDir());
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) Files.copy(path, to.resolve(from.relativize(path)));
        }
    }

    /** Shuts the stores down in parallel, because each shutdown sleeps for seconds. */
    private static void close(List<Object> names) throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (Object name : names) threads.add(new Thread(open.remove((String) name)::shutdown));
        for (Thread thread : threads) thread.start();
        for (Thread thread : threads) thread.join();
    }

    /** Reports what a store holds when a broker would begin to serve it. */
    private static void recover(JSONObject request, JSONObject answer) throws Exception {
        DefaultMessageStore store = Stores.open(request);
        try {
            boolean loaded = store.load();
            answer.put("loaded", loaded);
            if (!loaded) return;
            if (Release.DISPATCHES_AT_START) store.start();
            answer.putAll(Stores.report(store));
        } finally {
            new Thread(store::shutdown).start();  // It sleeps for seconds.
        }
    }

    private Driver() {}
}
