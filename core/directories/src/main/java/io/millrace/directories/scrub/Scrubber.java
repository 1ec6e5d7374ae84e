package io.millrace.directories.scrub;

import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.segment.ScanMemory;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.WorkerShare;
import io.millrace.runtime.Workers;
import io.millrace.runtime.World;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Verifies the stored batches of a node. Each directory has its own [ScrubPasses] and
/// [SpotChecks], which take turns on one of its workers.
public final class Scrubber {

  static final int PIECE_BYTES = 1 << 20;

  /// In bytes per second and directory.
  static final long MIN_RATE = 8 << 20;

  /// A spot check reads this far beyond the suspected offset.
  private static final int SUSPECTED_BYTES = 8 << 20;

  @FunctionalInterface
  interface DiskStep {
    void run() throws IOException;
  }

  private final Function<LogDirectory, List<OwnedLog>> targets;
  private final Function<TopicPartition, @Nullable OwnedLog> targetOf;
  private final BiConsumer<LogDirectory, IOException> onFailure;
  private final Map<LogDirectory, ScrubPasses> passes = new LinkedHashMap<>();
  private final Map<LogDirectory, SpotChecks> checks = new LinkedHashMap<>();
  private final ScrubFigures figures = new ScrubFigures();
  private final ScanMemory memory = new ScanMemory(PIECE_BYTES);
  private volatile ScrubListener listener = (_, _) -> {};

  /// Null before the start and after the stop.
  private volatile @Nullable EventLoop loop;

  /// @param targets the logs of a directory that have an owner
  /// @param targetOf the log of a partition, null when there is none
  public Scrubber(
      World world,
      ScrubSettings settings,
      Map<LogDirectory, Workers> workers,
      Function<LogDirectory, List<OwnedLog>> targets,
      Function<TopicPartition, @Nullable OwnedLog> targetOf,
      BiConsumer<LogDirectory, IOException> onFailure) {
    this.targets = targets;
    this.targetOf = targetOf;
    this.onFailure = onFailure;
    workers.forEach((directory, pool) -> {
      Workers serial = new WorkerShare(pool, 1);
      passes.put(directory, new ScrubPasses(this, world, settings, directory, serial));
      checks.put(directory, new SpotChecks(this, directory, serial));
    });
  }

  public ScrubFigures figures() {
    return figures;
  }

  /// Who hears of what is found. Before [#start].
  public void listen(ScrubListener told) {
    listener = told;
  }

  /// Requests the repair of a range that was found without a scrub. Any thread.
  public void report(TopicPartition partition, CorruptRange range) {
    listener.onCorruption(partition, range);
  }

  /// Begins to count the time to the first pass.
  public void start(EventLoop on) {
    loop = on;
    passes.values().forEach(ScrubPasses::start);
  }

  public void stop() {
    loop = null;
  }

  /// Starts a pass in every directory now. Any thread.
  public void requestPass() {
    passes.values().forEach(ScrubPasses::request);
  }

  /// Any thread.
  public ScrubProgress progress(LogDirectory directory) {
    return Objects.requireNonNull(passes.get(directory)).progress();
  }

  /// Somebody could not use what lies at `offset`: it is looked at now. Any thread, also under a
  /// guard.
  public void suspect(TopicPartition partition, long offset) {
    request(new SpotChecks.Check(partition, offset, false));
  }

  /// The index of the segment with this base offset has led a reader astray: it is made anew now.
  /// Any thread, also under a guard.
  ///
  /// @return false where nobody does that, since the node starts or stops
  public boolean rebuildIndex(TopicPartition partition, long segmentOffset) {
    return request(new SpotChecks.Check(partition, segmentOffset, true));
  }

  private boolean request(SpotChecks.Check check) {
    OwnedLog log = targetOf.apply(check.partition());
    if (loop == null || log == null) {
      return false;
    }
    Objects.requireNonNull(checks.get(log.hosted().directory())).add(check);
    return true;
  }

  /// Blocks, and returns the bytes read.
  long run(LogDirectory directory, SpotChecks.Check check) {
    OwnedLog log = logIn(directory, check.partition());
    if (log == null) {
      return 0;
    }
    if (check.wrongIndex()) {
      attempt(
          directory,
          () -> {
            if (IndexMending.rebuild(log, check.offset())) {
              figures.onIndexMended();
            }
          });
      return 0;
    }
    LogScrub scrub = LogScrub.suspected(log, check.offset(), figures, listener, memory);
    attempt(directory, () -> scrub.check(SUSPECTED_BYTES));
    return scrub.bytesRead();
  }

  LogScrub scrubFrom(OwnedLog log, long offset) {
    return LogScrub.from(log, offset, figures, listener, memory);
  }

  List<OwnedLog> logsOf(LogDirectory directory) {
    return targets.apply(directory);
  }

  @Nullable OwnedLog logIn(LogDirectory directory, TopicPartition partition) {
    OwnedLog log = targetOf.apply(partition);
    return log != null && log.hosted().directory() == directory ? log : null;
  }

  long runningPasses() {
    return passes.values().stream().filter(pass -> pass.progress().running()).count();
  }

  void onPassCompleted() {
    passes.entrySet().stream()
        .filter(entry -> entry.getKey().isOnline())
        .mapToLong(entry -> entry.getValue().completed())
        .min()
        .ifPresent(figures::onPasses);
  }

  void attempt(LogDirectory directory, DiskStep step) {
    try {
      if (directory.isOnline() && loop != null) {
        step.run();
      }
    } catch (IOException e) {
      onFailure.accept(directory, e);
    }
  }

  void after(long delayNanos, Workers workers, Runnable step) {
    EventLoop on = loop;
    if (on != null && delayNanos <= 0) {
      workers.execute(step);
    } else if (on != null) {
      on.schedule(delayNanos, () -> after(0, workers, step));
    }
  }
}
