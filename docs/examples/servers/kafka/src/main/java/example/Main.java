package example;

import module java.base;

import kafka.Kafka;
import kafka.tools.StorageTool;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The programs of the drill. The first argument selects one. */
public final class Main {
  private static final String SERVERS = "kafka-1:9092,kafka-2:9092,kafka-3:9092";
  private static final String CLUSTER_ID = "AAAAAAAAQACAAAAAAAAAAQ";
  private static final String TOPIC = "keys";

  static void main(String[] args) throws Exception {
    switch (args.length == 0 ? "" : args[0]) {
      case "broker" -> broker(args[1]);
      case "create-topic" -> createTopic();
      case "write" -> write();
      case "read" -> read();
      default -> {
        System.err.println("Usage: java -jar kafka-drill.jar broker ID | create-topic | write | read");
        System.exit(2);
      }
    }
  }

  /** Does the work of kafka-storage.sh and kafka-server-start.sh in one JVM. */
  private static void broker(String id) throws IOException {
    var settings = "/tmp/broker.properties";
    Files.writeString(Path.of(settings), Files.readString(Path.of("broker.properties"))
        + "node.id=%s\nadvertised.listeners=PLAINTEXT://kafka-%s:9092\n".formatted(id, id));
    if (Files.notExists(Path.of("/data/meta.properties"))) {
      int status = StorageTool.execute(new String[] {"format", "--cluster-id", CLUSTER_ID, "--config", settings}, System.out);
      if (status != 0) System.exit(status);
    }
    Kafka.main(new String[] {settings});
  }

  /** Creates one partition with three replicas, whose first leader is broker 1. */
  private static void createTopic() throws ExecutionException, InterruptedException {
    var topic = new NewTopic(TOPIC, Map.of(0, List.of(1, 2, 3)))
        .configs(Map.of("min.insync.replicas", "2", "flush.messages", System.getenv("FLUSH_MESSAGES")));
    try (var admin = Admin.create(Map.of("bootstrap.servers", SERVERS))) {
      admin.createTopics(List.of(topic)).all().get();
    }
    IO.println("created the topic");
  }

  /** Sends up to five new keys a second, and prints those that are acknowledged. */
  private static void write() throws InterruptedException {
    Map<String, Object> settings = Map.of(
        "bootstrap.servers", SERVERS,
        "acks", System.getenv("ACKS"),
        "request.timeout.ms", 2000,
        "delivery.timeout.ms", 3000,
        "max.block.ms", 3000,
        "socket.connection.setup.timeout.ms", 2000,
        "socket.connection.setup.timeout.max.ms", 2000);
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (long number = 1; ; number++) {
        var key = "key-" + number;
        try {
          producer.send(new ProducerRecord<>(TOPIC, key, "value")).get();
          IO.println("acknowledged " + key);
        } catch (ExecutionException e) {
          IO.println("failed " + key + ": " + e.getCause());
        }
        Thread.sleep(200);
      }
    }
  }

  /** Prints all keys of the partition. */
  private static void read() {
    var partition = new TopicPartition(TOPIC, 0);
    Map<String, Object> settings = Map.of("bootstrap.servers", SERVERS, "auto.offset.reset", "earliest");
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      while (consumer.position(partition) < end) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) IO.println(record.key());
      }
    }
  }
}
