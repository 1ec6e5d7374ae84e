package io.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TierChecksTest {
  @ParameterizedTest
  @ValueSource(strings = {"file:/mnt/cold data", "file:///mnt", "s3://bucket", "s3://b.c/a/b/"})
  void aStoreAloneSwitchesTieringOn(String store) throws InvalidConfiguration {
    NodeConfig config =
        NodeConfig.parse(
            Map.of(
                "tier.store",
                store,
                "log.local.retention.ms",
                "1",
                "rlmm.config.remote.log.metadata.topic.num.partitions",
                "1"));

    assertThat(config.properties()).containsEntry("remote.log.storage.system.enable", "true");
    assertThat(config.warnings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "tier.store, file:relative",
    "tier.store, gs://bucket",
    "tier.store, s3://bucket/../other",
    "tier.store, s3://id:hunter2/x@bucket",
    "tier.s3.endpoint, http://id:hunter2@localhost",
    "tier.s3.secret.access.key, hunter2",
    "tier.cache.bytes, 1000",
    "tier.encription.key.file, /keys",
    "remote.log.storage.system.enable, false",
    "remote.log.storage.manager.class.name, a.B",
    "remote.log.metadata.manager.class.name, a.B"
  })
  void refusesByNameAndShowsNoSecret(String key, String value) {
    assertThatThrownBy(() ->
            NodeConfig.parse(
                Map.of("tier.store", "s3://bucket"), Map.of(key, value), _ -> OptionalInt.empty()))
        .isInstanceOf(InvalidConfiguration.class)
        .hasMessageContaining(key)
        .hasMessageNotContaining("hunter2");
  }
}
