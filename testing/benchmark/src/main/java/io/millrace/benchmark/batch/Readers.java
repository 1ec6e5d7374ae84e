package io.millrace.benchmark.batch;

import io.millrace.benchmark.load.BatchClients;
import io.millrace.benchmark.load.ConsumerGroup;
import io.millrace.benchmark.load.Filled;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Load;
import io.millrace.benchmark.row.LoadRunner;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.Payload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Consumers of a topic that is in the page cache.
public final class Readers {
  private static final int GROUPS = 4;

  private Readers() {}

  /// One connection reads each partition again and again.
  public static LoadRunner fetch(Trial trial) throws IOException {
    Filled source = Filled.with(trial.topic(BatchLoad.PARTITIONS), trial.scale().bulkBytes());
    return run -> {
      BatchClients readers = run.own(source.readers(BatchLoad.PARTITIONS));
      return new Load(
              Limit.seconds(run.scale().fetchSeconds()),
              limit -> readers.replay(Double.POSITIVE_INFINITY, limit),
              Figures.REQUESTS.perByte(),
              measured -> measured.noting("offsets without a gap"))
          .warmed(run);
    };
  }

  /// Groups of one Java consumer each read it once. They have formed before the clock starts.
  public static LoadRunner groups(Trial trial) throws IOException {
    Filled source = Filled.with(trial.topic(BatchLoad.PARTITIONS), trial.scale().bulkBytes() / 2);
    return run -> {
      List<ConsumerGroup> groups = new ArrayList<>();
      for (int i = 0; i < GROUPS; i++) {
        groups.add(run.own(new ConsumerGroup(source.topic(), run.newName(), 1)));
        groups.getLast().limit(0);
      }
      groups.forEach(ConsumerGroup::awaitAssignment);
      var wanted = new AtomicLong();
      return new Load(
          Limit.requests(source.records()),
          limit -> read(groups, wanted.addAndGet(limit.requests())),
          Figures.THROUGHPUT.and(Metric.SWITCHES_PER_SECOND),
          measured -> {
            read(groups, source.records());
            LoadException.require(
                total(groups) == GROUPS * source.records(), "records were read twice");
            return measured.noting("%,d records read by each group".formatted(source.records()));
          });
    };
  }

  private static Outcome read(List<ConsumerGroup> groups, long upTo) {
    long startNanos = System.nanoTime();
    long before = total(groups);
    groups.forEach(group -> group.limit(upTo));
    groups.forEach(group -> group.awaitRecords(upTo));
    long records = total(groups) - before;
    return Outcome.of(
        records,
        records * Payload.BULK.valueBytes() / Payload.BULK.records(),
        (System.nanoTime() - startNanos) / 1e9);
  }

  private static long total(List<ConsumerGroup> groups) {
    return groups.stream().mapToLong(group -> group.read.records()).sum();
  }
}
