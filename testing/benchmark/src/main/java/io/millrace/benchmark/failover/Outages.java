package io.millrace.benchmark.failover;

import io.millrace.benchmark.broker.FaultyDisk;
import io.millrace.benchmark.load.Background;
import io.millrace.benchmark.load.JavaProducers;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.OtherWork;
import io.millrace.benchmark.replicated.Replication;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.ControlConnection;
import io.millrace.toolkit.load.AckGaps;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Faults under other loads than that of [Failover].
public final class Outages {
  private static final Duration SLOW_WRITE = Duration.ofMillis(100);
  private static final int HEALTHY_DISK_RATE = 250;

  private Outages() {}

  private static int next(int node) {
    return node % 3 + 1;
  }

  /// The node starts again at the end of the run.
  private static void kill(Trial run, int id, Topic topic) {
    run.onClose(topic::awaitInSync);
    run.onClose(run.cluster().node(id)::ensureRunning);
    run.cluster().node(id).kill();
  }

  /// Under full load, followers have to truncate segments that are not yet written back.
  public static Measurement loaded(Trial run) {
    Topic topic = run.topic(Replication.PARTITIONS);
    JavaProducers producer = Replication.bulkProducer(run, topic);
    int victim = next(run.admin().quorum().leaderId());
    var otherWork = new OtherWork();
    long beforeMs;
    long gapMs;
    try (var _ = producer.start(JavaProducers.FULL_SPEED)) {
      Waits.sleepSeconds(3);
      producer.gaps.take(System.nanoTime());
      Waits.sleepSeconds(3);
      beforeMs = producer.gaps.take(System.nanoTime()).ms();
      kill(run, victim, topic);
      Waits.sleepSeconds(4);
      long since = System.nanoTime();
      Waits.until("acknowledgements", () -> producer.gaps.allAcknowledgedSince(since));
      gapMs = producer.gaps.take(System.nanoTime()).ms();
    }
    return Failover.gap(gapMs, otherWork)
        .noting(beforeMs + " ms before the fault")
        .noting(producer.readBack());
  }

  /// Kills the active controller, which has no replica: how long no metadata can be changed.
  public static Measurement metadata(Trial run) {
    int controller =
        run.use(run.client().with("request.timeout.ms", 1_000)).admin().quorum().leaderId();
    List<Integer> others = List.of(next(controller), next(next(controller)));
    Topic topic = run.topic(2, Map.of(), i -> i == 0 ? others : others.reversed());
    JavaProducers producers = Failover.producers(run, topic);
    Measurement measured;
    try (var _ = producers.start(2 * Failover.RATE)) {
      longestChangeMs(topic);
      var otherWork = new OtherWork();
      producers.gaps.take(System.nanoTime());
      kill(run, controller, topic);
      measured =
          Failover.gap(longestChangeMs(topic), otherWork)
              .noting(
                  "producers' longest gap " + producers.gaps.take(System.nanoTime()).ms() + " ms");
    }
    return measured.noting(producers.readBack());
  }

  private static long longestChangeMs(Topic topic) {
    var changes = new AckGaps(1, System.nanoTime());
    long endNanos = System.nanoTime() + Failover.CALM.toNanos();
    for (int value = 1_000; !changes.allAcknowledgedSince(endNanos); value++) {
      topic.set("file.delete.delay.ms", value);
      changes.acknowledge(0, System.nanoTime());
    }
    return changes.take(System.nanoTime()).ms();
  }

