package io.millrace.server.changes;

import static io.millrace.metadata.image.TestImages.setting;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.image.TestImages;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.junit.jupiter.api.Test;

class ChangeLinesTest {

  private static final Uuid TOPIC = new Uuid(1, 2);

  private MetadataImage image = MetadataImage.EMPTY;
  private long offset = 40;
  private Lags lags = Lags.NONE;

  /// What node 1 logs, which leads the quorum.
  private List<String> commit(ApiMessage... records) {
    MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
    List.of(records).forEach(delta::replay);
    image = delta.apply(new MetadataProvenance(++offset, 1, 1, true));
    List<String> lines = new ArrayList<>();
    if (delta.topicsDelta() != null) {
      lines.addAll(IsrChanges.lines(delta.topicsDelta(), image, 1, lags));
    }
    if (delta.configsDelta() != null) {
      lines.addAll(SettingChanges.lines(delta, image, 1, true));
    }
    return lines;
  }

  private void createTopic(int partitions) {
    commit(new TopicRecord().setName("orders").setTopicId(TOPIC));
    for (int i = 0; i < partitions; i++) {
      commit(
          TestImages.partition(TOPIC, i, 1, 2)
              .setDirectories(List.of(new Uuid(3, 1), new Uuid(3, 2))));
    }
  }

  private static PartitionChangeRecord isr(int partition, Integer... brokers) {
    return new PartitionChangeRecord()
        .setTopicId(TOPIC)
        .setPartitionId(partition)
        .setIsr(List.of(brokers));
  }

  @Test
  void aChangeOfTheIsrSaysFromToAndWhy() {
    createTopic(1);
    assertThat(commit(isr(0, 1)))
        .containsExactly("orders-0: ISR from [1, 2] to [1], broker 2 is gone");
    assertThat(commit(isr(0, 1, 2)))
        .containsExactly("orders-0: ISR from [1] to [1, 2], broker 2 has caught up");
  }

  private void registerBroker2(Uuid directory) {
    commit(
        new RegisterBrokerRecord().setBrokerId(2).setFenced(false).setLogDirs(List.of(directory)));
  }

  @Test
  void aBrokerLagsBehindWhereTheLeaderHasFoundThat() {
    createTopic(1);
    registerBroker2(new Uuid(3, 2));
    lags = (partition, epoch) -> partition.toString().equals("orders-0") && epoch == 0;

    assertThat(commit(isr(0, 1)))
        .containsExactly("orders-0: ISR from [1, 2] to [1], broker 2 lags behind");
  }

  @Test
  void aBrokerWhoseFencingComesInALaterImageDoesNotLag() {
    createTopic(1);
    registerBroker2(new Uuid(3, 2));

    assertThat(commit(isr(0, 1)))
        .containsExactly(
            "orders-0: ISR from [1, 2] to [1], broker 2 was removed by the controller");
  }

  @Test
  void aFailedDiskIsNamed() {
    createTopic(1);
    registerBroker2(new Uuid(3, 9));

    assertThat(commit(isr(0, 1)))
        .containsExactly("orders-0: ISR from [1, 2] to [1], broker 2 has lost its log directory");
  }

  @Test
  void theSameBrokersInAnotherOrderAreNoChange() {
    createTopic(1);

    assertThat(commit(isr(0, 2, 1))).isEmpty();
  }

  @Test
  void manyPartitionsShareALine() {
    createTopic(6);
    ApiMessage[] all = new ApiMessage[6];
    for (int i = 0; i < all.length; i++) {
      all[i] = isr(i, 1);
    }
    assertThat(commit(all))
        .containsExactly(
            "the ISR of 6 partitions changed, broker 2 is gone; the first is orders-0: ISR from"
                + " [1, 2] to [1]");
  }

  @Test
  void aChangeOfASettingSaysFromToAndWhy() {
    createTopic(1);
    assertThat(commit(setting(ConfigResource.Type.TOPIC, "orders", "retention.ms", "60000")))
        .containsExactly(
            "topic orders: retention.ms from its default to 60000, by a request (metadata offset "
                + offset
                + ")");
    assertThat(commit(setting(ConfigResource.Type.TOPIC, "orders", "retention.ms", "70000")))
        .singleElement()
        .asString()
        .startsWith("topic orders: retention.ms from 60000 to 70000");
    assertThat(commit(new RemoveTopicRecord().setTopicId(TOPIC))).isEmpty();
  }

  @Test
  void noSecretIsInALine() {
    createTopic(1);
    String key = "listener.name.a.ssl.keystore.password";
    assertThat(commit(setting(ConfigResource.Type.BROKER, "1", key, "geheim")))
        .singleElement()
        .asString()
        .startsWith("broker 1: " + key + " from its default to [hidden]")
        .doesNotContain("geheim");
  }
}
