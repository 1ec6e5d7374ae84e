package io.millrace.admin.change;

import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk.Kind;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/// The rules for tiered topics.
public final class TieringRules implements Rules {
  @Override
  public Review review(Change change, Facts facts, Usage usage) {
    if (change.resource().type() != ConfigResource.Type.TOPIC
        || !SettingChange.is(
            facts.overrides(change.resource()).get(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG),
            true)) {
      return Review.SAFE;
    }
    Review removal =
        SettingRules.removesRecords(change, facts)
            ? Review.of(
                change.risk(
                    Kind.LOSES_RECORDS,
                    "This includes the records in tiered storage. An undo can fail if any remote segment is unreadable."))
            : Review.SAFE;
    return change instanceof Configure settings
        ? removal.and(disabling(new SettingChange(settings, facts)))
        : removal;
  }

  /// Without `remote.log.delete.on.disable`, the controller rejects the settings as invalid.
  private static Review disabling(SettingChange settings) {
    if (!SettingChange.is(settings.after(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG), true)
        && SettingChange.is(
            settings.after(TopicConfig.REMOTE_LOG_DELETE_ON_DISABLE_CONFIG), true)) {
      return Review.of(
          Undo.erasure(
              settings.risk(
                  Kind.LOSES_RECORDS,
                  "Deletes the records in tiered storage; remote.log.copy.disable=true would keep them."),
              settings.facts()));
    }
    return settings.becomes(TopicConfig.REMOTE_LOG_COPY_DISABLE_CONFIG, true)
        ? Review.of(
            settings.risk(
                Kind.WEAKENS_GUARANTEE,
                "Uploads and compaction stop, so a restore from the store lacks newer records."))
        : Review.SAFE;
  }
}
