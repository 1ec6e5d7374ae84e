package io.millrace.metadata.broker;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.image.TestImages;
import java.util.Map;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord.BrokerFeature;
import org.apache.kafka.image.MetadataImage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Broker 1 is starting.
class RegionStartCheckTest {
  private static final String MILLRACE = "millrace.regions";
  private static final String KAFKA = "metadata.version";

  private MetadataImage image = MetadataImage.EMPTY;

  @ParameterizedTest
  @CsvSource({"min.insync.racks, 2", "preferred.leader.region, eu"})
  void aRegionSettingFailsTheStartBesideKafka(String key, String value) {
    RegionStartCheck check = check(key, value);
    register(check, 2, KAFKA);

    assertThatThrownBy(() -> register(check, 1, MILLRACE))
        .isInstanceOf(RegionStartCheck.Failure.class)
        .hasMessageContainingAll("nodes [2]", key);
  }

  @Test
  void theDefaultValueIsAccepted() {
    RegionStartCheck check = check("min.insync.racks", "1");
    register(check, 2, KAFKA);

    assertThatNoException().isThrownBy(() -> register(check, 1, MILLRACE));
  }

  @Test
  void neitherAnEarlierMigrationNorALaterRollbackStopsTheBroker() {
    RegionStartCheck check = check("min.insync.racks", "2");
    register(check, 2, KAFKA);
    register(check, 2, MILLRACE);

    assertThatNoException().isThrownBy(() -> register(check, 1, MILLRACE));
    assertThatNoException().isThrownBy(() -> register(check, 2, KAFKA));
  }

  private static RegionStartCheck check(String key, String value) {
    return new RegionStartCheck(
        Map.of(key, value), it -> it.cluster().broker(1) != null, _ -> true);
  }

  private void register(RegionStartCheck check, int id, String feature) {
    var broker = new RegisterBrokerRecord().setBrokerId(id);
    broker.features().add(new BrokerFeature().setName(feature));
    image = TestImages.publish(image, check, TestImages.latestVersion(), broker);
  }
}
