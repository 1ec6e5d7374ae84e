package io.millrace.simulation.client.reader;

import io.millrace.peer.PartitionRequests;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.simulation.audit.EpochEndsAgree;
import io.millrace.simulation.audit.LatestIsKnown;
import io.millrace.simulation.audit.OtherEpochsRefused;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.RestlessClient;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// A consumer that asks leaders first in their own epoch, and then in the one before and in one to
/// come, as if it had heard of no election, or of more than there were. Lives on one loop.
public final class MisinformedClient extends RestlessClient {

  private static final long PAUSE_NANOS = 400_000_000L;
  private static final int TO_COME = 1_000;

  private final ClusterClient cluster;
  private final EventLoop loop;
  private final String topic;
  private final ReadRules rules;

  public MisinformedClient(World world, List<String> bootstrap, String topic, ReadRules rules) {
    this.rules = rules;
    this.loop = world.loops().getFirst();
    this.cluster = new ClusterClient(world, loop, "misinformed", bootstrap);
    this.topic = topic;
  }

  @Override
  public void start() {
    loop.execute(() -> cluster.awaitTopic(topic, this::ask));
  }

  private void ask() {
    if (isIdle()) {
      return;
    }
    TopicPartition partition =
        new TopicPartition(topic, cluster.random().nextInt(cluster.partitions(topic)));
    int leader = cluster.leader(partition);
    int epoch = cluster.leaderEpoch(partition);
    if (leader >= 0) {
      boolean fetches = cluster.random().nextBoolean();
      long known = rules.committedEnd(partition, epoch);
      askForEnd(leader, partition, epoch, epoch);
      askForEnd(leader, partition, epoch, epoch - 1);
      offset(
          leader,
          partition,
          epoch,
          answer -> {
            if (answer.errorCode() == Errors.NONE.code()) {
              LatestIsKnown.check(cluster.name(), partition, known, answer.offset());
              mislead(leader, partition, epoch, epoch - 1, answer.offset(), fetches);
              mislead(leader, partition, epoch, epoch + TO_COME, answer.offset(), fetches);
            }
          });
    }
    loop.schedule(PAUSE_NANOS, () -> cluster.refresh(List.of(topic), _ -> ask()));
  }

  /// Asks where an epoch ends.
  private void askForEnd(int leader, TopicPartition partition, int leads, int epoch) {
    if (epoch < 0) {
      return;
    }
    var request = PartitionRequests.endOfEpoch(partition, epoch, leads);
    cluster
        .broker(leader)
        .send(
            ApiKeys.OFFSET_FOR_LEADER_EPOCH,
            request,
            answer -> {
              if (answer instanceof OffsetForLeaderEpochResponseData data) {
                EpochEndOffset end = data.topics().iterator().next().partitions().getFirst();
                if (end.errorCode() == Errors.NONE.code()) {
                  EpochEndsAgree.check(partition, leads, epoch, end.leaderEpoch());
                }
              }
            });
  }

  private void mislead(
      int leader, TopicPartition partition, int leads, int epoch, long offset, boolean fetches) {
    if (epoch < 0) {
      return;
    }
    Consumer<Short> judge =
        error -> {
          if (error != Errors.NETWORK_EXCEPTION.code()) {
            OtherEpochsRefused.check(partition, leads, epoch, Errors.forCode(error));
          }
        };
    if (fetches) {
      var request =
          Requests.fetch(cluster, partition, offset, 1, 0, IsolationLevel.READ_UNCOMMITTED);
      request.topics().getFirst().partitions().getFirst().setCurrentLeaderEpoch(epoch);
      cluster
          .at(leader, partition)
          .fetch(request.setMinBytes(0), answer -> judge.accept(answer.errorCode()));
    } else {
      offset(leader, partition, epoch, answer -> judge.accept(answer.errorCode()));
    }
  }

  private void offset(
      int leader,
      TopicPartition partition,
      int epoch,
      Consumer<ListOffsetsResponseData.ListOffsetsPartitionResponse> onAnswer) {
    cluster
        .at(leader, partition)
        .offset(
            epoch, ListOffsetsRequest.LATEST_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED, onAnswer);
  }

  @Override
  public String toString() {
    return cluster.name();
  }
}