  /// Kills the leader of many partitions, and waits until both other nodes name all new leaders.
  public static Runner manyPartitions(Trial trial) {
    int last = trial.admin().quorum().leaderId();
    int victim = next(last);
    int other = next(victim);
    Topic topic =
        trial.topic(
            trial.scale().partitions(),
            Map.of(),
            i -> i % 2 == 0 ? List.of(victim, other, last) : List.of(victim, last, other));
    return run -> {
      run.admin().electPreferred();
      topic.awaitEach(it -> it.leader().id() == victim);
      Waits.sleep(Failover.CALM);
      Meter meter = run.meter();
      kill(run, victim, topic);
      for (int id : List.of(other, last)) {
        var connection = run.own(new ControlConnection(run.cluster().node(id).address()));
        Waits.until(
            "new leaders",
            Duration.ofMillis(2),
            () ->
                connection.partitions(topic.name()).stream()
                        .filter(it -> it.leaderId() == other || it.leaderId() == last)
                        .count()
                    == topic.partitions());
      }
      return Figures.of(Metric.SECONDS)
          .measure(meter.stop())
          .noting("every partition has a new leader");
    };
  }

  /// The longest pause in a Java share consumer's deliveries when the leader is killed.
  public static Measurement queue(Trial run) {
    int controller = run.admin().quorum().leaderId();
    int leader = next(controller);
    Topic topic = run.topic(1, Map.of(), _ -> List.of(leader, next(leader), controller));
    JavaProducers producer = Failover.producers(run, topic);
    var deliveries = new AckGaps(1, System.nanoTime());
    var offsets = new ConcurrentSkipListSet<Long>();
    run.own(producer.start(Failover.RATE));
    run.own(
        new Background(
            "share consumer",
            isStopped -> {
              var settings =
                  run.client().withBackoff(100).with("group.id", topic.name()).settings();
              var bytes = new ByteArrayDeserializer();
              try (var worker = new KafkaShareConsumer<>(settings, bytes, bytes)) {
                worker.subscribe(List.of(topic.name()));
                while (!isStopped.getAsBoolean()) {
                  for (var record : worker.poll(Duration.ofMillis(20))) {
                    deliveries.acknowledge(0, System.nanoTime());
                    offsets.add(record.offset());
                  }
                }
              }
            }));
    Waits.until("deliveries", () -> offsets.size() > 2 * Failover.RATE);
    var otherWork = new OtherWork();
    deliveries.take(System.nanoTime());
    kill(run, leader, topic);
    long end = producer.acknowledged.records() + Failover.RATE;
    Waits.until("every record", () -> offsets.headSet(end).size() == end - offsets.first());
    Waits.sleep(Failover.CALM);
    return Failover.gap(deliveries.take(System.nanoTime()).ms(), otherWork)
        .noting("consecutive records delivered");
  }

  /// The write latency on a healthy disk, while the node's other disk is slow and has the only
  /// copy.
  public static Runner slowDisk(Trial trial) {
    Path slow = Path.of(trial.node().logDirectory() + "-slow");
    Predicate<Topic> isSlow = topic -> Files.exists(slow.resolve(topic.name() + "-0"));
    List<Topic> topics = List.of(trial.topic(1), trial.topic(1));
    var delayed = Failover.producers(trial, topics.stream().filter(isSlow).findAny().orElseThrow());
    var healthy =
        Failover.producers(trial, topics.stream().filter(isSlow.negate()).findAny().orElseThrow());
    return run -> {
      var disk = new FaultyDisk(run.product());
      Limit limit = Limit.seconds(run.scale().seconds());
      run.own(delayed.start(Failover.RATE));
      run.onClose(disk::repair);
      Meter meter = run.meter();
      disk.inject("none", SLOW_WRITE, slow); // Both phases pay for the library's checks.
      double calmMs = healthy.send(HEALTHY_DISK_RATE, limit).millis(99);
      disk.inject("all", SLOW_WRITE, slow);
      Waits.sleepSeconds(1);
      long before = delayed.acknowledged.records();
      Outcome beside = healthy.send(HEALTHY_DISK_RATE, limit);
      return Figures.of(Metric.P99_MS)
          .measure(meter.stop(), beside)
          .with(Metric.CALM_P99_MS, calmMs)
          .noting(
              delayed.acknowledged.records() - before + " records acknowledged on the slow disk");
    };
  }
}
