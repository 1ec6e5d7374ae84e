package io.millrace.benchmark.lifecycle;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.load.Filled;
import io.millrace.benchmark.load.JavaProducers;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Nodes;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.ControlConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/// Times count from the exec of the JVM. The page cache survives, as it does when a process dies.
public final class Starts {
  private static final int COMMITTED_PARTITIONS = 1_000;
  private static final int FULL_NODE_TOPICS = 50;

  /// A controller writes at most 10,000 records for a request.
  private static final int MAX_TOPIC_PARTITIONS = 2_500;

  /// A response with thousands of partitions costs its node some milliseconds.
  private static final Duration METADATA_INTERVAL = Duration.ofMillis(200);

  private Starts() {}

  /// Millrace formats its directory within the measured time, Kafka before.
  public static Measurement first(Trial run) throws IOException {
    run.form(Nodes.ONE);
    return untilMetadata(run).noting("Metadata names the broker");
  }

  public static Runner clean(Trial trial) throws IOException {
    trial.node().ensureRunning();
    Filled data = Filled.with(trial.topic(6), 1 << 20);
    return run -> {
      run.node().stop();
      return untilMetadata(run).noting(data.readBack());
    };
  }

  private static Measurement untilMetadata(Trial run) throws IOException {
    Meter meter = run.meter();
    BrokerUnderTest.Start start = run.node().start();
    return Figures.of(Metric.RSS_MB)
        .measure(meter.stop())
        .with(Metric.SECONDS, start.seconds())
        .with(Metric.CPU_SECONDS, start.cpuSeconds());
  }

  /// Starts the stopped node, and measures until `awaitRecovery` returns.
  public static Measurement until(Trial run, Runnable awaitRecovery) throws IOException {
    Meter meter = run.meter();
    double metadataSeconds = run.node().start().seconds();
    awaitRecovery.run();
    return Figures.DURATION.measure(meter.stop()).with(Metric.METADATA_SECONDS, metadataSeconds);
  }

  public static Measurement afterKill(Trial run) throws IOException {
    run.node().ensureRunning();
    Filled data = Filled.with(run.topic(run.scale().partitions()), run.scale().restartBytes());
    run.node().kill();
    return until(run, data::awaitEnds).noting(data.readBack());
  }

  /// Also reports the memory before the kill.
  public static Measurement withManyPartitions(Trial run) throws IOException {
    Meter filling = run.start(Nodes.ONE).meter();
    int partitions = 10 * run.scale().clusterPartitions();
    List<Filled> topics = new ArrayList<>();
    for (int i = 0; i < FULL_NODE_TOPICS; i++) {
      topics.add(Filled.withOneEach(run.topic(partitions / FULL_NODE_TOPICS)));
    }
    Usage filled = filling.stop();
    run.node().kill();
    Measurement measured = until(run, () -> topics.forEach(Filled::awaitEnds));
    for (Filled topic : topics) {
      topic.readBack();
    }
    return measured
        .with(Metric.RSS_MB, filled.rssMegabytes())
        .noting(
            "%,d partitions created in %.0f s, and read back"
                .formatted(partitions, filled.seconds()));
  }

  /// The commits are in one partition of `__consumer_offsets`, which is not compacted.
  public static Runner withCommits(Trial trial) throws IOException {
    Topic topic = trial.start(Nodes.ONE).topic(COMMITTED_PARTITIONS);
    trial.admin().committed(topic.name());
    trial
        .admin()
        .topic("__consumer_offsets")
        .set("min.compaction.lag.ms", Duration.ofDays(1).toMillis());
    long last = trial.scale().commits() / COMMITTED_PARTITIONS;
    commitUpTo(last, topic, trial.node());
    return run -> {
      run.node().stop();
      Measurement measured = until(run, () -> run.admin().committed(topic.name()));
      long current =
          run.admin().committed(topic.name()).stream().filter(it -> it.offset() == last).count();
      LoadException.require(current == COMMITTED_PARTITIONS, "committed offsets are lost");
      return measured.noting("the last of %,d commits read back".formatted(run.scale().commits()));
    };
  }

  private static void commitUpTo(long last, Topic topic, BrokerUnderTest node) throws IOException {
    var offsets = new OffsetCommitRequestTopic().setTopicId(topic.id());
    for (int i = 0; i < topic.partitions(); i++) {
      offsets.partitions().add(new OffsetCommitRequestPartition().setPartitionIndex(i));
    }
    var request =
        new OffsetCommitRequestData().setGroupId(topic.name()).setTopics(List.of(offsets));
    try (var connection = new ControlConnection(node.address())) {
      for (long i = 0; i < last; i++) {
        offsets.partitions().forEach(it -> it.setCommittedOffset(it.committedOffset() + 1));
        var response = (OffsetCommitResponseData) connection.ask(ApiKeys.OFFSET_COMMIT, request);
        LoadException.require(
            response.topics().getFirst().partitions().stream().allMatch(it -> it.errorCode() == 0),
            "a commit has failed");
      }
    }
  }

  /// Ends all nodes, starts them together, and waits for all leaders and then all replicas.
  public static Runner cluster(Trial trial, boolean isClean) {
    List<Topic> topics = new ArrayList<>();
    for (int left = trial.scale().clusterPartitions(); left > 0; left -= MAX_TOPIC_PARTITIONS) {
      Topic topic = trial.topic(Math.min(left, MAX_TOPIC_PARTITIONS));
      topics.add(topic);
      try (var producer = new JavaProducers(trial.client().withBatches(1024, 50), topic, 1, 8, 1)) {
        producer.send(JavaProducers.FULL_SPEED, Limit.requests(topic.partitions()));
      }
    }
    return run -> {
      Waits.sleepSeconds(run.scale().calmSeconds());
      Meter stopping = run.meter();
      if (isClean) {
        run.cluster().stop();
      } else {
        run.cluster().kill();
      }
      double stopSeconds = stopping.seconds();
      Meter meter = run.meter();
      run.cluster().begin();
      awaitEach(run, it -> it.leaderId() > 0);
      double ledSeconds = meter.seconds();
      awaitEach(run, it -> it.isrNodes().size() == run.cluster().size());
      Usage usage = meter.stop();
      for (Topic topic : topics) {
        Waits.until(
            "every record", () -> LongStream.of(topic.endOffsets()).allMatch(end -> end == 1));
      }
      return Figures.DURATION
          .measure(usage)
          .with(Metric.STOP_SECONDS, stopSeconds)
          .with(Metric.METADATA_SECONDS, ledSeconds)
          .noting("every partition has its record");
    };
  }

  private static void awaitEach(Trial run, Predicate<MetadataResponsePartition> wanted) {
    Waits.until(
        "all partitions",
        METADATA_INTERVAL,
        () -> {
          try (var connection = new ControlConnection(run.node().address())) {
            return connection.partitions(run.row()).stream().filter(wanted).count()
                == run.scale().clusterPartitions();
          }
        });
  }
}
