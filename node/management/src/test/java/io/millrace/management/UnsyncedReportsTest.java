package io.millrace.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.config.ConfigView;
import io.millrace.config.NodeConfig;
import io.millrace.metadata.config.Capability;
import io.millrace.metadata.image.TestImages;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord.BrokerFeature;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.image.MetadataImage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnsyncedReportsTest {

  /// Broker 1 runs this release. Brokers 2 and 3 do not, and only 2 has a replica.
  @ParameterizedTest
  @CsvSource({
    "TOPIC, orders, flush.messages, 2, true",
    "TOPIC, orders, flush.messages, 1, false",
    "TOPIC, orders, write.caching, true, false",
    "BROKER, '', log.flush.interval.messages, 1, false",
    "BROKER, '', write.caching, true, false"
  })
  void anOlderBrokerIsReportedIfItsReplicaShouldSyncAndDoesNot(
      ConfigResource.Type type, String name, String key, String value, boolean reported)
      throws Exception {
    var configs = new ConfigView(NodeConfig.parse(Map.of()));
    Uuid id = new Uuid(1, 1);
    MetadataImage image =
        TestImages.publish(
            MetadataImage.EMPTY,
            configs,
            TestImages.latestVersion(),
            current(1),
            TestImages.broker(2, 2, "two", 9092),
            TestImages.broker(3, 3, "three", 9092),
            new TopicRecord().setName("orders").setTopicId(id),
            TestImages.partition(id, 0, 1, 2),
            TestImages.setting(type, name, key, value));

    assertThat(new UnsyncedReports(configs, () -> image).report().brokers())
        .isEqualTo(reported ? List.of(2) : List.of());
  }

  @ParameterizedTest
  @CsvSource({
    "'', log.flush.interval.ms, 5, [2]",
    "'', write.caching, false, []",
    "'', write.caching, true, '[1, 2]'",
    "1, write.caching, true, '[1, 2]'",
    "2, write.caching, false, []"
  })
  void theFileOfBroker2CountsUnlessTheMetadataOverridesIt(
      String name, String key, String value, String caching) throws Exception {
    var configs = new ConfigView(NodeConfig.parse(Map.of()));
    var second = current(2);
    second.features().add(new BrokerFeature().setName("millrace.write_caching"));
    MetadataImage image =
        TestImages.publish(
            MetadataImage.EMPTY,
            configs,
            TestImages.latestVersion(),
            current(1),
            second,
            TestImages.setting(ConfigResource.Type.BROKER, name, key, value));

    assertThat(new UnsyncedReports(configs, () -> image).report().caching()).hasToString(caching);
  }

  private static RegisterBrokerRecord current(int id) {
    var broker = TestImages.broker(id, id, "host" + id, 9092);
    Capability.supportedFeatures(false)
        .keySet()
        .forEach(it -> broker.features().add(new BrokerFeature().setName(it)));
    return broker;
  }
}
