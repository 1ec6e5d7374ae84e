package io.millrace.simulation.client.group;

import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.CoordinatorLink;
import io.millrace.simulation.client.producer.BatchWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A group's committed offsets in one topic.
public final class GroupOffsets {

  private static final long TIMEOUT_NANOS = 3_000_000_000L;

  /// Who is no member; a group without any takes its commits.
  public static final Membership NOBODY = new Membership("", -1);

  private final ClusterClient cluster;
  private final CoordinatorLink coordinator;
  private final String group;
  private final String topic;

  public GroupOffsets(
      ClusterClient cluster, CoordinatorLink coordinator, String group, String topic) {
    this.cluster = cluster;
    this.coordinator = coordinator;
    this.group = group;
    this.topic = topic;
  }

  public String group() {
    return group;
  }

  /// Looks up what is committed, unless a transaction is open that has offsets of these partitions
  /// (KIP-447): UNSTABLE_OFFSET_COMMIT then.
  ///
  /// @param then gets NONE and the offsets, −1 for nothing; or why not, NETWORK_EXCEPTION where
  ///   there was no answer
  public void fetch(
      Collection<Integer> partitions,
      Membership member,
      BiConsumer<Errors, Map<Integer, Long>> then) {
    OffsetFetchRequestData request =
        new OffsetFetchRequestData()
            .setRequireStable(true)
            .setGroups(
                List.of(
                    new OffsetFetchRequestData.OffsetFetchRequestGroup()
                        .setGroupId(group)
                        .setMemberId(member.id().isEmpty() ? null : member.id())
                        .setMemberEpoch(member.generation())
                        .setTopics(
                            List.of(
                                new OffsetFetchRequestData.OffsetFetchRequestTopics()
                                    .setTopicId(cluster.topicId(topic))
                                    .setPartitionIndexes(List.copyOf(partitions))))));
    coordinator.send(
        ApiKeys.OFFSET_FETCH,
        request,
        TIMEOUT_NANOS,
        answer -> {
          Map<Integer, Long> found = new TreeMap<>();
          Errors error = read(answer, found);
          then.accept(error, found);
        });
  }

  private static Errors read(@Nullable ApiMessage answer, Map<Integer, Long> found) {
    if (!(answer instanceof OffsetFetchResponseData data)) {
      return Errors.NETWORK_EXCEPTION;
    }
    for (OffsetFetchResponseData.OffsetFetchResponseGroup of : data.groups()) {
      if (of.errorCode() != Errors.NONE.code()) {
        return Errors.forCode(of.errorCode());
      }
      for (OffsetFetchResponseData.OffsetFetchResponseTopics topics : of.topics()) {
        for (OffsetFetchResponseData.OffsetFetchResponsePartitions one : topics.partitions()) {
          if (one.errorCode() != Errors.NONE.code()) {
            return Errors.forCode(one.errorCode());
          }
          found.put(one.partitionIndex(), one.committedOffset());
        }
      }
    }
    return Errors.NONE;
  }

  /// Commits offsets as a part of the producer's transaction.
  ///
  /// @param then gets NONE, or why not; NETWORK_EXCEPTION where there was no answer
  public void commit(
      BatchWriter.Identity producer,
      Membership member,
      Map<Integer, Long> offsets,
      Consumer<Errors> then) {
    List<TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition> partitions = new ArrayList<>();
    offsets.forEach((partition, offset) ->
        partitions.add(
            new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition()
                .setPartitionIndex(partition)
                .setCommittedOffset(offset)));
    coordinator.send(
        ApiKeys.TXN_OFFSET_COMMIT,
        new TxnOffsetCommitRequestData()
            .setTransactionalId(producer.transactionalId())
            .setGroupId(group)
            .setMemberId(member.id())
            .setGenerationIdOrMemberEpoch(member.generation())
            .setProducerId(producer.producerId())
            .setProducerEpoch(producer.epoch())
            .setTopics(
                List.of(
                    new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                        .setName(topic)
                        .setTopicId(cluster.topicId(topic))
                        .setPartitions(partitions))),
        TIMEOUT_NANOS,
        answer ->
            then.accept(
                answer instanceof TxnOffsetCommitResponseData data
                    ? Errors.forCode(data.topics().getFirst().partitions().getFirst().errorCode())
                    : Errors.NETWORK_EXCEPTION));
  }

  /// Whether the group's coordinator is elsewhere; it is looked for then.
  public boolean isGone(Errors error) {
    return coordinator.isGone(error);
  }
}
