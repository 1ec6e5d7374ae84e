package com.example.commerce;

import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/// Settles charges and refunds with the payment provider, for which a table stands in.
///
/// A refund must follow its charge, and a provider is slow. The group has `share.order=key`, so any
/// number of instances share a hot partition, and each product's events still arrive in order. Only
/// a region failover can reorder them, so the event id is the idempotency key, and amounts add up.
record Payments(Config config) implements Service {
  static final String GROUP = "commerce-payments";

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
        // A poll has at most one event of each product. The next follows when this one is accepted.
        var records = consumer.poll(POLL_TIMEOUT);
        for (var record : records) {
          Event event = Json.read(record.value(), Event.class);
          if (event.cents() != 0) {
            database.update(
                "INSERT INTO settlements VALUES (?, ?, ?) ON CONFLICT DO NOTHING",
                event.id(),
                event.orderId(),
                event.cents());
          }
        }
        database.commit();
        records.forEach(record -> consumer.acknowledge(record, AcknowledgeType.ACCEPT));
      }
    }
  }
}
