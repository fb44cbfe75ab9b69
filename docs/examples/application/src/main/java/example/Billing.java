package example;

import org.apache.rocketmq.spring.annotation.RocketMQMessageListener;
import org.apache.rocketmq.spring.core.RocketMQListener;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;

/** Charges each order that it receives. RocketMQ can deliver an order more than once. */
@Service
@Profile("billing")
@RocketMQMessageListener(topic = "orders", consumerGroup = "billing", consumeThreadNumber = 2)
public class Billing implements RocketMQListener<String> {
  private final JdbcTemplate database;

  Billing(JdbcTemplate database, @Value("${billing.idempotent}") boolean idempotent) {
    this.database = database;
    // With a unique order id, the database ignores a second charge. Without one, it stores both.
    database.execute(
        "CREATE TABLE IF NOT EXISTS charges (order_id TEXT" + (idempotent ? " UNIQUE)" : ")"));
  }

  @Override
  public void onMessage(String orderId) {
    database.update("INSERT INTO charges VALUES (?) ON CONFLICT DO NOTHING", orderId);
    System.out.println("billed " + orderId);
  }
}
