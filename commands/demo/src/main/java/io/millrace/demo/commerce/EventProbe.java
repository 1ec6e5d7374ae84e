package io.millrace.demo.commerce;

import static io.millrace.metadata.json.PlainJson.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.demo.Timeline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;

/// A `read_committed` consumer that measures the time from each database commit to the arrival of
/// its event.
final class EventProbe implements AutoCloseable {

  /// The latencies cover the measured periods only, and are null without a sample.
  ///
  /// @param duplicates records that repeat an event of the same cluster
  record Summary(int events, int duplicates, @Nullable Long medianMs, @Nullable Long p99Ms) {}

  private final Timeline timeline;
  private final Set<String> seen = new HashSet<>();
  private final List<Long> latenciesMs = new ArrayList<>();
  private int duplicates;
  private @Nullable Thread reader;

  /// The reader ends when this changes.
  private volatile String bootstrap = "";

  private volatile long latestEventMs;
  private volatile boolean measuring;

  EventProbe(Timeline timeline) {
    this.timeline = timeline;
  }

  /// Reads this cluster from the beginning, unless it is being read already.
  void follow(String cluster) throws InterruptedException {
    if (!cluster.equals(bootstrap)) {
      close();
      bootstrap = cluster;
      reader = Thread.ofPlatform().name("probe").daemon().start(() -> read(cluster));
    }
  }

  long latestEventMs() {
    return latestEventMs;
  }

  void measure(Duration period) throws InterruptedException {
    measuring = true;
    Thread.sleep(period);
    measuring = false;
  }

  /// Call after [#close].
  Summary summary() {
    Collections.sort(latenciesMs);
    return new Summary(seen.size(), duplicates, percentile(0.5), percentile(0.99));
  }

  private @Nullable Long percentile(double fraction) {
    return latenciesMs.isEmpty() ? null : latenciesMs.get((int) (latenciesMs.size() * fraction));
  }

  private void read(String cluster) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            cluster,
            "isolation.level",
            "read_committed",
            "auto.offset.reset",
            "earliest");
    Set<String> inCluster = new HashSet<>();
    var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    try {
      consumer.assign(
          consumer.partitionsFor(Deployment.TOPIC).stream()
              .map(each -> new TopicPartition(each.topic(), each.partition()))
              .toList());
      while (bootstrap.equals(cluster)) {
        for (var record : consumer.poll(Duration.ofMillis(200))) {
          JsonNode event = JSON.readTree(record.value());
          String id = event.path("id").asText();
          if (!inCluster.add(id)) {
            duplicates++;
          } else if (seen.add(id)) {
            onEvent(event.path("timeMs").asLong());
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
  }

  private void onEvent(long committedMs) {
    long latencyMs = System.currentTimeMillis() - committedMs;
    long nowNs = System.nanoTime();
    timeline.onAck(nowNs - TimeUnit.MILLISECONDS.toNanos(latencyMs), nowNs);
    if (measuring) {
      latenciesMs.add(latencyMs);
    }
    latestEventMs = Math.max(latestEventMs, committedMs);
  }

  @Override
  public void close() throws InterruptedException {
    bootstrap = "";
    if (reader != null) {
      reader.join();
    }
  }
}
