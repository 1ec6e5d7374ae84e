package io.millrace.management.metrics.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.image.TestImages;
import io.millrace.runtime.metrics.Exposition;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.junit.jupiter.api.Test;

class ControllerFiguresTest {

  private static final Uuid TOPIC = new Uuid(1, 2);

  private final ControllerFigures figures = new ControllerFigures();
  private MetadataImage image = MetadataImage.EMPTY;

  private void commit(ApiMessage... records) {
    image = TestImages.publish(image, figures, records);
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
        TestImages.partition(TOPIC, 0, 1, 2).setIsr(List.of(1)));
    assertThat(lines())
        .contains(
            "kafka_controller_kafkacontroller_globalpartitioncount 1",
            "kafka_controller_kafkacontroller_offlinepartitionscount 0");

    commit(new PartitionChangeRecord().setTopicId(TOPIC).setPartitionId(0).setLeader(-1));
    assertThat(lines()).contains("kafka_controller_kafkacontroller_offlinepartitionscount 1");

    commit(
        new PartitionChangeRecord()
            .setTopicId(TOPIC)
            .setPartitionId(0)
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
