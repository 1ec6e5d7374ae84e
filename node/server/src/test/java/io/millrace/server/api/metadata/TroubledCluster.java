package io.millrace.server.api.metadata;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord.BrokerEndpoint;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;

/// Metadata with every way in which a replica can be away. Brokers 1 and 2 are well, 3 is fenced, 4
/// lacks the listener and 5 is gone. Some replicas lie in a directory that has failed.
final class TroubledCluster {

  static final String LISTENER = "CLIENTS";
  static final List<String> TOPICS =
      List.of("known", Topic.GROUP_METADATA_TOPIC_NAME, "y".repeat(249));

  private static final int PARTITIONS = 1_000;
  private static final Uuid SOUND = new Uuid(5, 1);
  private static final List<Uuid> DIRECTORIES =
      List.of(SOUND, SOUND, new Uuid(5, 2), DirectoryId.LOST, DirectoryId.UNASSIGNED);

  private TroubledCluster() {}

  static MetadataImage image() {
    MetadataDelta delta = new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
    for (int id = 1; id <= 4; id++) {
      RegisterBrokerRecord broker =
          new RegisterBrokerRecord().setBrokerId(id).setFenced(id == 3).setLogDirs(List.of(SOUND));
      broker
          .endPoints()
          .add(new BrokerEndpoint().setName(id == 4 ? "OTHER" : LISTENER).setHost("host"));
      delta.replay(broker);
    }
    Random random = new Random(1);
    for (String name : TOPICS) {
      Uuid id = new Uuid(1, random.nextLong());
      delta.replay(new TopicRecord().setName(name).setTopicId(id));
      for (int index = 0; index < PARTITIONS; index++) {
        delta.replay(partition(random).setTopicId(id).setPartitionId(index));
      }
    }
    return delta.apply(MetadataProvenance.EMPTY);
  }

  private static PartitionRecord partition(Random random) {
    List<Integer> brokers = new ArrayList<>(List.of(1, 2, 3, 4, 5));
    Collections.shuffle(brokers, random);
    List<Integer> replicas = brokers.subList(0, 1 + random.nextInt(3));
    List<Integer> isr = replicas.reversed().subList(0, random.nextInt(replicas.size() + 1));
    return new PartitionRecord()
        .setReplicas(replicas)
        .setIsr(isr)
        .setLeader(isr.isEmpty() ? -1 : isr.getFirst())
        .setLeaderEpoch(random.nextInt(100))
        .setDirectories(
            replicas.stream()
                .map(_ -> DIRECTORIES.get(random.nextInt(DIRECTORIES.size())))
                .toList());
  }
}
