package io.millrace.coordination.shard;

import io.millrace.coordination.execution.ShardLoops;
import io.millrace.coordination.execution.ShardTimer;
import io.millrace.coordination.execution.WorkerService;
import io.millrace.coordination.execution.WorldTime;
import io.millrace.coordination.log.CoordinatorLogs;
import io.millrace.coordination.replay.LoadAdmission;
import io.millrace.coordination.replay.ReplayLoader;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetrics;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecordSerde;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.common.runtime.CoordinatorShard;
import org.apache.kafka.coordinator.common.runtime.CoordinatorShardBuilderSupplier;
import org.apache.kafka.coordinator.common.runtime.Deserializer;
import org.apache.kafka.server.util.timer.Timer;

/// Makes Kafka's coordinator runtime for the shards of one coordinator: their records are batched,
/// applied, rolled back where they cannot be stored, and answered for when they are committed.
public final class ShardHosting {

  private final World world;
  private final CoordinatorLogs logs;
  private final ShardLoops loops;
  private final LogWriter writer;
  private final Time time;
  private final ShardTimer timer;
  private final LoadTimes loadTimes = new LoadTimes();

  /// For shards whose records belong to no transaction of a client.
  ///
  /// @param shardLoops where the shards live; any of them may have several
  public ShardHosting(World world, List<EventLoop> shardLoops, CoordinatorLogs logs) {
    this(
        world,
        shardLoops,
        logs,
        (_, _, _, partitions, _, then) ->
            then.accept(Map.of(partitions.getFirst(), Errors.UNSUPPORTED_VERSION)),
        _ -> {});
  }

  /// @param shardLoops where the shards live; any of them may have several
  /// @param verifier asked before records of a transaction are written
  /// @param failures told of appends that failed
  public ShardHosting(
      World world,
      List<EventLoop> shardLoops,
      CoordinatorLogs logs,
      TransactionVerifier verifier,
      LogWriter.FailureListener failures) {
    this.world = world;
    this.logs = logs;
    this.loops = new ShardLoops(shardLoops);
    this.time = new WorldTime(world.clock());
    this.timer = new ShardTimer(world.clock(), shardLoops.getFirst());
    this.writer = new LogWriter(logs, verifier, failures);
  }

  /// The world's clock, which never goes back.
  public Time time() {
    return time;
  }

  /// Kafka's timer over the world's.
  public Timer timer() {
    return timer;
  }

  public LogWriter writer() {
    return writer;
  }

  /// How long shards took to load.
  public LoadTimes loadTimes() {
    return loadTimes;
  }

  /// The loop on which a shard lives: its operations run there, and their answers complete there.
  public EventLoop loopOf(TopicPartition shard) {
    return loops.loopOf(shard);
  }

  /// The leader epoch in which a shard writes, -1 while it does not. Any thread.
  public int leaderEpoch(TopicPartition shard) {
    return writer.leaderEpoch(shard);
  }

  /// The runtime. To be called once.
  ///
  /// @param stored reads the records of a shard that comes up
  public <S extends CoordinatorShard<CoordinatorRecord>>
      CoordinatorRuntime<S, CoordinatorRecord> runtime(
          RuntimeSettings settings,
          CoordinatorShardBuilderSupplier<S, CoordinatorRecord> shards,
          CoordinatorRecordSerde serde,
          Deserializer<CoordinatorRecord> stored,
          CoordinatorMetrics metrics,
          LoadAdmission admission) {
    return new CoordinatorRuntime.Builder<S, CoordinatorRecord>()
        .withLogPrefix(settings.name())
        .withLogContext(settings.logContext())
        .withTime(time)
        .withTimer(timer)
        .withEventProcessor(loops)
        .withPartitionWriter(writer)
        .withLoader(
            new ReplayLoader(
                logs, loops, world.workers(), time, stored, settings.loadBufferBytes(), admission))
        .withCoordinatorShardBuilderSupplier(shards)
        .withWriteTimeout(settings.writeTimeout())
        .withCoordinatorRuntimeMetrics(loadTimes)
        .withCoordinatorMetrics(metrics)
        .withSerializer(serde)
        .withCompression(settings.compression())
        .withAppendLingerMs(settings.lingerMs())
        .withExecutorService(new WorkerService(world.workers()))
        .withCachedBufferMaxBytesSupplier(settings.cachedBufferMaxBytes())
        .build();
  }
}
