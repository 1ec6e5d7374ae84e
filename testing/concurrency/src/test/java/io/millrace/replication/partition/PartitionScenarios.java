package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrency.Explores;
import io.millrace.concurrency.Threads;
import io.millrace.log.LogEnvironment;
import io.millrace.log.LogOpenState;
import io.millrace.log.LogReports;
import io.millrace.log.PartitionLog;
import io.millrace.log.append.AppendOrigin;
import io.millrace.log.config.LogConfig;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.replication.limits.ReplicationSettings;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.TopicSettings;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.World;
import io.millrace.virtual.DiskFaults;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Steps that release a partition's guard during their disk calls.
public final class PartitionScenarios {
  private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 2), 0, "orders");
  private static final Path FOLDER = Path.of("/orders-0");

  private PartitionScenarios() {}

  @Explores({Guard.class, Appends.class, Following.class, RoleTransitions.class})
  public static void suspendedAppendsLoseNeitherRecordsNorAnElection() throws IOException {
    Threads threads = new Threads();
    var node = VirtualWorld.builder(1).build().node("broker");
    Partition partition = open(node);
    elect(partition, 1, 0);
    node.disk()
        .witness((kind, _, _) -> {
          if (kind == DiskFaults.Operation.WRITE
              && partition.heldGuard() instanceof DiskMonitor.Guard guard) {
            suspend(guard, threads);
          }
        });
    List<Long> offsets = new CopyOnWriteArrayList<>();

    threads.run(
        () -> append(partition, offsets),
        () -> {
          threads.execute(() -> elect(partition, 2, 1));
          append(partition, offsets);
        });

    assertThat(offsets).doesNotHaveDuplicates().hasSize((int) partition.logEndOffset());
    assertThat(partition.hosted().log().size()).isEqualTo((long) offsets.size() * batch().limit());
    assertThat(partition.isLeader()).isFalse();
  }

  /// A leader whose follower never fetches.
  public static Partition newLeader() throws IOException {
    Partition partition = open(VirtualWorld.builder(1).build().node("broker"));
    elect(partition, 1, 0);
    return partition;
  }

  private static void suspend(DiskMonitor.Guard guard, Threads threads) {
    var returned = new AtomicBoolean();
    guard.onSuspend();
    threads.execute(() -> {
      synchronized (guard.monitor()) {
        returned.set(true);
        guard.monitor().notifyAll();
      }
    });
    try {
      while (!returned.get()) {
        guard.monitor().wait();
      }
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
    guard.onResume();
  }

  private static void append(Partition partition, List<Long> offsets) {
    ByteBuffer batch = batch();
    AppendResult answer = AppendResult.onWorker();
    partition
        .appends()
        .append(batch, 0, batch.limit(), (short) 1, AppendOrigin.CLIENT, (short) 9, -1, answer);
    partition.afterDiskCall();
    if (answer.error() == Errors.NONE) {
      offsets.add(answer.baseOffset());
    }
  }

  public static ByteBuffer batch() {
    return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1])).buffer();
  }

  private static void elect(Partition partition, int leader, int epoch) {
    int[] replicas = {1, 2};
    partition
        .transitions()
        .apply(
            new LeaderState(leader, epoch, epoch, replicas, replicas, false),
            new TopicSettings(LogConfig.DEFAULTS, 1));
  }

  private static Partition open(World node) throws IOException {
    node.disk().createDirectories(FOLDER);
    var log =
        PartitionLog.open(
            new LogEnvironment(node, LogReports.NONE),
            FOLDER,
            LogConfig.DEFAULTS,
            LogOpenState.unknown(ID.topicId()));
    var directory = new LogDirectory(Path.of("/"), new Uuid(3, 4));
    return new Partition(
        ID, 1, new HostedLog(ID.topicPartition(), ID.topicId(), directory, log), 0, passiveHost());
  }

  private static ReplicaHost passiveHost() {
    return (ReplicaHost)
        Proxy.newProxyInstance(
            ReplicaHost.class.getClassLoader(),
            new Class<?>[] {ReplicaHost.class},
            (host, method, arguments) ->
                switch (method.getName()) {
                  case "settings" -> ReplicationSettings.DEFAULTS;
                  case "nanos" -> 0L;
                  case "hearsOfMetadata", "mayJoinIsr" -> true;
                  case "isDirectoryOffline" -> false;
                  default ->
                      method.isDefault()
                          ? InvocationHandler.invokeDefault(host, method, arguments)
                          : null;
                });
  }
}
