package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.Stage.check;

import io.millrace.log.config.LogConfig;
import io.millrace.log.epoch.EpochEnd;
import io.millrace.metadata.controller.ControllerReply;
import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.replication.follower.FollowerPosition;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.ReadRequest;
import io.millrace.replication.partition.ReadResult;
import io.millrace.replication.report.ControllerReports;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.TopicSettings;
import io.millrace.runtime.DiskMonitor;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterPartitionResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Situations of one replica, broker 1, that hears of the others what a scene tells it.
public final class ReplicaScenes {

  private static final int HERE = 1;
  private static final int OTHER = 2;
  private static final int THIRD = 3;

  private ReplicaScenes() {}

  private static LeaderState led(int leader, int epoch, int version, int... inSync) {
    return new LeaderState(leader, epoch, version, new int[] {HERE, OTHER, THIRD}, inSync, false);
  }

  private static TopicSettings settings(int minInSync) {
    return new TopicSettings(Stage.CACHED, minInSync);
  }

  static void fetches(Partition partition, int follower, long offset) {
    fetches(partition, follower, -1, offset, -1);
  }

  static void fetches(
      Partition partition, int follower, long brokerEpoch, long offset, long sentOffset) {
    ReadRequest request = new ReadRequest();
    request.sentOffset = sentOffset;
    request.replicaId = follower;
    request.replicaEpoch = brokerEpoch;
    request.fetchOffset = offset;
    request.followerLogStart = 0;
    request.isolation = ReadRequest.Isolation.LOG_END;
    request.isProgress = true;
    request.offsetsOnly = true;
    partition.read(request, new ReadResult());
  }

  /// A new leader does not know which of its last records are committed. Who lacks them may not
  /// join the in-sync replicas.
  public static void joinsWithAllOfTheEpoch() {
    Stage stage = new Stage(Stage.CACHED);
    stage.fill(10, 1);
    Partition partition = stage.partition(5);
    partition.transitions().apply(led(HERE, 2, 1, HERE, THIRD), settings(1));
    fetches(partition, OTHER, 7);
    check(partition.transitions().proposal() == null, "joins at 7, where the epoch began at 10");
    fetches(partition, OTHER, 10);
    check(partition.transitions().proposal() != null, "does not join at the log's end");
  }

  /// A replica that is still catching up after a crash marks its log as it stops. A hanging disk
  /// suspends that step before the role has ended, and other steps run meanwhile.
  public static void aRequestArrivesWhileAStopWaitsForTheDisk() {
    Stage stage = new Stage(Stage.CACHED);
    stage.fill(1, 1);
    stage.killAndStart();
    Partition partition = stage.partition(0);
    partition.comparison().require(false, false);
    partition.transitions().apply(led(OTHER, 2, 1, OTHER, THIRD), settings(1));
    Set<Errors> responses = EnumSet.noneOf(Errors.class);
    stage.duringFileCalls(() -> {
      if (partition.heldGuard() instanceof DiskMonitor.Guard guard) {
        guard.onSuspend();
        responses.add(partition.query(-1, (_, _) -> {}).error());
        guard.onResume();
      }
    });

    stage.step(partition.transitions()::stopServing);

    check(responses.equals(Set.of(Errors.NOT_LEADER_OR_FOLLOWER)), "responds with " + responses);
  }

  /// A replica counts for `min.insync.replicas` when the metadata has it in sync, not while the
  /// leader asks for that.
  public static void countsWhenTheMetadataSaysSo() {
    Stage stage = new Stage(Stage.CACHED);
    stage.fill(10, 1);
    Partition partition = stage.partition(0);
    partition.transitions().apply(led(HERE, 2, 1, HERE), settings(2));
    fetches(partition, OTHER, 10);
    check(partition.transitions().proposal() != null, "does not join at the log's end");
    check(partition.highWatermark() == 0, "commits with one replica in sync of two");
    partition.transitions().apply(led(HERE, 2, 2, HERE, OTHER), settings(2));
    check(partition.highWatermark() == 10, "does not commit with two replicas in sync");
  }

  /// The controller does not take a replica that is shutting down. The leader forgets the change,
  /// and asks again when the replica fetches next.
  public static void aRefusedJoinIsAskedForAgain() {
    Stage stage = new Stage(Stage.CACHED);
    stage.fill(10, 1);
    int[] asked = new int[1];
    stage.reports =
        new ControllerReports(
            HERE,
            () -> 1,
            (request, _, loop, onReply) -> {
              asked[0]++;
              loop.execute(() ->
                  onReply.accept(
                      new ControllerReply.Answered(refusal((AlterPartitionRequestData) request))));
            },
            stage.loop());
    Partition partition = stage.partition(0);
    partition.transitions().apply(led(HERE, 2, 1, HERE), settings(1));
    fetches(partition, OTHER, 10);
    stage.pass(Stage.SECOND);
    fetches(partition, OTHER, 10);
    stage.pass(Stage.SECOND);
    check(asked[0] == 2, "was asked for " + asked[0] + " times");
  }

