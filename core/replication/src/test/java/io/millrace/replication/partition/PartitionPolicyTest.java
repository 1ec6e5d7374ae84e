package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.millrace.log.FlushTicket;
import io.millrace.log.append.AppendOrigin;
import io.millrace.log.config.LogConfig;
import io.millrace.log.epoch.EpochFile;
import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.history.Decision;
import io.millrace.log.history.Receipt;
import io.millrace.log.history.TruncationDriver;
import io.millrace.log.history.TruncationReason;
import io.millrace.log.tier.LogPrefix;
import io.millrace.log.tier.RemoteRead;
import io.millrace.replication.policy.AppendRules;
import io.millrace.replication.policy.GuardedReplica;
import io.millrace.replication.policy.PartitionPolicy;
import io.millrace.replication.policy.PartitionPolicy.Cleanup;
import io.millrace.replication.policy.RemoteRules;
import io.millrace.replication.remote.LeaderRemoteOffsets;
import io.millrace.replication.remote.RemoteLog;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.TopicSettings;
import io.millrace.replication.waiting.PendingAck;
import io.millrace.runtime.Invariant;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/// A partition follows whatever rules its policy has, and checks its invariants after their steps.
class PartitionPolicyTest {

  private static final TopicSettings PLAIN = new TopicSettings(Assigned.CACHING, 1);

  private final Partition partition =
      new TwoDirectories(VirtualWorld.builder(1).build(), Assigned.CACHING, TwoDirectories.FIRST)
          .partition();

  PartitionPolicyTest() throws IOException {}

  @Test
  void theFirstRuleThatRefusesAnAppendDecides() {
    apply(
        PartitionPolicy.DEFAULT
            .withAppends(new AppendRules() {})
            .withAppends(fence("first"))
            .withAppends(fence("second")));
    assertThat(append().message()).isEqualTo("first");
    assertThat(partition.logEndOffset()).isZero();

    apply(PartitionPolicy.DEFAULT);
    assertThat(append().error()).isEqualTo(Errors.NONE);
  }

