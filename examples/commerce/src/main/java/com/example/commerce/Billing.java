package com.example.commerce;

import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/// Writes an invoice for each paid order, in the region that owns the order's topic.
///
/// Invoices have the prefix of their orders, and commit together with the offset. So a failover
/// keeps or undoes both, and a former owner cannot write an invoice.
record Billing(Config config) implements Service {
  private static final String GROUP = "commerce-billing";

  record Invoice(long orderId, long cents, String region) {}

  static String invoicesOf(String events) {
    return events.replaceFirst("events$", "invoices");
  }

  @Override
  public void run() {
    Properties settings = config.section("kafka");
    settings.put("transactional.id", GROUP + "-" + config.get("instance.id"));
    var text = new StringSerializer();
    try (var consumer = config.worker(GROUP);
        var producer = new KafkaProducer<>(settings, text, text)) {
      producer.initTransactions();
      consumer.subscribe(Pattern.compile(config.allEvents()));
      while (true) {
        var records = consumer.poll(POLL_TIMEOUT);
        for (var next : records.nextOffsets().entrySet()) {
          producer.beginTransaction();
          records.records(next.getKey()).forEach(record -> bill(producer, record));
          producer.sendOffsetsToTransaction(Map.ofEntries(next), consumer.groupMetadata());
          producer.commitTransaction();
        }
      }
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The commit fails if a send has.
  private void bill(KafkaProducer<String, String> producer, ConsumerRecord<String, String> record) {
    Event event = Json.read(record.value(), Event.class);
    if (event.type() == Event.Type.PAID) {
      String invoice =
          Json.write(new Invoice(event.orderId(), event.cents(), config.get("region")));
      producer.send(
          new ProducerRecord<>(
              invoicesOf(record.topic()), String.valueOf(event.orderId()), invoice));
    }
  }
}