  private static AlterPartitionResponseData refusal(AlterPartitionRequestData request) {
    AlterPartitionRequestData.TopicData topic = request.topics().getFirst();
    return new AlterPartitionResponseData()
        .setTopics(
            List.of(
                new AlterPartitionResponseData.TopicData()
                    .setTopicId(topic.topicId())
                    .setPartitions(
                        List.of(
                            new AlterPartitionResponseData.PartitionData()
                                .setPartitionIndex(topic.partitions().getFirst().partitionIndex())
                                .setErrorCode(Errors.INELIGIBLE_REPLICA.code())))));
  }

  /// The leader has changed while a fetch was under way. What the former one sent may be cut.
  public static void anAnswerOfAFormerEpochIsNotTaken() {
    Stage stage = new Stage(Stage.CACHED);
    Partition partition = stage.partition(0);
    partition.transitions().apply(led(OTHER, 2, 1, HERE, OTHER), settings(1));
    partition.transitions().apply(led(THIRD, 3, 2, HERE, THIRD), settings(1));
    ByteBuffer records = Stage.direct(LogScenes.batch(Stage.START_MS, "k", "v"));
    FetchedPartition fetched = new FetchedPartition();
    fetched.highWatermark = 0;
    fetched.logStartOffset = 0;
    fetched.recordsLength = records.limit();
    partition.following().onFetched(2, 0, fetched, records);
    check(partition.logEndOffset() == 0, "takes what the leader of epoch 2 sent in epoch 3");
  }

  /// This log has epochs 1 and 3, the leader's 1 and 2, and its epoch 2 ends far behind. What they
  /// have in common ends with epoch 1 here (KIP-279).
  public static void aFollowerGoesBackToTheCommonEpoch() {
    Stage stage = new Stage(Stage.CACHED);
    stage.fill(10, 1);
    stage.fill(2, 3);
    Partition partition = stage.partition(0);
    partition.transitions().apply(led(OTHER, 5, 1, OTHER), settings(1));
    stage.step(
        () -> partition.rewrites().cut(5, new CutPoint.Diverged(12, 3, new EpochEnd(2, 20))));
    check(partition.logEndOffset() == 10, "is cut at " + partition.logEndOffset());
  }

  /// Pipelining, P1.
  public static void recordsInFlightAreNotCommitted() {
    Stage stage = new Stage(Stage.CACHED);
    stage.fill(10, 1);
    Partition partition = stage.partition(0);
    partition.transitions().apply(led(HERE, 2, 1, HERE, OTHER), settings(2));

    fetches(partition, OTHER, -1, 4, 10);

    check(partition.highWatermark() == 4, "commits up to " + partition.highWatermark());
  }

  /// Pipelining, P2. The log itself accepts a gap, because compaction leaves gaps.
  public static void aResponseAfterADiscardedOneIsNotAppended() {
    Partition partition = new Stage(Stage.CACHED).partition(0);
    partition.transitions().apply(led(OTHER, 2, 1, HERE, OTHER), settings(1));

    receives(partition, 0);
    receives(partition, 2);

    check(partition.logEndOffset() == 1, "the log ends at " + partition.logEndOffset());
  }

  /// A follower of a synced topic receives while it syncs.
  public static void unsyncedRecordsAreNotAcknowledged() {
    LogConfig synced = LogConfig.DEFAULTS;
    Stage stage = new Stage(synced);
    Partition partition = stage.partition(0);
    partition.transitions().apply(led(OTHER, 2, 1, HERE, OTHER), new TopicSettings(synced, 1));
    FollowerPosition position = new FollowerPosition();

    stage.step(() -> receives(partition, 0));
    stage.flush();
    stage.step(() -> {
      receives(partition, 1);
      partition.following().position(2, position);
    });

    check(partition.logEndOffset() == 2, "the log ends at " + partition.logEndOffset());
    check(position.fetchOffset == 1, "acknowledges up to " + position.fetchOffset);
  }

  /// One record of leader epoch 2.
  private static void receives(Partition partition, long offset) {
    ByteBuffer records =
        Stage.direct(
            MemoryRecords.withRecords(
                offset, Compression.NONE, 2, new SimpleRecord(Stage.START_MS, new byte[1])));
    FetchedPartition fetched = new FetchedPartition();
    fetched.recordsLength = records.limit();
    partition.following().onFetched(2, offset, fetched, records);
  }

  static final Uuid TOPIC = new Uuid(3, 4);
}
