package io.millrace.benchmark.link;

import io.millrace.admin.client.Futures;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.proc.ClusterMeter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Topic;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/// Samples the `rpo_ms` that a link reports while its source is written.
public final class LinkRpoRow extends LinkRow {
  private static final long INTERVAL_NS = 5_000_000;

  private final boolean transactional;

  public LinkRpoRow(boolean transactional) {
    super(DISTANT);
    this.transactional = transactional;
  }

  @Override
  Measurement run(ClusterPair pair) throws IOException {
    Topic topic = Topic.create(pair.trial, pair.trial.row(), 1);
    pair.link(topic);
    Map<String, Object> config =
        new HashMap<>(
            Map.of("bootstrap.servers", ClusterPair.bootstrap(pair.source), "linger.ms", 0));
    config.put("transactional.id", transactional ? pair.trial.row() : null);
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      if (transactional) {
        producer.initTransactions();
      }
      long warmUp = sample(pair, topic, producer).getTotalCount();
      ClusterMeter meter = pair.meter();
      Histogram rpoMs = sample(pair, topic, producer);
      Usage usage = meter.stop();
      pair.awaitRecords(topic, warmUp + rpoMs.getTotalCount());
      return new Measurement(
          Map.of(Metric.RPO_P50_MS, (double) rpoMs.getValueAtPercentile(50)),
          usage.foreign(),
          rpoMs.getTotalCount()
              + " samples; atomicity: "
              + pair.links.status(topic.name()).getFirst().atomicity());
    }
  }

  private Histogram sample(ClusterPair pair, Topic topic, Producer<String, String> producer) {
    var samples = new Histogram(3);
    long startNs = System.nanoTime();
    while (System.nanoTime() - startNs < pair.trial.scale().seconds() * 1e9) {
      if (transactional) {
        producer.beginTransaction();
      }
      Futures.get(producer.send(new ProducerRecord<>(topic.name(), "record")));
      if (transactional) {
        producer.commitTransaction();
      }
      LockSupport.parkNanos(INTERVAL_NS);
      Long rpoMs = pair.links.status(topic.name()).getFirst().rpoMs();
      if (rpoMs == null) {
        throw new LoadException("the link reports no RPO");
      }
      samples.recordValue(rpoMs);
    }
    return samples;
  }
}
