package example;

import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.springframework.context.annotation.Profile;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.messaging.MessagingException;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;

/** Accepts an order only after RocketMQ has answered SEND_OK. */
@RestController
@Profile("shop")
class Shop {
  private final RocketMQTemplate rocketMq;

  Shop(RocketMQTemplate rocketMq) {
    this.rocketMq = rocketMq;
  }

  @PutMapping("/orders/{id}")
  ResponseEntity<Void> place(@PathVariable String id) {
    boolean stored;
    try {
      stored = rocketMq.syncSend("orders", id).getSendStatus() == SendStatus.SEND_OK;
    } catch (MessagingException failure) {
      stored = false;
    }
    return ResponseEntity.status(stored ? HttpStatus.ACCEPTED : HttpStatus.SERVICE_UNAVAILABLE)
        .build();
  }
}
