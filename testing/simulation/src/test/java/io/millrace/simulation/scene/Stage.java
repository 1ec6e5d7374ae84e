package io.millrace.simulation.scene;

import io.millrace.directories.LogDirectories;
import io.millrace.directories.LogDirectoriesConfig;
import io.millrace.directories.scrub.ScrubSettings;
import io.millrace.log.LogEnvironment;
import io.millrace.log.LogRead;
import io.millrace.log.LogReports;
import io.millrace.log.PartitionLog;
import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.budget.BudgetSettings;
import io.millrace.log.compact.CompactorSettings;
import io.millrace.log.config.LogConfig;
import io.millrace.log.format.LogFiles;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogOwner;
import io.millrace.log.journal.Journal;
import io.millrace.log.journal.JournalSettings;
import io.millrace.log.segment.CorruptRange;
import io.millrace.replication.limits.ReplicationQuotas;
import io.millrace.replication.limits.ReplicationSettings;
import io.millrace.replication.partition.AppendResult;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.ReplicaHost;
import io.millrace.replication.report.ControllerReports;
import io.millrace.replication.state.RoleChange;
import io.millrace.runtime.EventLoop;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/// One log on a virtual disk, with the background duties that a node does for it.
final class Stage {

  static final long START_MS = 1_767_225_600_000L;
  static final long SECOND = 1_000_000_000L;

  /// For replicas whose scenes count on every append at once. Their host starts no sync.
  static final LogConfig CACHED = LogConfig.DEFAULTS.with(LogConfig.WRITE_CACHING, true);

  private static final Path DATA = Path.of("/data");
  private static final TopicPartition LOG = new TopicPartition("scene", 0);
  private static final long PATIENCE_NANOS = 60 * SECOND;

  private final VirtualWorld world = VirtualWorld.builder(1).epochMs(START_MS).loops(1).build();
  private final LogConfig config;
  private LogDirectories directories;

  /// How far retention and compaction may go; the log's end as long as it is negative.
  long highWatermark = -1;

  /// Who carries what a partition tells the controller; nobody where it is null.
  @Nullable ControllerReports reports;

  /// By broker id.
  IntFunction<@Nullable String> regions = _ -> null;

  /// A step on the node's loop.
  @FunctionalInterface
  interface Step {
    void run(PartitionLog log) throws IOException;
  }

  Stage(LogConfig config) {
    this.config = config;
    String identity = "version=1\nnode.id=1\ndirectory.id=" + new Uuid(1, 1) + "\n";
    run(() -> {
      node().disk().createDirectories(DATA);
      node()
          .disk()
          .replace(DATA.resolve("meta.properties"), identity.getBytes(StandardCharsets.UTF_8));
      node().disk().syncDirectory(Path.of("/"));
    });
    directories = open();
    run(() ->
        attach(
            directories.create(
                environment(),
                LOG,
                ReplicaScenes.TOPIC,
                directories.directories().getFirst(),
                config)));
  }

  private interface DiskStep {
    void run() throws IOException;
  }

  private void run(DiskStep step) {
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
    world.runUntil(() -> ended[0], PATIENCE_NANOS);
  }

  /// Runs a step on the node's loop that does not throw.
  void step(Runnable step) {
    run(step::run);
  }

  EventLoop loop() {
    return node().loops().getFirst();
  }

  private VirtualNode node() {
    return world.node("n");
  }

  private LogEnvironment environment() {
    return new LogEnvironment(node(), LogReports.NONE);
  }

  private LogDirectories open() {
    LogDirectories[] opened = new LogDirectories[1];
    boolean[] loaded = new boolean[1];
    run(() -> {
      LogDirectories made =
          LogDirectories.open(
              node(),
              new LogDirectoriesConfig(
                  List.of(DATA),
                  1,
                  1_000,
                  2_000,
                  2_000,
                  1_000,
                  2_000,
                  600_000,
                  600_000,
                  1,
                  ScrubSettings.DEFAULTS,
                  new CompactorSettings(true, 500, 1 << 20, Double.MAX_VALUE),
                  new JournalSettings(Journal.MIN_BYTES),
                  BudgetSettings.DEFAULTS),
              (directory, cause) -> {
                throw new UncheckedIOException(directory + " is lost", cause);
              });
      opened[0] = made;
      made.load(
          environment(),
          _ -> config,
          (_, _, _) -> true,
          node().loops().getFirst(),
          (logs, _) -> {
            logs.forEach(log -> made.attach(log.partition(), owner(log.log())));
            made.start(node().loops().getFirst());
            loaded[0] = true;
          });
    });
    world.runUntil(() -> loaded[0], PATIENCE_NANOS);
    return opened[0];
  }

  private void attach(HostedLog made) {
    directories.attach(made.partition(), owner(made.log()));
  }

  private LogOwner owner(PartitionLog log) {
    return new LogOwner() {
      @Override
      public void guarded(LogStep step) throws IOException {
        step.run(log);
      }

      @Override
      public long highWatermark() {
        return highWatermark < 0 ? log.logEndOffset() : highWatermark;
      }
    };
  }

  /// Runs `action` within each read, write and sync from now on.
  void duringFileCalls(Runnable action) {
    node().disk().witness((_, _, _) -> action.run());
  }

  /// The process is killed, and another one opens the log.
  void killAndStart() {
    node().kill();
    directories = open();
  }

