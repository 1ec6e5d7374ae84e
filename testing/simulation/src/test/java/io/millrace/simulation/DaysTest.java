package io.millrace.simulation;

import static io.millrace.simulation.SteadyCluster.SECOND;

import io.millrace.log.producer.ActiveProducer;
import io.millrace.replication.partition.Partition;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.audit.ExpiresInTime;
import io.millrace.simulation.client.group.RareVisitor;
import io.millrace.simulation.client.producer.SeldomWriter;
import io.millrace.simulation.cluster.LogMatching;
import io.millrace.simulation.cluster.NothingLeaks;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualDisk;
import io.millrace.virtual.VirtualNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Eight days of a small cluster in which little is asked: what has a time to live is there for
/// that long, and gone soon after ([ExpiresInTime]); what is used stays; nothing grows.
///
/// Records live for a day, producers without a word too; offsets of groups that nobody is in and
/// transactional ids a week. Each day another node is stopped, or killed, and comes back.
@ExtendWith(InRunLoader.class)
class DaysTest {

  private static final int DAYS = 8;
  private static final int LOOKS_A_DAY = 24;
  private static final int WEEK = 7;
  private static final long MS = 1_000_000L;

  /// Beside the time between two checks: a start delays the first one by half a minute.
  private static final long GRACE_MS = 60_000;

  /// A day's end may find a segment more than another's.
  private static final int GROWTH = 2;

  /// The nightly run (`-Psim-long`) has true days, and the default settings with them.
  private final long dayMs =
      (Long.getLong("simulation.virtual.days", 0) > 0 ? Duration.ofDays(1) : Duration.ofMinutes(9))
          .toMillis();

  private SteadyCluster stage;
  private final List<SeldomWriter> writers = new ArrayList<>();
  private final List<RareVisitor> visitors = new ArrayList<>();
  private final List<String> story = new ArrayList<>();
  private VirtualNode clients;
  private long settledBytes;

  /// With days of 24 hours these are the defaults, but for the first two.
  private static Map<String, String> settings(long dayMs) {
    long week = WEEK * dayMs;
    return Map.ofEntries(
        ms("log.retention.ms", dayMs),
        ms("log.roll.ms", rollMs(dayMs)),
        ms("log.retention.check.interval.ms", dayMs / 288),
        ms("log.cleaner.delete.retention.ms", dayMs),
        ms("log.cleaner.backoff.ms", 15_000),
        ms("log.scrub.interval.ms", week),
        ms("producer.id.expiration.ms", dayMs),
        ms("producer.id.expiration.check.interval.ms", dayMs / 144),
        ms("offsets.retention.minutes", week / 60_000),
        ms("offsets.retention.check.interval.ms", dayMs / 144),
        ms("transactional.id.expiration.ms", week),
        ms("transaction.remove.expired.transaction.cleanup.interval.ms", dayMs / 24),
        ms("transaction.abort.timed.out.transaction.cleanup.interval.ms", 10_000),
        ms("metadata.log.max.snapshot.interval.ms", dayMs / 24),
        ms("metadata.log.segment.ms", week),
        ms("metadata.max.retention.ms", week));
  }

  private static Map.Entry<String, String> ms(String name, long value) {
    return Map.entry(name, Long.toString(value));
  }

  private static long rollMs(long dayMs) {
    return dayMs / 4;
  }

  @Test
  void unusedStateExpiresAndStorageDoesNotGrow() {
    stage = new SteadyCluster(1, 3, settings(dayMs)).start();
    clients = stage.makeTopic(3);
    write(0, dayMs * MS / 1_440);
    // Forgotten, and its records gone, whenever it writes again.
    write(1, dayMs * MS * 11 / 10);
    write(2, DAYS * 2 * dayMs * MS);
    visit("daily");
    visit("once");
    for (int day = 0; day < DAYS; day++) {
      for (int look = 0; look < LOOKS_A_DAY; look++) {
        stage.world.runFor(dayMs * MS / LOOKS_A_DAY);
        look();
      }
      endDay(day);
    }
    LogMatching.check(stage.cluster.nodes());
    clients.kill();
    stage.world.runFor(10 * SECOND);
    NothingLeaks leaks = NothingLeaks.since(stage.cluster.nodes());
    stage.world.runFor(10 * SECOND);
    leaks.check();
  }

