package io.millrace.trash;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.config.LogConfig;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TopicPolicyTest {
  @ParameterizedTest
  @CsvSource({
    "delete, retention.ms, 1000, 999, true, false",
    "delete, retention.ms, -1, 1000, true, false",
    "delete, retention.ms, 1000, -1, false, false",
    "delete, retention.bytes, -1, 1000, true, false",
    "delete, cleanup.policy, delete, compact, false, true",
    "delete, delete.retention.ms, 1000, 1, false, false",
    "compact, cleanup.policy, compact, delete, true, false",
    "compact, retention.ms, 1000, 1, false, false",
    "compact, delete.retention.ms, 1000, 1, false, true",
    "compact, min.compaction.lag.ms, 1000, 1, false, true",
    "compact, min.compaction.lag.ms, 1, 1000, false, false"
  })
  void onlyAStricterSettingUsesTheTrash(
      String cleanup, String key, String before, String after, boolean expires, boolean compacts) {
    LogConfig base = LogConfig.DEFAULTS.with("cleanup.policy", cleanup);
    var policy =
        new TopicPolicy(
            true, base.with(key, before), Map.of(key, before), TopicPolicy.Definition.UNKNOWN);

    assertThat(policy.expiresMore(base.with(key, after))).isEqualTo(expires);
    assertThat(policy.compactsMore(base.with(key, after))).isEqualTo(compacts);
  }
}
