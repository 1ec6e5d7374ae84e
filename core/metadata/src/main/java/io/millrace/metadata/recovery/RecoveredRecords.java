package io.millrace.metadata.recovery;

import io.millrace.metadata.broker.ProducerIds;
import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.metadata.identity.NodeHistory;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.ProducerIdsRecord;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.writer.ImageWriterOptions;
import org.apache.kafka.image.writer.RecordListWriter;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// The content of a recovered quorum's first snapshot.
final class RecoveredRecords {
  private RecoveredRecords() {}

  /// @param lost brokers that no partition must wait for
  static List<ApiMessageAndVersion> of(
      MetadataImage image, NodeHistory history, Set<Integer> lost) {
    var delta = new MetadataDelta.Builder().setImage(image).build();
    delta.replay(
        MetadataRestores.toRecord(
            Math.max(MetadataRestores.count(image), history.restores().orElse(0)) + 1));
    long issued = Math.max(image.producerIds().nextProducerId(), history.nextProducerId());
    delta.replay(new ProducerIdsRecord().setNextProducerId(ProducerIds.nextEra(issued)));
    var writer = new RecordListWriter();
    delta
        .apply(image.provenance())
        .write(
            writer,
            new ImageWriterOptions.Builder(image.features().metadataVersionOrThrow())
                .setEligibleLeaderReplicasEnabled(image.features().isElrEnabled())
                .build());
    for (ApiMessageAndVersion record : writer.records()) {
      if (record.message() instanceof PartitionRecord partition
          && hasSurvivor(new PartitionRegistration(partition), lost)) {
        exclude(partition, lost);
      }
    }
    return writer.records();
  }

  /// Whether a replica with all committed records remains.
  static boolean hasSurvivor(PartitionRegistration partition, Set<Integer> lost) {
    return IntStream.concat(IntStream.of(partition.isr), IntStream.of(partition.elr))
        .anyMatch(broker -> !lost.contains(broker));
  }

  /// A restarted broker leaves the ISR, so the lost ones would remain as the only candidates.
  private static void exclude(PartitionRecord partition, Set<Integer> lost) {
    partition.setIsr(without(partition.isr(), lost));
    if (partition.eligibleLeaderReplicas() != null) {
      partition.setEligibleLeaderReplicas(without(partition.eligibleLeaderReplicas(), lost));
    }
    if (lost.contains(partition.leader())) {
      partition.setLeader(partition.isr().isEmpty() ? -1 : partition.isr().getFirst());
      partition.setLeaderEpoch(partition.leaderEpoch() + 1);
    }
    partition.setPartitionEpoch(partition.partitionEpoch() + 1);
    partition.setDirectories(
        IntStream.range(0, partition.replicas().size())
            .mapToObj(i ->
                lost.contains(partition.replicas().get(i))
                    ? DirectoryId.LOST
                    : partition.directories().get(i))
            .toList());
  }

  private static List<Integer> without(List<Integer> brokers, Set<Integer> lost) {
    return brokers.stream().filter(broker -> !lost.contains(broker)).toList();
  }
}
