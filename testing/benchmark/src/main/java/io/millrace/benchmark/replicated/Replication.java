package io.millrace.benchmark.replicated;

import io.millrace.benchmark.load.ConsumerGroup;
import io.millrace.benchmark.load.JavaClient;
import io.millrace.benchmark.load.JavaProducers;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Load;
import io.millrace.benchmark.row.LoadRunner;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.ControlConnection;
import java.io.IOException;
import java.time.Duration;
import org.HdrHistogram.Histogram;

/// Idempotent Java producers of records of 1 KiB, with `acks=all`.
public final class Replication {
  public static final Duration ROUND_TRIP = Duration.ofMillis(120);
  public static final int PARTITIONS = 6;
  private static final int RECORD_BYTES = 1024;
  private static final double PACED_RATE = 2_000;
  private static final Limit ROUND = Limit.of((8L << 30) / RECORD_BYTES, 20);

  /// An idempotent producer has five batches in flight, so one alone would be the bottleneck.
  private static final int DISTANT_PRODUCERS = 4;

  /// Fewer than five per two round trips, so that no record waits in the producer.
  private static final int DISTANT_RATE = 19;

  private Replication() {}

  public static JavaProducers bulkProducer(Trial run, Topic topic) {
    JavaClient client =
        run.client().withBackoff(1_000).withBatches(64 << 10, 5).with("buffer.memory", 64L << 20);
    return run.own(new JavaProducers(client, topic, 1, RECORD_BYTES, JavaProducers.BATCH));
  }

  private static JavaProducers pacedProducer(Trial run, Topic topic) {
    return run.own(
        new JavaProducers(run.client().withBatches(64 << 10, 0), topic, 1, RECORD_BYTES, 1));
  }

  public static LoadRunner bulk() {
    return run -> {
      JavaProducers producer = bulkProducer(run, run.topic(PARTITIONS));
      return new Load(
              Limit.of(run.scale().bulkBytes() / RECORD_BYTES, run.scale().seconds()),
              limit -> producer.send(JavaProducers.FULL_SPEED, limit),
              Figures.THROUGHPUT,
              measured -> measured.noting(producer.readBack()))
          .warmed(run);
    };
  }

  public static LoadRunner latency() {
    return run -> {
      Topic topic = run.topic(PARTITIONS);
      JavaProducers producer = pacedProducer(run, topic);
      ConsumerGroup consumer = run.own(new ConsumerGroup(topic));
      return new Load(
              Limit.seconds(run.scale().seconds()),
              limit -> {
                Outcome sent = producer.send(PACED_RATE, limit);
                consumer.awaitAll(producer.acknowledged);
                return sent.withLatency(consumer.drainLatencies(new Histogram(3)));
              },
              Figures.END_TO_END.perByte(),
              measured -> measured.noting("every record was read once"))
          .warmed(run);
    };
  }

  /// The throughput of one partition whose replicas are [#ROUND_TRIP] apart, and then its latency.
  public static Measurement regions(Trial run) {
    JavaClient client = run.client().withBatches(1_000_000, 100).with("buffer.memory", 6_000_000L);
    var bulk = run.own(new JavaProducers(client, run.topic(1), DISTANT_PRODUCERS, RECORD_BYTES, 1));
    JavaProducers paced = pacedProducer(run, run.topic(1));
    bulk.send(JavaProducers.FULL_SPEED, Limit.requests(DISTANT_PRODUCERS)); // connects
    paced.send(DISTANT_RATE, Limit.seconds(run.scale().warmSeconds()));
    Meter meter = run.meter();
    Limit limit = Limit.seconds(run.scale().seconds());
    Outcome sent = bulk.send(JavaProducers.FULL_SPEED, limit);
    double medianMs = paced.send(DISTANT_RATE, limit).millis(50);
    return Figures.of(Metric.MEGABYTES_PER_SECOND)
        .measure(meter.stop(), sent)
        .with(Metric.P50_MS, medianMs)
        .with(Metric.P50_ROUND_TRIPS, medianMs / ROUND_TRIP.toMillis())
        .noting(bulk.readBack())
        .noting(paced.readBack());
  }

  /// Counts the elections that full load alone causes. No disk holds an hour of it, so each round
  /// has a new topic, whose leader epochs count its elections.
  public static Measurement hour(Trial run) throws IOException {
    long epoch = run.admin().quorum().leaderEpoch();
    long records = 0;
    long elections = 0;
    Meter meter = run.meter();
    while (meter.seconds() < run.scale().steadySeconds()) {
      try (Trial round = run.nested()) {
        Topic topic = round.topic(PARTITIONS);
        JavaProducers producer = bulkProducer(round, topic);
        ConsumerGroup consumer = round.own(new ConsumerGroup(topic));
        records += producer.send(JavaProducers.FULL_SPEED, ROUND).records();
        consumer.awaitAll(producer.acknowledged);
        var partitions =
            round.own(new ControlConnection(run.node().address())).partitions(topic.name());
        LoadException.require(partitions.size() == PARTITIONS, "the metadata lacks partitions");
        long ofPartitions = partitions.stream().mapToLong(it -> it.leaderEpoch()).sum();
        long ofQuorum = run.admin().quorum().leaderEpoch() - epoch;
        if (ofQuorum + ofPartitions > 0) {
          run.note(
              "after %.0f s: %d quorum and %d partition elections"
                  .formatted(meter.seconds(), ofQuorum, ofPartitions));
        }
        epoch += ofQuorum;
        elections += ofQuorum + ofPartitions;
      }
    }
    return Figures.THROUGHPUT
        .measure(meter.stop(), records, records * RECORD_BYTES)
        .with(Metric.ELECTIONS, elections)
        .noting("%,d records read while they were written".formatted(records));
  }
}
