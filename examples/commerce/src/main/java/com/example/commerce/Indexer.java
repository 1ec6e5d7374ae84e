package com.example.commerce;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Copies orders and product totals to OpenSearch. Offsets are committed after the write, so a
/// crash repeats records. Document versions make that harmless.
record Indexer(Config config) implements Service {
  /// @param cents the revenue that remains of the order
  /// @param declined 1 or 0, so that its average is the error rate
  /// @param latencyMs from the database commit to this consumer
  record Order(
      String sku, Event.Type status, long cents, int declined, long timeMs, long latencyMs) {}

  @Override
  public void run() throws IOException, InterruptedException {
    var search = new OpenSearch(config);
    try (var consumer = config.consumer("kafka", "commerce-indexer")) {
      consumer.subscribe(Pattern.compile(config.allEvents() + "|" + Pattern.quote(Totals.TOPIC)));
      while (true) {
        var records = consumer.poll(POLL_TIMEOUT);
        List<OpenSearch.Document> documents = new ArrayList<>();
        for (var record : records) {
          if (record.topic().equals(Totals.TOPIC)) {
            continue;
          }
          Event event = Json.read(record.value(), Event.class);
          if (event.hasOrder()) {
            // Each region's database numbers its own orders.
            documents.add(order(config.isActiveActive() ? record.topic() + "-" : "", event));
          }
        }
        for (var record : records.records(Totals.TOPIC)) {
          Totals totals = Json.read(record.value(), Totals.class);
          documents.add(
              new OpenSearch.Document("products", record.key(), totals.version(), totals));
        }
        if (!documents.isEmpty()) {
          search.index(documents);
          consumer.commitSync();
        }
      }
    }
  }

  private static OpenSearch.Document order(String idPrefix, Event event) {
    var order =
        new Order(
            event.sku(),
            event.type(),
            event.type() == Event.Type.PAID ? event.cents() : 0,
            event.type() == Event.Type.DECLINED ? 1 : 0,
            event.timeMs(),
            System.currentTimeMillis() - event.timeMs());
    return new OpenSearch.Document(
        "orders", idPrefix + event.orderId(), event.createsOrder() ? 1 : 2, order);
  }
}
