package io.millrace.admin.change;

import io.millrace.log.config.LogConfig;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/// Decides whether changed settings leave acknowledged records unsynced for longer.
final class SyncRules {
  private static final String MESSAGES = TopicConfig.FLUSH_MESSAGES_INTERVAL_CONFIG;
  private static final String MS = TopicConfig.FLUSH_MS_CONFIG;

  private SyncRules() {}

  /// A topic can override one of the settings and inherit another, so a default is also judged by
  /// its effect on each topic.
  static boolean weakens(SettingChange settings) {
    if (Stream.of(LogConfig.WRITE_CACHING, MESSAGES, MS).noneMatch(settings::affects)) {
      return false;
    }
    return weakensSubject(settings)
        || (settings.subject().type() == ConfigResource.Type.BROKER
            && settings.facts().topics().stream()
                .map(it ->
                    new SettingChange(settings.change(), Resources.topic(it), settings.facts()))
                .anyMatch(SyncRules::weakensSubject));
  }

  private static boolean weakensSubject(SettingChange settings) {
    if (SettingChange.number(settings.after(MESSAGES)).orElse(Long.MAX_VALUE) <= 1) {
      return false;
    }
    boolean flushesLater = settings.raises(MESSAGES) || settings.raises(MS);
    return SettingChange.is(settings.after(LogConfig.WRITE_CACHING), true)
        ? flushesLater || settings.becomes(LogConfig.WRITE_CACHING, true)
        : flushesLater && !settings.facts().allBrokersSync();
  }
}
