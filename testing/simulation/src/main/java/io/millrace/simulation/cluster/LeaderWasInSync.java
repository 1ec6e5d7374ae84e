package io.millrace.simulation.cluster;

import io.millrace.simulation.audit.InvariantBroken;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/// Nobody comes to lead but a replica that was in sync or, by KIP-966, still eligible; where there
/// was none of either, the last one known, which is told that it recovers. An operator may ask for
/// another.
///
/// Reads the metadata log record by record, at rest, since images pass over what happened between
/// them. Whether something was lost by an election is for the other invariants to see.
public final class LeaderWasInSync {

  private static final Path FOLDER =
      SimulatedNode.METADATA_DIRECTORY.resolve("__cluster_metadata-0");
  private static final Path FIRST = FOLDER.resolve("00000000000000000000.log");

  private record Place(Uuid topic, int partition) {}

  private final Map<Uuid, String> names = new HashMap<>();
  private final MetadataRecordSerde serde = new MetadataRecordSerde();
  private final Map<Place, PartitionRegistration> partitions = new LinkedHashMap<>();

  private final Predicate<TopicIdPartition> isElectedByHand;

  private LeaderWasInSync(Predicate<TopicIdPartition> isElectedByHand) {
    this.isElectedByHand = isElectedByHand;
  }

  /// By the first node that has the whole log: one with a new disk begins with a snapshot.
  ///
  /// @param isElectedByHand whether an operator has asked for a partition's unclean election
  public static void check(List<SimulatedNode> nodes, Predicate<TopicIdPartition> isElectedByHand) {
    for (SimulatedNode node : nodes) {
      List<Path> files =
          node.machine().disk().filesBelow(FOLDER).stream()
              .filter(file -> file.toString().endsWith(".log"))
              .sorted()
              .toList();
      if (!files.isEmpty() && files.getFirst().equals(FIRST)) {
        LeaderWasInSync log = new LeaderWasInSync(isElectedByHand);
        files.forEach(file -> log.replay(node.machine().disk().peek(file)));
        return;
      }
    }
  }

  private void replay(byte[] content) {
    for (RecordBatch batch : MemoryRecords.readableRecords(ByteBuffer.wrap(content)).batches()) {
      if (!batch.isControlBatch()) {
        List<ApiMessage> messages = new ArrayList<>();
        for (Record record : batch) {
          ByteBuffer value = record.value();
          messages.add(serde.read(new ByteBufferAccessor(value), value.remaining()).message());
        }
        int[] registering =
            messages.stream()
                .filter(RegisterBrokerRecord.class::isInstance)
                .mapToInt(message -> ((RegisterBrokerRecord) message).brokerId())
                .toArray();
        messages.forEach(message -> replay(message, registering));
      }
    }
  }

  /// @param registering brokers whose new registration is in the same batch
  private void replay(ApiMessage message, int[] registering) {
    if (message instanceof TopicRecord topic) {
      names.put(topic.topicId(), topic.name());
    } else if (message instanceof PartitionRecord made) {
      partitions.put(
          new Place(made.topicId(), made.partitionId()), new PartitionRegistration(made));
    } else if (message instanceof PartitionChangeRecord change) {
      Place place = new Place(change.topicId(), change.partitionId());
      PartitionRegistration before = partitions.get(place);
      if (before != null) {
        PartitionRegistration after = before.merge(change);
        String wrong = wrong(before, after, registering);
        boolean byHand =
            before.isr.length == 0
                && isElectedByHand.test(
                    new TopicIdPartition(place.topic, place.partition, names.get(place.topic)));
        if (wrong != null && !byHand) {
          throw new InvariantBroken(LeaderWasInSync.class, place + ": " + wrong);
        }
        partitions.put(place, after);
      }
    }
  }

  private static @Nullable String wrong(
      PartitionRegistration before, PartitionRegistration after, int[] registering) {
    int leader = after.leader;
    if (leader < 0
        || leader == before.leader
        || isAmong(leader, before.isr)
        || isAmong(leader, before.elr)
        || endsMove(before, after)) {
      return null;
    }
    // The same record may take the last candidate away, whose node has come back unclean.
    boolean lastKnown =
        Arrays.stream(before.isr).allMatch(broker -> isAmong(broker, registering))
            && after.elr.length == 0
            && isAmong(leader, before.lastKnownElr)
            && after.leaderRecoveryState == LeaderRecoveryState.RECOVERING;
    return lastKnown ? null : before + " became " + after;
  }

  /// A replica joins those in sync, by the leader's word, and with that a reassignment is complete
  /// and takes the leader away: one record says both.
  private static boolean endsMove(PartitionRegistration before, PartitionRegistration after) {
    return before.removingReplicas.length > 0
        && after.removingReplicas.length == 0
        && isAmong(after.leader, after.isr);
  }

  private static boolean isAmong(int broker, int[] brokers) {
    return Arrays.stream(brokers).anyMatch(each -> each == broker);
  }
}