  long nanos() {
    return node().clock().nanos();
  }

  long nowMs() {
    return world.clock().wallMs();
  }

  void pass(long nanos) {
    world.runFor(nanos);
  }

  /// Has a flush made of what an acknowledgement needs, and no more.
  void flush() {
    directories.requestFlush(LOG);
    pass(SECOND / 10);
  }

  void with(Step step) {
    HostedLog hosted = directories.log(LOG);
    if (hosted == null) {
      throw new AssertionError("the log is gone");
    }
    run(() -> step.run(hosted.log()));
  }

  static ByteBuffer direct(MemoryRecords records) {
    ByteBuffer source = records.buffer();
    return ByteBuffer.allocateDirect(source.remaining()).put(source.duplicate()).flip();
  }

  /// Appends the batch as a client with `acks=1` does. On the leader's loop.
  static void produce(Partition leader, ByteBuffer batch) {
    short version = ApiKeys.PRODUCE.latestVersion();
    var result = new AppendResult();
    leader
        .appends()
        .append(batch, 0, batch.limit(), (short) 1, AppendOrigin.CLIENT, version, -1, result);
    check(result.error() == Errors.NONE, "is not appended: " + result.error());
  }

  /// Appends so many records, a batch each, in that leader epoch.
  void fill(int records, int epoch) {
    for (int i = 0; i < records; i++) {
      ByteBuffer bytes = direct(LogScenes.batch(START_MS, "k", "v"));
      with(log ->
          log.appendAsLeader(
              bytes,
              0,
              bytes.limit(),
              epoch,
              AppendOrigin.CLIENT,
              ApiKeys.PRODUCE.latestVersion()));
    }
  }

  /// Broker 1's replica with this log.
  Partition partition(long highWatermark) {
    HostedLog hosted = directories.log(LOG);
    if (hosted == null) {
      throw new AssertionError("the log is gone");
    }
    return new Partition(
        new TopicIdPartition(ReplicaScenes.TOPIC, LOG), 1, hosted, highWatermark, new Host());
  }

  /// Hosts the replica, and believes every other broker alive.
  private final class Host implements ReplicaHost {

    @Override
    public @Nullable String regionOf(int brokerId) {
      return regions.apply(brokerId);
    }

    @Override
    public ReplicationSettings settings() {
      return ReplicationSettings.DEFAULTS;
    }

    @Override
    public ReplicationQuotas quotas() {
      return new ReplicationQuotas(node().clock(), settings());
    }

    @Override
    public long nanos() {
      return node().clock().nanos();
    }

    @Override
    public boolean isDirectoryOffline(TopicIdPartition partition, int brokerId) {
      return false;
    }

    @Override
    public boolean mayJoinIsr(int brokerId, long brokerEpoch) {
      return true;
    }

    @Override
    public boolean hearsOfMetadata() {
      return true;
    }

    @Override
    public void onRoleChange(RoleChange change) {}

    @Override
    public void onProposal(Partition partition) {
      ControllerReports carrier = reports;
      if (carrier != null) {
        carrier.onProposal(partition);
      }
    }

    @Override
    public void requestFlush(Partition partition) {}

    @Override
    public void storeLogStart(Partition partition) {}

    @Override
    public void onDiskFailure(Partition partition, IOException cause) {
      throw new UncheckedIOException(cause);
    }

    @Override
    public void suspect(Partition partition, long offset) {}

    @Override
    public void repair(Partition partition, CorruptRange range) {}

    @Override
    public void maintain(Partition partition, LogDirectories.DiskStep step) throws IOException {
      step.run();
    }
  }

  /// @return what came of it
  AppendOutcome append(MemoryRecords records, AppendOrigin origin) {
    ByteBuffer bytes = direct(records);
    AppendOutcome[] outcome = new AppendOutcome[1];
    with(log ->
        outcome[0] =
            log.appendAsLeader(
                bytes, 0, bytes.limit(), 1, origin, ApiKeys.PRODUCE.latestVersion()));
    return outcome[0];
  }

  void appended(MemoryRecords records) {
    AppendOutcome outcome = append(records, AppendOrigin.CLIENT);
    check(outcome instanceof AppendOutcome.Appended, "is not appended: " + outcome);
  }

  /// All offsets that are there.
  List<Long> offsets() {
    List<Long> offsets = new ArrayList<>();
    with(log -> {
      long end = log.logEndOffset();
      for (long next = log.logStartOffset(); next < end; ) {
        if (!(log.read(next, 1 << 20, end, true) instanceof LogRead.Data data)) {
          throw new AssertionError("nothing at " + next + " of " + end);
        }
        for (var batch : data.loadRecords().batches()) {
          for (Record record : batch) {
            offsets.add(record.offset());
          }
          next = batch.nextOffset();
        }
      }
    });
    return offsets;
  }

  /// Where the segments begin.
  List<Long> segments() {
    return node().disk().filesBelow(DATA.resolve(LOG.toString())).stream()
        .filter(file -> file.toString().endsWith(LogFiles.LOG))
        .map(file -> LogFiles.offsetOf(file.getFileName().toString()))
        .sorted()
        .toList();
  }

  static void check(boolean holds, String otherwise) {
    if (!holds) {
      throw new AssertionError(otherwise);
    }
  }
}
