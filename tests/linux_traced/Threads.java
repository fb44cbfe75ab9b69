import java.io.File;
import java.io.RandomAccessFile;
import java.lang.ref.WeakReference;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/** Its output depends on the order of threads, the clocks, randomness and the garbage collector. */
public class Threads {
  static final int WRITERS = 4;
  static final int ROUNDS = 100;
  static final int RECORD_BYTES = 256;

  static volatile boolean released;
  static volatile boolean collected;

  static synchronized void append(MappedByteBuffer log, int hash) {
    int start = log.position();
    log.putLong(System.nanoTime());
    Thread.yield();
    log.putInt(hash).position(start + RECORD_BYTES);
  }

  static void write(MappedByteBuffer log) {
    for (int round = 1; round <= ROUNDS; ++round) {
      WeakReference<Object> canary = new WeakReference<>(new Object());
      List<byte[]> garbage = new ArrayList<>();
      for (int i = 0; i < 500; ++i) garbage.add(new byte[4 * i]);
      if (canary.get() == null) collected = true;
      append(log, garbage.hashCode());
      if (round % 10 == 0) log.force();
      released = true;
      try {
        Thread.sleep(ThreadLocalRandom.current().nextInt(20));
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  public static void main(String[] arguments) throws Exception {
    File file = File.createTempFile("threads", ".log");
    FileChannel channel = new RandomAccessFile(file, "rw").getChannel();
    channel.lock();
    MappedByteBuffer log = channel.map(FileChannel.MapMode.READ_WRITE, 0, WRITERS * ROUNDS * RECORD_BYTES);
    List<Thread> writers = new ArrayList<>();
    for (int i = 0; i < WRITERS; ++i) writers.add(new Thread(() -> write(log)));
    writers.forEach(Thread::start);
    while (!released) {}
    for (Thread writer : writers) writer.join();

    byte[] mapped = new byte[log.position()];
    log.flip().get(mapped);
    if (!Arrays.equals(mapped, Files.readAllBytes(file.toPath()))) throw new AssertionError("the file differs");
    if (!collected) throw new AssertionError("no garbage was collected");
    System.out.println("hash " + Arrays.hashCode(mapped) + ", " + UUID.randomUUID());
  }
}
