package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.yammer.metrics.core.MetricName;
import io.millrace.metadata.image.TestImages;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.management.ObjectName;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopicCollection;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.junit.jupiter.api.Test;

/// Defects of Kafka's messages, images and metrics.
final class CommonDefectsTest {

  @Test
  @KafkaDefect
  void aConfigOutlivesItsTopicInOneDelta() {
    Uuid id = new Uuid(1, 1);

    MetadataImage image =
        TestImages.apply(
            MetadataImage.EMPTY,
            TestImages.latestVersion(),
            new TopicRecord().setName("orders").setTopicId(id),
            TestImages.setting(ConfigResource.Type.TOPIC, "orders", "retention.ms", "1"),
            new RemoveTopicRecord().setTopicId(id));

    assertThat(image.topics().getTopic("orders")).isNull();
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
    assertThat(image.configs().configMapForResource(topic)).containsKey("retention.ms");
  }

  @Test
  @KafkaDefect
  void aRemovalDropsTheUsersThatItsDeltaAdds() {
    MetadataImage image =
        TestImages.apply(MetadataImage.EMPTY, TestImages.user("b"), TestImages.removedUser("a"));

    assertThat(image.scram().mechanisms()).isEmpty();
  }

  @Test
  @KafkaDefect
  void nullUsersHaveNoErrorResponse() {
    var data = new DescribeUserScramCredentialsRequestData().setUsers(null);
    var request = new DescribeUserScramCredentialsRequest.Builder(data).build();

    assertThatThrownBy(
            () -> request.getErrorResponse(0, Errors.CLUSTER_AUTHORIZATION_FAILED.exception()))
        .isInstanceOf(NullPointerException.class);
  }

  /// This module's class path has Yammer's own reporter.
  @Test
  @KafkaDefect
  void theMetricsRegistryStartsJmx() throws Exception {
    MetricName name = KafkaYammerMetrics.getMetricName("kafka.test", "Defects", "Calls");

    KafkaYammerMetrics.defaultRegistry().newCounter(name);

    var bean = new ObjectName(name.getMBeanName());
    assertThat(ManagementFactory.getPlatformMBeanServer().isRegistered(bean)).isTrue();
  }

  /// The collisions depend on the table's size, and so on the number of names.
  @Test
  @KafkaDefect
  void numberedNamesCollide() {
    assertThat(hashesPerName(IntStream.range(0, 475).mapToObj(i -> "topic-" + i).toList()))
        .isGreaterThan(50);
  }

  /// "Aa" and "BB" have the same hash code.
  @Test
  @KafkaDefect
  void eachNameMovesTheOthersWithItsHashCode() {
    List<String> names =
        IntStream.range(256, 512)
            .mapToObj(i -> Integer.toBinaryString(i).replace("0", "Aa").replace("1", "BB"))
            .toList();

    assertThat(hashesPerName(names)).isGreaterThan(50);
  }

  /// Sizes the collection as a decoder does. It computes a hash code for each move of an element.
  private static int hashesPerName(List<String> names) {
    var hashes = new AtomicInteger();
    var topics = new MetadataResponseTopicCollection(names.size());
    for (String name : names) {
      var topic =
          new MetadataResponseTopic() {
            @Override
            public int hashCode() {
              hashes.incrementAndGet();
              return super.hashCode();
            }
          };
      topics.add(topic.setName(name));
    }
    return hashes.get() / names.size();
  }
}
