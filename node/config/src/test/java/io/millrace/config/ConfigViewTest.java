package io.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.image.TestImages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigViewTest {

  private final ConfigView view = view(Map.of("log.roll.ms", "60000"));
  private MetadataImage image = MetadataImage.EMPTY;

  private static ConfigView view(Map<String, String> properties) {
    try {
      return new ConfigView(NodeConfig.parse(properties));
    } catch (InvalidConfiguration e) {
      throw new AssertionError(e);
    }
  }

  private void set(Type type, String resource, String name, @Nullable String value) {
    image = TestImages.publish(image, view, TestImages.setting(type, resource, name, value));
  }

  @Test
  void thisBrokersSettingsLieOverTheClustersOverTheStaticOnes() {
    List<Integer> seen = new ArrayList<>();
    view.addListener((_, now) -> seen.add(now.logDefaults().maxMessageBytes()));

    set(Type.BROKER, "", "message.max.bytes", "2000");
    set(Type.BROKER, "1", "message.max.bytes", "3000");
    set(Type.BROKER, "2", "message.max.bytes", "4000");
    set(Type.BROKER, "1", "message.max.bytes", null);

    assertThat(seen).containsExactly(2000, 3000, 2000);
  }

  @Test
  void aHigherLayerWinsUnderWhateverSynonym() {
    assertThat(view.current().logDefaults().segmentMs()).isEqualTo(60_000);

    set(Type.BROKER, "", "log.roll.ms", "7000");

    assertThat(view.current().logDefaults().segmentMs()).isEqualTo(7_000);
    assertThat(view.current().values().segmentMs()).isEqualTo(7_000);
  }

  @Test
  void derivedSettingsAreComputedOncePerChange() {
    set(Type.BROKER, "", "message.max.bytes", "2000");

    assertThat(view.current().topicDefaults())
        .containsEntry("max.message.bytes", "2000")
        .isSameAs(view.current().topicDefaults());
    assertThat(view.current().compactor()).isSameAs(view.current().compactor());
  }

  @Test
  void topicsSettingsLieOnTop() {
    set(Type.TOPIC, "events", "segment.ms", "5000");
    set(Type.BROKER, "", "message.max.bytes", "2000");

    assertThat(view.logConfig("events").segmentMs()).isEqualTo(5_000);
    assertThat(view.logConfig("events").maxMessageBytes()).isEqualTo(2_000);
    assertThat(view.logConfig("other").segmentMs()).isEqualTo(60_000);
  }

  @Test
  void leavesOutWhatCannotBeInForce() {
    set(Type.BROKER, "", "message.max.bytes", "nonsense");
    set(Type.BROKER, "", "node.id", "9");
    set(Type.BROKER, "", "listeners", "PLAINTEXT://:1");
    set(Type.BROKER, "", "log.retention.bytes", "5");

    assertThat(view.current().clusterProperties()).containsOnlyKeys("log.retention.bytes");
    assertThat(view.current().values().nodeId()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"'', log.flush.interval.ms, -1", "1, balancer.mode, advise"})
  void aStoredValueThatWouldBeRefusedTodayBlocksNoOtherChange(
      String broker, String key, String value) {
    boolean forThisBroker = !broker.isEmpty();
    Map<String, String> proposed = Map.of(key, value, "max.connections", "10");
    assertThatThrownBy(() -> view.validate(proposed, forThisBroker)).hasMessageContaining(key);

    set(Type.BROKER, broker, key, value);

    assertThat(view.unapplied()).isEmpty();
    view.validate(proposed, forThisBroker);
    view.validate(Map.of("max.connections", "10"), !forThisBroker);
    assertThatThrownBy(() -> view.validate(Map.of(key, "-2"), forThisBroker))
        .hasMessageContaining(key);
  }

  @Test
  void aValueInTheFileThatWouldBeRefusedAsAChangeBlocksNoOtherChange() {
    view(Map.of("log.flush.interval.ms", "-1")).validate(Map.of("max.connections", "10"), false);
  }

  @Test
  void refusesANewValueForASettingThatIsReadAtTheStartButToleratesAStoredOne() {
    var brokers = new ConfigResource(Type.BROKER, "");
    set(Type.BROKER, "", "super.users", "User:a");

    view.requireEffective(
        brokers, Map.of("super.users", "User:a", "balancer.mode", "repair", "of.a.plugin", "1"));
    view.requireEffective(brokers, Map.of());
    assertThatThrownBy(() -> view.requireEffective(brokers, Map.of("super.users", "User:b")))
        .hasMessageContaining("cannot change at run time: [super.users]");
  }

  @Test
  void validatesAProposalAgainstWhatItIsLaidOver() {
    view.validate(Map.of("max.connections", "10"), true);

    assertThatThrownBy(() -> view.validate(Map.of("node.id", "3"), true))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("node.id");
    assertThatThrownBy(() -> view.validate(Map.of("listeners", "PLAINTEXT://127.0.0.1:1"), true))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("require a restart");
    assertThatThrownBy(
            () -> view.validate(Map.of("listener.name.x.plain.sasl.jaas.config", "y"), true))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("require a restart");
    assertThatThrownBy(() -> view.validate(Map.of("max.connections", "-1"), false))
        .isInstanceOf(ConfigException.class);
    assertThatThrownBy(() -> view.validate(Map.of("max.connections.per.ip", "0"), true))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("would refuse all connections");
  }
}
