package io.millrace.benchmark.failover;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.FaultyDisk;
import io.millrace.benchmark.load.Background;
import io.millrace.benchmark.load.JavaClient;
import io.millrace.benchmark.load.JavaProducers;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.proc.OtherWork;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import io.millrace.toolkit.load.AckGaps;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/// Injects one fault per run into three nodes, each of which leads a partition with a Java
/// producer. Measures the longest gap between two acknowledgements of any partition.
public final class Failover implements Runner {
  /// Records per second and partition.
  static final int RATE = 100;

  /// Without a fault before each run, and before a fault is undone.
  static final Duration CALM = Duration.ofMillis(1_500);

  private static final long DISK_LIMIT_NANOS = Duration.ofSeconds(30).toNanos();
  private static final int NODES = 3;

  public enum Fault {
    KILL,
    FREEZE,
    RESTART_ALL,
    HANGING_DISK,
    FULL_DISK
  }

  private final Fault fault;
  private final boolean hitsController;
  private final Topic topic;
  private final JavaProducers producers;
  private final Chronicle chronicle = new Chronicle();
  private int runs;

  public Failover(Trial trial, Fault fault, boolean hitsController) {
    this.fault = fault;
    this.hitsController = hitsController;
    topic = trial.topic(NODES);
    producers = producers(trial, topic);
  }

  /// One for each partition, with short time-outs.
  static JavaProducers producers(Trial trial, Topic topic) {
    JavaClient client =
        trial
            .client()
            .withBackoff(100)
            .with("linger.ms", 0)
            .with("request.timeout.ms", 1_000)
            .with("socket.connection.setup.timeout.ms", 500);
    return trial.own(new JavaProducers(client, topic, topic.partitions(), 100, 1));
  }

  /// The table shows percentiles of the runs.
  static Measurement gap(double ms, OtherWork otherWork) {
    return new Measurement(
        Map.of(Metric.GAP_P50_MS, ms, Metric.GAP_P99_MS, ms, Metric.GAP_MAX_MS, ms),
        otherWork.share(),
        "");
  }

  @Override
  public Measurement run(Trial run) throws IOException {
    Measurement measured;
    try (Background sending = producers.start(NODES * RATE);
        Trial faulty = run.nested()) {
      run.admin().electPreferred();
      awaitAcknowledgements(sending, Long.MAX_VALUE);
      int controller = run.admin().quorum().leaderId();
      int victim = hitsController ? controller : (controller + runs++ % (NODES - 1)) % NODES + 1;
      var otherWork = new OtherWork();
      chronicle.clear();
      producers.gaps.take(System.nanoTime());
      faulty.onClose(topic::awaitInSync);
      inject(faulty, victim);
      boolean isOfDisk = fault == Fault.HANGING_DISK || fault == Fault.FULL_DISK;
      awaitAcknowledgements(
          sending, isOfDisk ? DISK_LIMIT_NANOS - 2 * CALM.toNanos() : Long.MAX_VALUE);
      AckGaps.Gap gap = producers.gaps.take(System.nanoTime());
      measured = gap(gap.ms(), otherWork).noting(chronicle.around(gap));
    }
    return measured.noting(producers.readBack());
  }

  /// Closing `run` undoes the fault.
  private void inject(Trial run, int id) throws IOException {
    BrokerUnderTest node = run.cluster().node(id);
    run.onClose(node::ensureRunning); // Kafka also exits when its only disk is full.
    switch (fault) {
      case KILL -> {
        note(id, "is killed");
        node.kill();
        awaitWithout(id);
      }
      case FREEZE -> {
        note(id, "is frozen");
        node.freeze();
        run.onClose(node::thaw);
        awaitWithout(id);
      }
      case HANGING_DISK, FULL_DISK -> {
        var disk = new FaultyDisk(run.product());
        run.onClose(disk::repair);
        disk.inject(
            fault == Fault.FULL_DISK ? "full" : "write", Duration.ZERO, node.logDirectory());
        Waits.sleep(CALM);
      }
      case RESTART_ALL -> {
        for (int each = 1; each <= NODES; each++) {
          note(each, "stops");
          run.cluster().node(each).stop();
          note(each, "has ended and starts");
          run.cluster().node(each).start();
          note(each, "responds");
          topic.awaitInSync();
          note(each, "is in sync");
        }
      }
    }
  }

  private void note(int id, String event) {
    chronicle.note(System.nanoTime(), "node " + id + " " + event);
  }

  private void awaitWithout(int id) {
    topic.awaitEach(it -> it.isr().stream().noneMatch(node -> node.id() == id));
  }

  /// Waits for every partition, up to a limit, and then for [#CALM].
  private void awaitAcknowledgements(Background sending, long limitNanos) {
    long since = System.nanoTime();
    Waits.until(
        "acknowledgements of every partition",
        () -> {
          sending.check();
          return producers.gaps.allAcknowledgedSince(since)
              || System.nanoTime() - since > limitNanos;
        });
    Waits.sleep(CALM);
  }
}