  @Test
  void pendingAcknowledgementsFailOnceARuleForbidsThem() {
    elect(1, PLAIN, 1, 2);
    List<Errors> outcomes = new ArrayList<>();
    partition.appends().awaitAck(1, append().lastOffset() + 1, true, PendingAck.of(outcomes::add));
    assertThat(outcomes).isEmpty();

    apply(
        PartitionPolicy.DEFAULT.withAppends(
            new AppendRules() {
              @Override
              public boolean mayAcknowledge(GuardedReplica replica) {
                return false;
              }
            }));

    assertThat(outcomes).containsExactly(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
  }

  @Test
  void theStricterLimitOnCleanupAppliesUntilItsPolicyEnds() {
    apply(PartitionPolicy.DEFAULT.withCleanup(Cleanup.PAUSED).withCleanup(Cleanup.NO_RETENTION));
    assertThat(partition.logConfig())
        .isEqualTo(Cleanup.PAUSED.applyTo(Assigned.CACHING))
        .isNotEqualTo(Cleanup.NO_RETENTION.applyTo(Assigned.CACHING));

    apply(PartitionPolicy.DEFAULT);
    assertThat(partition.logConfig()).isEqualTo(Assigned.CACHING);
  }

  @Test
  void aStoppedReplicaStaysStoppedWhenItsDelayEnds() {
    var delaying =
        new RemoteRules() {
          @Override
          public boolean delaysLeader(GuardedReplica replica) {
            return true;
          }
        };
    int[] both = {1, 2};
    partition.transitions().apply(new LeaderState(2, 1, 1, both, both, false));
    elect(2, PLAIN.withPolicy(PartitionPolicy.DEFAULT.withRemote(delaying)), 1, 2);
    assertThat(partition.<Integer>inspect(GuardedReplica::delayedEpoch)).isEqualTo(2);
    apply(PartitionPolicy.DEFAULT);

    var prefix = new LogPrefix(0, 0, EpochFile.content(new LeaderEpochs(), 0), new byte[0]);
    var restart = new LogRewrites.Restart(prefix, false, partition.transitions()::stopServing);
    partition.rewrites().lead(2, _ -> restart);

    assertThat(partition.isLeader()).isFalse();
    assertThat(partition.<Boolean>inspect(GuardedReplica::isUsable)).isTrue();
  }

  @Test
  void aStepThatRemovesCommittedRecordsBreaksAnInvariant() {
    append();

    assertThatThrownBy(() -> truncateUnsaved(0))
        .isInstanceOf(Invariant.Violation.class)
        .hasMessageStartingWith("O1");
  }

  @Test
  void committedRecordsAreNotTruncatedWithoutASave() {
    append();

    assertThatThrownBy(() -> truncateUnsaved(partition.highWatermark()))
        .isInstanceOf(Invariant.Violation.class)
        .hasMessageContaining("does not permit");
    assertThat(partition.logEndOffset()).isPositive();
  }

  private void truncateUnsaved(long committedBelow) throws IOException {
    Receipt receipt =
        TruncationDriver.run(
            new Decision.SaveThenTruncate(
                0, 0, partition.logEndOffset(), TruncationReason.UNCOMMITTED),
            (_, _) -> fail("nothing is saved"),
            it -> it);
    partition.guarded(log -> log.removal().truncate(receipt, committedBelow));
  }

  /// A fetch session skips a partition that is at its end, and would miscount the ones that load.
  @Test
  void aReadThatWaitsForRemoteStorageIsNotAtTheEnd() throws IOException {
    var loading =
        new RemoteRules() {
          @Override
          public RemoteLog remoteLog(GuardedReplica replica) {
            return new LoadingLog();
          }
        };
    LogConfig tiered =
        Assigned.CACHING.with("remote.storage.enable", true).with("local.retention.bytes", 1);
    partition
        .transitions()
        .configure(
            new TopicSettings(tiered, 1).withPolicy(PartitionPolicy.DEFAULT.withRemote(loading)));
    var record = new SimpleRecord(new byte[1]);
    ByteBuffer open =
        MemoryRecords.withTransactionalRecords(0, Compression.NONE, 7, (short) 0, 0, 0, record)
            .buffer();
    partition.update(replica -> replica.appendUnchanged(open, 0, open.remaining()));
    partition.guarded(log -> log.roll());
    append();
    partition.guarded(log -> {
      FlushTicket flush = log.flusher().prepareFlush(true);
      flush.run();
      log.flusher().completeFlush(flush);
      log.tierable().onCopied(1, 0);
      log.retention(log.nowMs(), log.logEndOffset()).apply();
    });

    ReadRequest request = new ReadRequest();
    request.isolation = ReadRequest.Isolation.COMMITTED;
    ReadResult result = new ReadResult();
    partition.read(request, result);

    assertThat(result.lastStableOffset()).isEqualTo(request.fetchOffset);
    assertThat(result.remoteWaitMs()).isPositive();
    assertThat(result.atEnd()).isFalse();
  }

  /// Has not read its list of segments yet.
  private static final class LoadingLog implements RemoteLog {
    @Override
    public long lastOffset() {
      return UNKNOWN;
    }

    @Override
    public RemoteRead read(long offset, long end, int maxBytes, boolean minOne, long aborted) {
      return RemoteRead.None.LOADING;
    }

    @Override
    public RemoteRead batchAtOrAfter(long targetMs, long fromOffset, long toOffset) {
      return RemoteRead.None.LOADING;
    }

    @Override
    public Range unreadableAt(long offset, long endOffset) {
      return null;
    }

    @Override
    public int fetchWaitMs() {
      return 500;
    }

    @Override
    public long searchWaitMs() {
      return 500;
    }

    @Override
    public void fetchPrefix(LeaderRemoteOffsets leader, Consumer<LogPrefix> then) {
      then.accept(null);
    }
  }

  private static AppendRules fence(String message) {
    return new AppendRules() {
      @Override
      public Refusal fence(GuardedReplica replica, AppendOrigin origin) {
        return new Refusal(Errors.NOT_ENOUGH_REPLICAS, message);
      }
    };
  }

  private void apply(PartitionPolicy policy) {
    partition.transitions().configure(PLAIN.withPolicy(policy));
  }

  private void elect(int epoch, TopicSettings settings, int... replicas) {
    partition
        .transitions()
        .apply(new LeaderState(1, epoch, epoch, replicas, replicas, false), settings);
  }

  private AppendResult append() {
    var records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
    return Produced.by(partition, records.buffer());
  }
}
