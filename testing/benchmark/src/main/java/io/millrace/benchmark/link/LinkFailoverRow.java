package io.millrace.benchmark.link;

import io.millrace.admin.client.Futures;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkStatus;
import io.millrace.benchmark.proc.ClusterMeter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Filled;
import io.millrace.benchmark.row.Topic;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/// A failover after the source was killed, on a mirror that has never run one.
public final class LinkFailoverRow extends LinkRow {
  private static final int PARTITIONS = 1_000;

  public LinkFailoverRow() {
    super(Duration.ZERO);
  }

  @Override
  Measurement run(ClusterPair pair) throws IOException {
    Topic topic = Topic.create(pair.trial, pair.trial.row(), PARTITIONS);
    Filled filled = Filled.withOneEach(pair.trial, topic);
    pair.link(topic);
    String checked = pair.verify(filled);
    pair.source.kill();
    Map<String, Object> config =
        Map.of("bootstrap.servers", ClusterPair.bootstrap(pair.mirror), "batch.size", 1024);
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.partitionsFor(topic.name());
      ClusterMeter meter = pair.meter();
      pair.links.apply(LinkOperations.FAILOVER, new LinkName(topic.name()));
      pair.links.await(topic.name(), ClusterPair.TIMEOUT, LinkStatus::writable);
      IntStream.range(0, PARTITIONS)
          .mapToObj(it -> producer.send(new ProducerRecord<>(topic.name(), it, "", "record")))
          .toList()
          .forEach(Futures::get);
      Usage usage = meter.stop();
      pair.awaitRecords(topic, 2L * PARTITIONS);
      return new Measurement(Map.of(Metric.SECONDS, usage.seconds()), usage.foreign(), checked);
    }
  }
}
