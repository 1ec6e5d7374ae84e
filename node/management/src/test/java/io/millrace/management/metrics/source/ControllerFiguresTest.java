package io.millrace.management.metrics.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.metrics.Exposition;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.image.loader.LogDeltaManifest;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.junit.jupiter.api.Test;

class ControllerFiguresTest {

  private static final Uuid TOPIC = new Uuid(1, 2);

  private final ControllerFigures figures = new ControllerFigures();
  private MetadataImage image = MetadataImage.EMPTY;

  private void commit(ApiMessage... records) {
    MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
    List.of(records).forEach(delta::replay);
    MetadataProvenance provenance = new MetadataProvenance(1, 1, 1, true);
    image = delta.apply(provenance);
    figures.onImage(
        delta,
        image,
        new LogDeltaManifest.Builder()
            .provenance(provenance)
            .leaderAndEpoch(LeaderAndEpoch.UNKNOWN)
            .numBatches(1)
            .elapsedNs(1)
            .numBytes(1)
            .build());
  }

  private List<String> lines() {
    Exposition out = new Exposition();
    figures.write(out);
    return out.toString().lines().filter(line -> !line.startsWith("#")).toList();
  }

  @Test
  void partitionsWithoutALeaderAndUncleanElectionsAreCounted() {
    commit(
        new TopicRecord().setName("orders").setTopicId(TOPIC),
        new PartitionRecord()
            .setTopicId(TOPIC)
            .setReplicas(List.of(1, 2))
            .setIsr(List.of(1))
            .setDirectories(List.of(new Uuid(3, 1), new Uuid(3, 2)))
            .setLeader(1));
    assertThat(lines())
        .contains(
            "kafka_controller_kafkacontroller_globalpartitioncount 1",
            "kafka_controller_kafkacontroller_offlinepartitionscount 0");

    commit(new PartitionChangeRecord().setTopicId(TOPIC).setLeader(-1));
    assertThat(lines()).contains("kafka_controller_kafkacontroller_offlinepartitionscount 1");

    commit(
        new PartitionChangeRecord()
            .setTopicId(TOPIC)
            .setLeader(2)
            .setIsr(List.of(2))
            .setLeaderRecoveryState(LeaderRecoveryState.RECOVERING.value()));
    assertThat(lines())
        .contains(
            "kafka_controller_kafkacontroller_offlinepartitionscount 0",
            "kafka_controller_kafkacontroller_preferredreplicaimbalancecount 1",
            "kafka_controller_controllerstats_uncleanleaderelections_total 1");
  }
}
