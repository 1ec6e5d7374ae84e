package com.example.commerce;

import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;

/// Computes each product's stock and revenue. Input offsets, state and output commit in one
/// transaction.
record TotalsApp(Config config) implements Service {
  static Topology topology() {
    var keys = Serdes.String();
    var events = Json.serde(Event.class);
    var totals = Json.serde(Totals.class);
    var builder = new StreamsBuilder().addStateStore(Deduplicator.store());
    builder.stream(Event.TOPIC, Consumed.with(keys, events))
        .processValues(Deduplicator::new, Deduplicator.STORE)
        .groupByKey(Grouped.with(keys, events))
        .aggregate(
            () -> Totals.ZERO, (_, event, sum) -> sum.add(event), Materialized.with(keys, totals))
        .toStream()
        .to(Totals.TOPIC, Produced.with(keys, totals));
    return builder.build();
  }

  @Override
  public void run() throws InterruptedException {
    Properties properties = config.section("kafka");
    properties.put("application.id", "commerce-totals");
    properties.put("processing.guarantee", "exactly_once_v2");
    properties.put("main.consumer.group.instance.id", config.get("instance.id"));
    properties.put("state.dir", config.get("state.dir"));
    var failed = new CountDownLatch(1);
    try (var streams = new KafkaStreams(topology(), properties)) {
      streams.setStateListener((state, _) -> {
        if (state == KafkaStreams.State.ERROR) {
          failed.countDown();
        }
      });
      streams.start();
      failed.await();
    }
  }
}
