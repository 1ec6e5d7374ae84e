package com.example.commerce;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// Compares every store with PostgreSQL, product by product. Stop the checkout first.
record Audit(Config config) {
  private static final int MAX_DIFFERENCES = 10;

  /// The figures of one store, by name and then by product.
  private static final class Figures {
    final Map<String, Map<String, Long>> values = new TreeMap<>();

    Figures(String... names) {
      Stream.of(names).forEach(name -> values.put(name, new TreeMap<>()));
    }

    Map<String, Long> of(String name) {
      return Objects.requireNonNull(values.get(name));
    }

    void put(String sku, Totals totals) {
      of("stock").put(sku, totals.stock());
      of("cents").put(sku, totals.cents());
      of("orders").put(sku, totals.orders());
    }

    Map<String, Long> sums() {
      Map<String, Long> sums = new TreeMap<>();
      values.forEach(
          (name, bySku) -> sums.put(name, bySku.values().stream().reduce(0L, Long::sum)));
      return sums;
    }
  }

  record Report(boolean exact, Map<String, Map<String, Long>> stores, List<String> differences) {}

  /// Waits up to `timeout` for the stores to agree, and prints the last comparison as JSON.
  boolean run(Duration timeout) throws Exception {
    Instant deadline = Instant.now().plus(timeout);
    Report report = compare();
    while (!report.exact && Instant.now().isBefore(deadline)) {
      Thread.sleep(Duration.ofSeconds(1));
      report = compare();
    }
    System.out.println(Json.write(report));
    return report.exact;
  }

  private Report compare() throws Exception {
    Figures expected =
        query(
            Map.of(
                "stock", "SELECT sku, stock FROM products",
                "cents",
                    "SELECT sku, sum(p.cents) FROM payments p JOIN orders o ON o.id = order_id GROUP BY 1",
                "orders", "SELECT sku, count(*) FROM orders GROUP BY 1",
                "notifications",
                    "SELECT sku, sum(1 + (status = 'REFUNDED')::int) FROM orders GROUP BY 1"));
    Map<String, Figures> stores = new LinkedHashMap<>();
    stores.put("postgresql", expected);
    stores.put("streams", totalsTopic());
    stores.put("opensearch_products", productIndex());
    stores.put("opensearch_orders", orderIndex());
    stores.put(
        "provider",
        query(
            Map.of(
                "cents",
                "SELECT sku, sum(s.cents) FROM settlements s JOIN orders o ON o.id = order_id GROUP BY 1")));
    stores.put(
        "inbox",
        query(
            Map.of(
                "notifications",
                "SELECT sku, count(*) FROM notifications JOIN orders o ON o.id = order_id GROUP BY 1")));

    Map<String, Map<String, Long>> sums = new LinkedHashMap<>();
    List<String> differences = new ArrayList<>();
    stores.forEach((store, figures) -> {
      sums.put(store, figures.sums());
      figures.values.forEach((name, actual) ->
          differences.addAll(differences(store + " " + name, expected.of(name), actual)));
    });
    return new Report(
        differences.isEmpty(), sums, differences.stream().limit(MAX_DIFFERENCES).toList());
  }

  private static List<String> differences(
      String figure, Map<String, Long> expected, Map<String, Long> actual) {
    return Stream.concat(expected.keySet().stream(), actual.keySet().stream())
        .distinct()
        .filter(sku -> !expected.getOrDefault(sku, 0L).equals(actual.getOrDefault(sku, 0L)))
        .map(sku ->
            "%s of %s: %s, expected %s".formatted(figure, sku, actual.get(sku), expected.get(sku)))
        .toList();
  }

  private Figures query(Map<String, String> queries) throws SQLException {
    var figures = new Figures(queries.keySet().toArray(String[]::new));
    try (var database = new Database(config)) {
      for (var query : queries.entrySet()) {
        database
            .query(query.getValue(), row -> Map.entry(row.getString(1), row.getLong(2)))
            .forEach(row -> figures.of(query.getKey()).put(row.getKey(), row.getValue()));
      }
    }
    return figures;
  }

  private Figures totalsTopic() {
    var figures = new Figures("stock", "cents", "orders");
    try (var consumer = config.consumer("kafka", null)) {
      var partitions =
          consumer.partitionsFor(Totals.TOPIC).stream()
              .map(each -> new TopicPartition(each.topic(), each.partition()))
              .toList();
      consumer.assign(partitions);
      for (var end : consumer.endOffsets(partitions).entrySet()) {
        while (consumer.position(end.getKey()) < end.getValue()) {
          consumer
              .poll(Service.POLL_TIMEOUT)
              .forEach(
                  record -> figures.put(record.key(), Json.read(record.value(), Totals.class)));
        }
      }
    }
    return figures;
  }

  private Figures productIndex() throws IOException, InterruptedException {
    var figures = new Figures("stock", "cents", "orders");
    for (JsonNode hit : search("products", "{\"size\": 10000}").at("/hits/hits")) {
      figures.put(
          hit.path("_id").asText(), Json.read(hit.path("_source").toString(), Totals.class));
    }
    return figures;
  }

  private Figures orderIndex() throws IOException, InterruptedException {
    var figures = new Figures("cents", "orders");
    String bySku =
        """
        {"size": 0, "aggs": {"sku": {
          "terms": {"field": "sku", "size": 10000},
          "aggs": {"cents": {"sum": {"field": "cents"}}}}}}
        """;
    for (JsonNode bucket : search("orders", bySku).at("/aggregations/sku/buckets")) {
      String sku = bucket.path("key").asText();
      figures.of("cents").put(sku, bucket.at("/cents/value").asLong());
      figures.of("orders").put(sku, bucket.path("doc_count").asLong());
    }
    return figures;
  }

  private JsonNode search(String index, String query) throws IOException, InterruptedException {
    var search = new OpenSearch(config);
    search.post("/" + index + "/_refresh?ignore_unavailable=true", "");
    return search.post("/" + index + "/_search?ignore_unavailable=true", query);
  }
}
