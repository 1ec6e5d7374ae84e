package io.millrace.coordination.group;

import io.millrace.coordination.group.budget.BudgetedGroupShard;
import io.millrace.coordination.group.rebalance.RebalanceHistory;
import io.millrace.coordination.group.rebalance.RebalanceRecorder;
import io.millrace.coordination.shard.CoordinatorBudget;
import io.millrace.metadata.config.QueueSettings;
import io.millrace.metadata.raft.KafkaTime;
import io.millrace.runtime.Clock;
import io.millrace.runtime.Invariant;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorExecutor;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorShardBuilder;
import org.apache.kafka.coordinator.common.runtime.CoordinatorTimer;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.jspecify.annotations.Nullable;

/// Builds a group shard that has a budget, and expires offsets by [Clock#expiryMs]. Kafka's shard
/// has one clock for all purposes, so that clock is switched while the expiry timer runs. Confined
/// to the shard's loop.
final class GroupShardBuilder extends GroupCoordinatorShard.Builder {
  private static final String EXPIRY_TIMER = "expire-group-metadata";

  private final GroupConfigManager groupConfigs;
  private final Clock clock;
  private final CoordinatorBudget budget;
  private final RebalanceHistory history;
  private final CopiedOffsetFilter filter;
  private @Nullable RebalanceRecorder recorder;
  private @Nullable SnapshotRegistry snapshots;
  private @Nullable BudgetedGroupShard shard;
  private @Nullable CoordinatorTimer<CoordinatorRecord> timer;
  private boolean expiring;

  GroupShardBuilder(
      GroupCoordinatorConfig config,
      GroupConfigManager groupConfigs,
      Clock clock,
      CoordinatorBudget budget,
      RebalanceHistory history,
      CopiedOffsetFilter filter) {
    super(config, groupConfigs);
    this.groupConfigs = groupConfigs;
    this.clock = clock;
    this.budget = budget;
    this.history = history;
    this.filter = filter;
  }

  @Override
  public CoordinatorShardBuilder<GroupCoordinatorShard, CoordinatorRecord> withLogContext(
      LogContext context) {
    recorder = new RebalanceRecorder(context, history);
    return super.withLogContext(recorder);
  }

  @Override
  public CoordinatorShardBuilder<GroupCoordinatorShard, CoordinatorRecord> withSnapshotRegistry(
      SnapshotRegistry registry) {
    snapshots = registry;
    return super.withSnapshotRegistry(registry);
  }

  @Override
  public GroupCoordinatorShard build() {
    shard =
        new BudgetedGroupShard(
            super.build(),
            Invariant.present(recorder, "log context"),
            Invariant.present(snapshots, "snapshot registry"),
            budget,
            Invariant.present(timer, "timer"));
    shard.setOffsetFilter(filter);
    shard.wrapShareAssignor(configured -> new OrderedAssignor(configured, this::isOrdered));
    return shard;
  }

  private boolean isOrdered(String group) {
    return groupConfigs
        .groupConfig(group)
        .filter(it -> QueueSettings.isOrdered(it.originals().get(QueueSettings.ORDER)))
        .isPresent();
  }

  @Override
  public CoordinatorShardBuilder<GroupCoordinatorShard, CoordinatorRecord> withTime(Time time) {
    return super.withTime(
        KafkaTime.wall(
            new Clock() {
              @Override
              public long wallMs() {
                return expiring ? clock.finalExpiryMs() : time.milliseconds();
              }

              @Override
              public long nanos() {
                return time.nanoseconds();
              }
            }));
  }

  @Override
  public CoordinatorShardBuilder<GroupCoordinatorShard, CoordinatorRecord> withTimer(
      CoordinatorTimer<CoordinatorRecord> timer) {
    this.timer = timer;
    return super.withTimer(new SwitchingTimer(timer));
  }

  /// Regular expressions are resolved there. A later heartbeat repeats a refused resolution.
  @Override
  public CoordinatorShardBuilder<GroupCoordinatorShard, CoordinatorRecord> withExecutor(
      CoordinatorExecutor<CoordinatorRecord> executor) {
    return super.withExecutor(
        new CoordinatorExecutor<>() {
          @Override
          public <R> boolean schedule(
              String key, TaskRunnable<R> task, TaskOperation<CoordinatorRecord, R> then) {
            return executor.schedule(
                key,
                task,
                (result, failure) ->
                    Invariant.present(shard, "shard").admitted(then.onComplete(result, failure)));
          }

          @Override
          public boolean isScheduled(String key) {
            return executor.isScheduled(key);
          }

          @Override
          public void cancel(String key) {
            executor.cancel(key);
          }
        });
  }

  private final class SwitchingTimer implements CoordinatorTimer<CoordinatorRecord> {
    private final CoordinatorTimer<CoordinatorRecord> timer;

    SwitchingTimer(CoordinatorTimer<CoordinatorRecord> timer) {
      this.timer = timer;
    }

    private TimeoutOperation<CoordinatorRecord> wrap(
        String key, TimeoutOperation<CoordinatorRecord> task) {
      if (!key.equals(EXPIRY_TIMER)) {
        return Invariant.present(shard, "shard").measuring(task);
      }
      return () -> {
        expiring = true;
        try {
          return task.generateRecords();
        } finally {
          expiring = false;
        }
      };
    }

    @Override
    public void schedule(
        String key,
        long delay,
        TimeUnit unit,
        boolean retry,
        TimeoutOperation<CoordinatorRecord> task) {
      timer.schedule(key, delay, unit, retry, wrap(key, task));
    }

    @Override
    public void schedule(
        String key,
        long delay,
        TimeUnit unit,
        boolean retry,
        long backoff,
        TimeoutOperation<CoordinatorRecord> task) {
      timer.schedule(key, delay, unit, retry, backoff, wrap(key, task));
    }

    @Override
    public void scheduleIfAbsent(
        String key,
        long delay,
        TimeUnit unit,
        boolean retry,
        TimeoutOperation<CoordinatorRecord> task) {
      timer.scheduleIfAbsent(key, delay, unit, retry, wrap(key, task));
    }

    @Override
    public void cancel(String key) {
      timer.cancel(key);
    }

    @Override
    public boolean isScheduled(String key) {
      return timer.isScheduled(key);
    }
  }
}
