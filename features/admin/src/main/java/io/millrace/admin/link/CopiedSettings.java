package io.millrace.admin.link;

import io.millrace.admin.text.Glob;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.config.TopicConfig;

/// The topic settings that a link keeps equal to the source's.
public final class CopiedSettings {
  /// These describe a cluster's brokers and storage, not the data.
  private static final List<String> LOCAL_SETTINGS =
      List.of(
          "min.insync.*",
          "*.throttled.replicas",
          "remote.*",
          "local.retention.*",
          "preferred.leader.region",
          TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG);

  private CopiedSettings() {}

  /// @param excluded the link's patterns of excluded settings
  public static boolean includes(String setting, List<String> excluded) {
    return Stream.concat(LOCAL_SETTINGS.stream(), excluded.stream())
        .noneMatch(pattern -> new Glob(pattern).matches(setting));
  }
}
