package io.millrace.benchmark.queue;

import io.millrace.benchmark.load.Filled;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.Payload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.common.TopicPartition;

/// Workers of share groups on one partition. Each run uses new groups.
///
/// @param backlog the partition's records per KiB of a bulk row; with 0 the workers only wait
public record QueueLoad(int workers, int recordsPerFetch, double backlog) implements Row {
  /// A full batch of a Java producer with its defaults.
  private static final Payload BATCH = Payload.random(100, 148);

  private static final int MAX_GROUP_SIZE = 200;

  /// Kafka's stored count of finished records may trail by up to a window.
  private static final int LAG_TOLERANCE = 4_000;

  @Override
  public Runner prepare(Trial trial) throws IOException {
    long batches = (long) (backlog * trial.scale().bulkBytes() / 1024 / BATCH.records());
    Filled jobs = Filled.with(trial.topic(1), BATCH, batches);
    return run -> run(run, jobs);
  }

  private Measurement run(Trial run, Filled jobs) throws IOException {
    TopicPartition partition = jobs.topic().all().getFirst();
    List<String> groups = new ArrayList<>();
    List<WireWorker> members = new ArrayList<>();
    for (int i = 0; i < workers; i++) {
      if (i % MAX_GROUP_SIZE == 0) {
        groups.add(run.newName());
        run.admin()
            .get(
                "a share group",
                it -> it.alterShareGroupOffsets(groups.getLast(), Map.of(partition, 0L)).all());
      }
      members.add(run.own(new WireWorker(run.node().address(), jobs.topic(), groups.getLast())));
      members.getLast().heartbeat();
    }
    var accepted = new AtomicLong();
    // The last acceptances would be confirmed only after an empty fetch has waited.
    Measurement measured = measure(run, members, accepted, jobs.records() * 9 / 10);
    var spec = Map.of(groups.getLast(), new ListShareGroupOffsetsSpec());
    var offsets =
        run.admin()
            .get(
                "the lag",
                it -> it.listShareGroupOffsets(spec).partitionsToOffsetInfo(groups.getLast()));
    long lag = Objects.requireNonNull(offsets.get(partition)).lag().orElseThrow();
    String counts =
        "%,d of %,d records accepted, with a lag of %,d"
            .formatted(accepted.get(), jobs.records(), lag);
    LoadException.require(Math.abs(jobs.records() - accepted.get() - lag) <= LAG_TOLERANCE, counts);
    return measured.noting(counts);
  }

  private Measurement measure(
      Trial run, List<WireWorker> members, AtomicLong accepted, long enough) {
    Figures figures =
        backlog == 0
            ? Figures.IDLE
            : Figures.of(Metric.RECORDS_PER_SECOND, Metric.CPU_MICROS_PER_RECORD);
    Meter meter = run.meter();
    var done =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, (long) (2_000 * run.scale().seconds()), TimeUnit.MILLISECONDS);
    List<Future<?>> running = new ArrayList<>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (WireWorker worker : members) {
        running.add(
            threads.submit(() -> {
              while (!done.isDone() && accepted.get() <= enough) {
                accepted.addAndGet(worker.fetch(recordsPerFetch));
              }
              return done.complete(true);
            }));
      }
      done.join();
      long records = accepted.get();
      Measurement measured = figures.and(Metric.JIT_PERCENT).measure(meter.stop(), records, 0);
      running.forEach(worker -> Waits.await(worker, "a worker failed"));
      return measured;
    }
  }
}
