package io.millrace.simulation.client.group;

import io.millrace.simulation.audit.GroupLedger;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.CoordinatorLink;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.reader.PartitionReader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Reads the partitions on from where the group has committed, and commits what it has read.
final class Consumption implements MemberWork {

  private static final long TIMEOUT_NANOS = 3_000_000_000L;

  private final ClusterClient cluster;
  private final CoordinatorLink coordinator;
  private final String group;
  private final String topic;
  private final PartitionReader reader;
  private final GroupLedger ledger;
  private final TreeMap<TopicPartition, Held> held = new TreeMap<>(Requests.BY_NAME);

  /// A partition that is read.
  private static final class Held {
    /// In which it was taken.
    final int generation;

    long committed;

    Held(int generation, long committed) {
      this.generation = generation;
      this.committed = committed;
    }
  }

  Consumption(
      ClusterClient cluster,
      CoordinatorLink coordinator,
      String group,
      String topic,
      PartitionReader reader,
      GroupLedger ledger) {
    this.cluster = cluster;
    this.coordinator = coordinator;
    this.group = group;
    this.topic = topic;
    this.reader = reader;
    this.ledger = ledger;
  }

  @Override
  public void start() {
    reader.start();
  }

  @Override
  public void stop() {
    reader.stop();
  }

  @Override
  public List<TopicPartition> held() {
    return List.copyOf(held.keySet());
  }

  /// Where nothing was ever read, nothing needs to be committed.
  @Override
  public boolean isCaughtUp() {
    return reader.isAtEnd()
        && held.entrySet().stream()
            .allMatch(entry ->
                reader.position(entry.getKey()) == Math.max(0, entry.getValue().committed));
  }

  @Override
  public long requests() {
    return reader.requests();
  }

  @Override
  public String toString() {
    return reader.toString();
  }

  @Override
  public void take(
      Collection<TopicPartition> partitions, Membership member, Consumer<Errors> then) {
    new GroupOffsets(cluster, coordinator, group, topic)
        .take(
            partitions,
            member,
            ledger,
            (error, offsets) -> {
              if (error == Errors.NONE) {
                offsets.forEach((partition, offset) -> {
                  held.put(partition, new Held(member.generation(), offset));
                  reader.assign(partition, Math.max(0, offset));
                });
              }
              then.accept(error);
            });
  }

  @Override
  public void commit(Membership member, Consumer<Errors> then) {
    Map<TopicPartition, Long> offsets = new TreeMap<>(Requests.BY_NAME);
    Map<TopicPartition, Held> of = new TreeMap<>(Requests.BY_NAME);
    List<OffsetCommitRequestData.OffsetCommitRequestPartition> partitions = new ArrayList<>();
    held.forEach((partition, known) -> {
      long position = reader.position(partition);
      ledger.seen(partition, position);
      if (position != known.committed && !(position == 0 && known.committed < 0)) {
        offsets.put(partition, position);
        of.put(partition, known);
        ledger.committing(known.generation, partition, position);
        partitions.add(
            new OffsetCommitRequestData.OffsetCommitRequestPartition()
                .setPartitionIndex(partition.partition())
                .setCommittedOffset(position)
                .setCommittedLeaderEpoch(cluster.leaderEpoch(partition)));
      }
    });
    if (offsets.isEmpty()) {
      then.accept(Errors.NONE);
      return;
    }
    OffsetCommitRequestData request =
        new OffsetCommitRequestData()
            .setGroupId(group)
            .setMemberId(member.id())
            .setGenerationIdOrMemberEpoch(member.generation())
            .setTopics(
                List.of(
                    new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setTopicId(cluster.topicId(topic))
                        .setPartitions(partitions)));
    coordinator.send(
        ApiKeys.OFFSET_COMMIT,
        request,
        TIMEOUT_NANOS,
        answer -> then.accept(onCommitted(answer, offsets, of)));
  }

  private Errors onCommitted(
      @Nullable ApiMessage answer,
      Map<TopicPartition, Long> offsets,
      Map<TopicPartition, Held> of) {
    if (!(answer instanceof OffsetCommitResponseData data)) {
      return Errors.NETWORK_EXCEPTION;
    }
    Errors first = Errors.NONE;
    for (OffsetCommitResponseData.OffsetCommitResponseTopic found : data.topics()) {
      for (OffsetCommitResponseData.OffsetCommitResponsePartition one : found.partitions()) {
        TopicPartition partition = new TopicPartition(topic, one.partitionIndex());
        Errors error = Errors.forCode(one.errorCode());
        long offset = Requests.present(offsets.get(partition));
        Held known = Requests.present(of.get(partition));
        if (error == Errors.NONE) {
          known.committed = offset;
          ledger.answered(known.generation, partition, offset, true);
        } else {
          first = error;
          // What timed out at the coordinator may be written all the same.
          if (!mayHaveHappened(error)) {
            ledger.answered(known.generation, partition, offset, false);
          }
        }
      }
    }
    return first;
  }

  private static boolean mayHaveHappened(Errors error) {
    return error == Errors.REQUEST_TIMED_OUT
        || error == Errors.NOT_COORDINATOR
        || error == Errors.COORDINATOR_NOT_AVAILABLE;
  }

  @Override
  public void giveUp(Collection<TopicPartition> partitions) {
    for (TopicPartition partition : partitions) {
      if (held.remove(partition) != null) {
        ledger.seen(partition, reader.position(partition));
        reader.revoke(partition);
      }
    }
  }
}
