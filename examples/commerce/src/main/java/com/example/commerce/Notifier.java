package com.example.commerce;

import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/// Adds a message to the customer's inbox for each order event. It uses a share group, so any
/// number of instances can work on one hot partition. Delivery is at least once, and the event id
/// is the idempotency key. Pass the same key to an e-mail provider.
record Notifier(Config config) implements Service {
  static final String GROUP = "commerce-notifier";

  @Override
  public void run() throws SQLException {
    Properties properties = config.section("kafka");
    properties.put("group.id", GROUP);
    properties.put("share.acknowledgement.mode", "explicit");
    // The database is opened first, so that an outage does not use up the delivery attempts.
    try (var database = new Database(config);
        var consumer =
            new KafkaShareConsumer<>(
                properties, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(Event.TOPIC));
      while (true) {
        var records = consumer.poll(POLL_TIMEOUT);
        for (var record : records) {
          Event event = Json.read(record.value(), Event.class);
          if (event.hasOrder()) {
            database.update(
                "INSERT INTO notifications VALUES (?, ?, ?) ON CONFLICT DO NOTHING",
                event.id(),
                event.orderId(),
                event.type().name());
          }
        }
        database.commit();
        records.forEach(record -> consumer.acknowledge(record, AcknowledgeType.ACCEPT));
      }
    }
  }
}