  private void write(int partition, long everyNanos) {
    SeldomWriter writer =
        new SeldomWriter(
            clients,
            stage.cluster.bootstrap(),
            new TopicPartition(SteadyCluster.TOPIC, partition),
            everyNanos);
    writers.add(writer);
    writer.start();
  }

  private void visit(String name) {
    RareVisitor visitor =
        new RareVisitor(clients, stage.cluster.bootstrap(), name, SteadyCluster.TOPIC);
    visitors.add(visitor);
    visitor.use();
    stage.await(name, visitor::isIdle);
  }

  /// One node goes and comes back; who comes daily comes.
  private void endDay(int day) {
    SimulatedNode node = stage.cluster.nodes().get(day % stage.cluster.nodes().size());
    if (day % 2 == 0) {
      node.stop();
    } else {
      node.kill();
    }
    stage.await("its end", () -> !node.isUp());
    node.start();
    stage.await("all are whole", stage.cluster::isWhole);
    RareVisitor daily = visitors.getFirst();
    daily.use();
    stage.await("the daily visit", daily::isIdle);
    judgeGrowth(day);
  }

  private void look() {
    visitors.forEach(RareVisitor::look);
    stage.await("a look", () -> visitors.stream().allMatch(RareVisitor::isIdle));
    long now = clients.clock().wallMs();
    for (RareVisitor visitor : visitors) {
      long age = now - visitor.usedMs();
      check("the group's offset", visitor, visitor.groupIsKnown(), age, dayMs / 144);
      check("the transactional id", visitor, visitor.idIsKnown(), age, dayMs / 24);
    }
    for (SimulatedNode node : stage.cluster.nodes()) {
      NodeAssembly assembly = node.assembly();
      if (assembly != null) {
        for (SeldomWriter writer : writers) {
          Partition partition = assembly.hosted().partition(writer.partition());
          if (partition != null) {
            judge(node.name() + ", " + partition, partition, writer.writtenMs(), now);
          }
        }
      }
    }
  }

  private void check(String what, RareVisitor of, boolean there, long age, long checkMs) {
    ExpiresInTime.check(what + " of " + of, there, age, WEEK * dayMs, checkMs + GRACE_MS);
  }

  private void judge(String what, Partition partition, List<Long> writtenMs, long now) {
    int start = (int) partition.logStartOffset();
    long grace = dayMs / 144 + GRACE_MS;
    if (start > 0) {
      ExpiresInTime.check(
          what + ", record " + (start - 1), false, now - writtenMs.get(start - 1), dayMs, grace);
    }
    if (start < writtenMs.size()) {
      // It goes with the last record of its segment.
      long life = dayMs + rollMs(dayMs);
      ExpiresInTime.check(
          what + ", record " + start, true, now - writtenMs.get(start), life, grace);
    }
    for (ActiveProducer producer : partition.hosted().log().producers().activeProducers()) {
      ExpiresInTime.check(
          what + ", " + producer, true, now - producer.lastTimestampMs(), dayMs, grace);
    }
  }

  /// The metadata log keeps a week, and grows until then.
  private void judgeGrowth(int day) {
    long data = 0;
    long metadata = 0;
    for (SimulatedNode node : stage.cluster.nodes()) {
      VirtualDisk disk = node.machine().disk();
      for (Path file : disk.filesBelow(Path.of("/"))) {
        long bytes = size(disk, file);
        if (file.toString().contains("__cluster_metadata")) {
          metadata += bytes;
        } else {
          data += bytes;
        }
      }
    }
    story.add(
        String.format(
            Locale.ROOT,
            "day %d: %d KB of data, %d KB of metadata, %d and %d records written",
            day + 1,
            data >> 10,
            metadata >> 10,
            writers.get(0).writtenMs().size(),
            writers.get(1).writtenMs().size()));
    if (day == 2) {
      settledBytes = data;
    } else if (day > 2 && data > GROWTH * settledBytes) {
      throw new AssertionError("what is stored grows: " + story);
    }
  }

  private static long size(VirtualDisk disk, Path file) {
    try {
      return disk.size(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
