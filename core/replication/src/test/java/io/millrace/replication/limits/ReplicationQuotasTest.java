package io.millrace.replication.limits;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.config.ReassignmentThrottles;
import io.millrace.metadata.image.TestImages;
import io.millrace.virtual.FakeClock;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.ConfigurationsDelta;
import org.apache.kafka.image.ConfigurationsImage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// How the rate of broker 1 affects reassignments that have a rate of their own.
class ReplicationQuotasTest {
  private static final String KAFKA_LIST = "leader.replication.throttled.replicas";

  private final ReplicationQuotas quotas =
      new ReplicationQuotas(FakeClock.STOPPED, ReplicationSettings.DEFAULTS);
  private ConfigurationsImage image = ConfigurationsImage.EMPTY;

  @Test
  void aChangedBrokerRateAppliesToRunningReassignmentsUntilItIsRemoved() {
    setTopic("t", ReassignmentThrottles.KEY, "0:2:200");
    setBrokerRate("9000");
    assertThat(effective(200)).isEqualTo(9_000);
    setBrokerRate("50");
    assertThat(effective(200)).isEqualTo(50);
    setBrokerRate(null);
    assertThat(effective(200)).isEqualTo(200);
  }

  @Test
  void laterReassignmentsKeepTheirOwnRate() {
    setTopic("t", ReassignmentThrottles.KEY, "0:2:200");
    setBrokerRate("9000");
    setTopic("u", ReassignmentThrottles.KEY, "0:2:300");
    assertThat(effective(300)).isEqualTo(300);

    setTopic("t", ReassignmentThrottles.KEY, null);
    setTopic("t", ReassignmentThrottles.KEY, "1:2:200");
    assertThat(effective(200)).isEqualTo(200);
  }

  @Test
  void kafkasToolChangesTheRateOfTheSamePartitions() {
    setTopic("t", ReassignmentThrottles.KEY, "0:2:200,1:2:200");
    setTopic("t", KAFKA_LIST, "0:1,1:1");
    setBrokerRate("9000");
    setTopic("t", ReassignmentThrottles.KEY, "1:2:200");
    assertThat(effective(200)).isEqualTo(9_000);
  }

  @Test
  void theRateOfAnotherToolsReassignmentDoesNotApply() {
    setTopic("t", ReassignmentThrottles.KEY, "0:2:200");
    setBrokerRate("9000");
    setTopic("t", KAFKA_LIST, "1:1");
    assertThat(effective(200)).as("the rate was set before the list").isEqualTo(200);
    setBrokerRate("8000");
    assertThat(effective(200)).as("the rate was set after the list").isEqualTo(200);
    setTopic("t", KAFKA_LIST, null);
    assertThat(effective(200)).isEqualTo(200);
  }

  private long effective(long rate) {
    return requireNonNull(quotas.leaderThrottle(false, rate).reassignment()).bytesPerSecond();
  }

  private void setTopic(String topic, String key, @Nullable String value) {
    set(ConfigResource.Type.TOPIC, topic, key, value);
  }

  private void setBrokerRate(@Nullable String rate) {
    set(ConfigResource.Type.BROKER, "1", "leader.replication.throttled.rate", rate);
  }

  private void set(ConfigResource.Type type, String name, String key, @Nullable String value) {
    var delta = new ConfigurationsDelta(image, (_, _) -> true);
    delta.replay(TestImages.setting(type, name, key, value));
    image = delta.apply();
    quotas.followReassignments(delta.changes().keySet(), image, 1);
  }
}
