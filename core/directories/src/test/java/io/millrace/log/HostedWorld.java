package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.directories.LogDirectories;
import io.millrace.directories.LogDirectoriesConfig;
import io.millrace.directories.scrub.ScrubSettings;
import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.budget.BudgetSettings;
import io.millrace.log.compact.CompactorSettings;
import io.millrace.log.config.LogConfig;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.LogOwner;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.log.journal.Journal;
import io.millrace.log.journal.JournalFigures;
import io.millrace.log.journal.JournalSettings;
import io.millrace.runtime.DiskFile;
import io.millrace.virtual.Crash;
import io.millrace.virtual.DiskFaults;
import io.millrace.virtual.VirtualDisk;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// The log directories of a node in virtual time, on disks that can fail: started, used, killed and
/// started again.
final class HostedWorld {

  static final Path DATA = Path.of("/data");
  static final Path MORE = Path.of("/more");
  private static final long PATIENCE_NANOS = 600_000_000_000L;
  static final Uuid TOPIC_ID = new Uuid(3, 4);

  private final VirtualWorld world;
  private final Map<TopicPartition, Long> next = new LinkedHashMap<>();
  final List<LogDirectory> offline = new ArrayList<>();
  final LogFixture.Reports reports =
      new LogFixture.Reports() {
        @Override
        public void mended(Path log) {
          super.mended(log);
          directories().mended(log);
        }

        @Override
        public void recoveryPointLowered(PartitionLog log) throws IOException {
          super.recoveryPointLowered(log);
          try {
            directories().lowerRecoveryPoint(log);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }

        @Override
        public boolean wrongIndex(Path log, long segmentOffset) {
          return directories().rebuildIndex(log, segmentOffset);
        }
      };
  LogConfig config = LogConfig.DEFAULTS;
  LogDirectories.Verdict verdict = (_, _, _) -> true;
  long backgroundFlushMs = 60_000;
  ScrubSettings scrub = ScrubSettings.DEFAULTS;
  CompactorSettings compactor = CompactorSettings.DEFAULTS;
  JournalSettings journal = new JournalSettings(4 * Journal.MIN_BYTES);

  /// Without a floor, so that tests reach the errors of a full device.
  BudgetSettings budgets = new BudgetSettings(0, BudgetSettings.AUTOMATIC);

  ObjLongConsumer<TopicPartition> onDurable = (_, _) -> {};

  /// Logs whose owners let nobody in.
  final Set<TopicPartition> busy = new HashSet<>();

  /// How often background work has taken a log's guard.
  long visits;

  /// Whether background work holds a log's guard.
  boolean guarded;

  private @Nullable LogDirectories directories;

  HostedWorld() {
    this(1);
  }

  HostedWorld(long seed) {
    world = VirtualWorld.builder(seed).epochMs(StagedWorld.START_MS).loops(1).build();
    run(() -> {
      for (Path path : List.of(DATA, MORE)) {
        disk().createDirectories(path);
        disk().syncDirectory(Path.of("/"));
        String text =
            "version=1\ncluster.id=c\nnode.id=1\ndirectory.id=" + new Uuid(1, path.hashCode());
        disk().replace(path.resolve("meta.properties"), text.getBytes(StandardCharsets.UTF_8));
      }
    });
  }

  /// A step on the node's loop.
  @FunctionalInterface
  interface Step {
    void run() throws IOException;
  }

  /// Runs a step on the node's loop, to its end.
  void run(Step step) {
    boolean[] ended = new boolean[1];
    node()
        .loops()
        .getFirst()
        .execute(() -> {
          try {
            step.run();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          ended[0] = true;
        });
    await(() -> ended[0]);
  }

  /// The node has met the crash that its disk was told of.
  private static final class Crashed extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /// @return whether the node crashed before `work` was done
  boolean crashes(int operation, Crash how, Runnable work) {
    DiskFaults faults = disk().faults().crashAfter(operation, how);
    try {
      work.run();
      return false;
    } catch (Crashed e) {
      return true;
    } finally {
      faults.calm();
    }
  }

  private void await(BooleanSupplier done) {
    VirtualNode running = node();
    world.runUntil(() -> done.getAsBoolean() || !running.alive(), PATIENCE_NANOS);
    if (!running.alive()) {
      throw new Crashed();
    }
  }

  VirtualNode node() {
    return world.node("n");
  }

  VirtualDisk disk() {
    return node().disk();
  }

  LogDirectories directories() {
    LogDirectories open = directories;
    if (open == null) {
      throw new IllegalStateException("not started");
    }
    return open;
  }

  LogDirectory directory(Path path) {
    return directories().directories().stream()
        .filter(directory -> directory.path().equals(path))
        .findFirst()
        .orElseThrow();
  }

  /// Opens the directories and all that lies in them.
  void start() {
    boolean[] loaded = new boolean[1];
    run(() -> {
      LogDirectoriesConfig settings =
          new LogDirectoriesConfig(
              List.of(DATA, MORE),
              1,
              1_000,
              60_000,
              60_000,
              300_000,
              5_000,
              600_000,
              backgroundFlushMs,
              2,
              scrub,
              compactor,
              journal,
              budgets);
      LogDirectories opened =
          LogDirectories.open(node(), settings, (directory, _) -> offline.add(directory));
      directories = opened;
      opened.load(
          environment(),
          _ -> config,
          verdict,
          node().loops().getFirst(),
          (logs, failure) -> {
            assertThat(failure).isNull();
            logs.forEach(log -> opened.attach(log.partition(), owner(log)));
            opened.start(node().loops().getFirst());
            loaded[0] = true;
          });
    });
    await(() -> loaded[0]);
    settle();
  }

  private LogEnvironment environment() {
    return new LogEnvironment(node(), reports);
  }

  VirtualWorld world() {
    return world;
  }

  private LogOwner owner(HostedLog hosted) {
    PartitionLog log = hosted.log();
    return new LogOwner() {
      @Override
      public void guarded(LogStep step) throws IOException {
        visits++;
        if (isUsable()) {
          runGuarded(step);
        }
      }

      @Override
      public void makeDurable(LogStep step) throws IOException {
        if (isUsable()) {
          runGuarded(step);
          onDurable.accept(hosted.partition(), log.durableEnd());
        }
      }

      private void runGuarded(LogStep step) throws IOException {
        guarded = true;
        try {
          step.run(log);
        } finally {
          guarded = false;
        }
      }

      private boolean isUsable() {
        return hosted.equals(directories().log(hosted.partition()))
            && !busy.contains(hosted.partition());
      }

      @Override
      public long highWatermark() {
        return log.logEndOffset();
      }
    };
  }

  /// Closes everything.
  void stop() {
    boolean[] closed = new boolean[1];
    run(() -> directories().close(7, node().loops().getFirst(), _ -> closed[0] = true));
    await(() -> closed[0]);
  }

  void kill() {
    node().kill();
  }

  void powerOff() {
    node().powerOff();
  }

  /// Lets background work come to rest.
  void settle() {
    runFor(1);
  }

  void runFor(int seconds) {
    runNanos(seconds * 1_000_000_000L);
  }

  void runNanos(long nanos) {
    VirtualNode running = node();
    world.runFor(nanos);
    if (!running.alive()) {
      throw new Crashed();
    }
  }

  JournalFigures journalFigures() {
    return directories().of(directory(DATA)).journalFigures();
  }

  /// What is synced from now on.
  List<Path> watchSyncs() {
    List<Path> synced = new ArrayList<>();
    disk()
        .witness((kind, path, _) -> {
          if (kind == DiskFaults.Operation.SYNC) {
            synced.add(path);
          }
        });
    return synced;
  }

  OwnedLog owned(TopicPartition partition) {
    HostedLog found = Objects.requireNonNull(directories().log(partition));
    return new OwnedLog(found, owner(found));
  }

  void create(TopicPartition partition, Path in) {
    run(() -> {
      HostedLog made =
          directories().create(environment(), partition, TOPIC_ID, directory(in), config);
      directories().attach(partition, owner(made));
    });
  }

  PartitionLog log(TopicPartition partition) {
    HostedLog found = directories().log(partition);
    if (found == null) {
      throw new IllegalStateException(partition + " is not there");
    }
    return found.log();
  }

  /// Appends one batch of that many records with distinct values.
  AppendOutcome append(TopicPartition partition, int records) {
    AppendOutcome[] outcome = new AppendOutcome[1];
    run(() -> {
      long first = next.getOrDefault(partition, 0L);
      ByteBuffer batch = Values.batch(first, records, 100, -1, -1);
      outcome[0] =
          log(partition)
              .appendAsLeader(
                  batch, 0, batch.limit(), 1, AppendOrigin.CLIENT, ApiKeys.PRODUCE.latestVersion());
      if (outcome[0] instanceof AppendOutcome.Appended) {
        next.put(partition, first + records);
      }
    });
    return outcome[0];
  }

  /// Every value that was appended is there, once, in order, up to the log's end.
  void verify(TopicPartition partition, long end) {
    assertThat(log(partition).logEndOffset()).isEqualTo(end);
    assertThat(values(partition))
        .isEqualTo(LongStream.range(log(partition).logStartOffset(), end).boxed().toList());
  }

  List<Long> values(TopicPartition partition) {
    List<Long> values = new ArrayList<>();
    run(() -> {
      PartitionLog log = log(partition);
      for (long offset = log.logStartOffset(); offset < log.logEndOffset(); ) {
        LogRead read = log.read(offset, 1 << 16, log.logEndOffset(), true);
        assertThat(read).isInstanceOf(LogRead.Data.class);
        for (var record : LogFixture.records((LogRead.Data) read).records()) {
          if (record.offset() >= offset) {
            values.add(Values.of(record));
            offset = record.offset() + 1;
          }
        }
      }
    });
    return values;
  }

  byte[] content(Path file) {
    byte[][] content = new byte[1][];
    run(() -> content[0] = disk().read(file));
    return content[0];
  }

  /// Overwrites bytes of a file.
  void put(Path file, long at, byte... bytes) {
    run(() -> {
      DiskFile open = disk().open(file);
      open.write(ByteBuffer.wrap(bytes), at);
      open.release();
    });
  }
}
