package io.millrace.benchmark.hostile;

import io.millrace.benchmark.load.JavaClient;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Neighbours;
import io.millrace.benchmark.row.Topic;
import io.millrace.benchmark.row.Trial;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/// A Java producer that sends as much as it may, which its quota says.
public final class GreedyProducer implements Neighbours {
  private static final String CLIENT = "greedy";
  private static final double BYTES_PER_SECOND = 10_000_000;
  private static final int RECORD_BYTES = 1_000;

  private final String topic;
  private final AtomicLong acknowledged = new AtomicLong();
  private final KafkaProducer<byte[], byte[]> producer;
  private final Thread thread;

  private GreedyProducer(String bootstrap, String topic) {
    this.topic = topic;
    this.producer =
        JavaClient.of(bootstrap)
            .with("client.id", CLIENT)
            .with("acks", "1")
            .with("batch.size", "65536")
            .with("linger.ms", "5")
            .with("delivery.timeout.ms", "600000")
            .with("enable.metrics.push", "false")
            .producer();
    this.thread = Thread.ofPlatform().daemon().name(CLIENT).start(this::produce);
  }

  /// Sets the quota and begins.
  public static GreedyProducer at(Trial trial, Topic topic) {
    String bootstrap = "127.0.0.1:" + trial.broker().address().getPort();
    ClientQuotaEntity client = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, CLIENT));
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      var rate = new ClientQuotaAlteration.Op("producer_byte_rate", BYTES_PER_SECOND);
      var quota = new ClientQuotaAlteration(client, List.of(rate));
      Waits.await(admin.alterClientQuotas(List.of(quota)).all(), "the quota was not set");
    }
    return new GreedyProducer(bootstrap, topic.name());
  }

  private void produce() {
    byte[] value = new byte[RECORD_BYTES];
    try {
      while (!Thread.interrupted()) {
        producer.send(
            new ProducerRecord<>(topic, value),
            (record, failure) -> {
              if (failure == null) {
                acknowledged.incrementAndGet();
              }
            });
      }
    } catch (KafkaException | IllegalStateException e) {
      // It has been closed.
    }
  }

  @Override
  public void count(Map<Metric, Double> values, double seconds) {
    values.put(Metric.MEGABYTES_PER_SECOND, acknowledged.get() * RECORD_BYTES / seconds / 1e6);
  }

  @Override
  public String story() {
    return "the greedy producer got %,d records acknowledged".formatted(acknowledged.get());
  }

  @Override
  public void close() {
    thread.interrupt();
    producer.close(Duration.ZERO);
  }
}
