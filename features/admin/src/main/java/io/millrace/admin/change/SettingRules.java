package io.millrace.admin.change;

import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.change.Change.DeleteTopic;
import io.millrace.admin.change.Change.Trim;
import io.millrace.admin.config.RecordLoss;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.plan.Risk.Kind;
import io.millrace.admin.trash.UndoReference.Part;
import io.millrace.metadata.config.AddedTopicSettings;
import io.millrace.metadata.config.RegionSettings;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;

/// The rules for topic settings and for their defaults in brokers.
public final class SettingRules {
  private SettingRules() {}

  /// Whether the change can remove records from the log of the topic that it names.
  public static boolean removesRecords(Change change, Facts facts) {
    return change instanceof DeleteTopic
        || (change instanceof Trim trim && !trim.offsets().isEmpty())
        || (change instanceof Configure settings
            && settings.resource().type() == ConfigResource.Type.TOPIC
            && !losses(new SettingChange(settings, facts)).isEmpty());
  }

  static Review review(Configure change, Facts facts, Usage usage) {
    return switch (change.resource().type()) {
      case TOPIC -> topic(change, facts, usage);
      case BROKER -> defaults(change, facts);
      case GROUP, CLIENT_METRICS, BROKER_LOGGER, UNKNOWN -> Review.SAFE;
    };
  }

  private static Review topic(Configure change, Facts facts, Usage usage) {
    String topic = change.resource().name();
    Review review = Review.of(risks(new SettingChange(change, facts), usage));
    if (!removesRecords(change, facts)) {
      return review;
    }
    return review.and(
        Topic.isInternal(topic)
            ? Review.of(RecordRules.coordinatorState(change))
            : RecordRules.unread(topic, RecordRules.wholeTopic(topic, facts), usage));
  }

  /// A protected topic is also protected from the defaults that it inherits.
  private static Review defaults(Configure change, Facts facts) {
    List<Risk> risks = risks(new SettingChange(change, facts), Usage.UNKNOWN);
    if (!risks.isEmpty()) {
      for (String topic : facts.protectedTopics()) {
        risks(new SettingChange(change, Resources.topic(topic), facts), Usage.UNKNOWN)
            .forEach(risk -> risks.add(risk.requiringConsent()));
      }
    }
    return Review.of(risks);
  }

  private static List<Risk> risks(SettingChange settings, Usage usage) {
    List<Risk> risks = new ArrayList<>();
    List<String> losses = losses(settings);
    Part part = losses.isEmpty() ? Part.TAIL : Part.HEAD;
    if (settings.becomes(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, true)) {
      losses.add("A replica that lacks committed records can become the leader.");
    }
    if (!losses.isEmpty()) {
      Risk loss = settings.risk(Kind.LOSES_RECORDS, String.join(" ", losses));
      risks.add(
          settings.becomes(AddedTopicSettings.TRASH_ENABLE, false)
              ? Undo.erasureOfRecords(loss, settings.facts())
              : Undo.ofRecords(loss, settings.subject(), part, settings.facts(), usage));
    }
    weakenings(settings)
        .forEach(detail -> risks.add(settings.risk(Kind.WEAKENS_GUARANTEE, detail)));
    return risks;
  }

  private static List<String> losses(SettingChange settings) {
    List<String> losses = new ArrayList<>();
    for (String key :
        List.of(
            TopicConfig.CLEANUP_POLICY_CONFIG,
            TopicConfig.RETENTION_MS_CONFIG,
            TopicConfig.RETENTION_BYTES_CONFIG)) {
      if (settings.affects(key)
          && (key.equals(TopicConfig.CLEANUP_POLICY_CONFIG)
              || settings.cleansBy(TopicConfig.CLEANUP_POLICY_DELETE))
          && RecordLoss.of(key, settings.before(key), settings.after(key)) instanceof String loss) {
        losses.add(loss + ".");
      }
    }
    return losses;
  }

  private static List<String> weakenings(SettingChange settings) {
    List<String> details = new ArrayList<>();
    if (settings.becomes(AddedTopicSettings.CONSENT_REQUIRED, false)) {
      details.add("Later changes no longer require consent.");
    }
    if (settings.becomes(AddedTopicSettings.TRASH_ENABLE, false)) {
      details.add("The trash no longer keeps removed records.");
    }
    if (settings.lowers(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG)) {
      details.add("A record can be acknowledged with fewer copies.");
    }
    if (settings.lowers(RegionSettings.MIN_IN_SYNC_RACKS)) {
      details.add("A record can be acknowledged with copies in fewer regions.");
    }
    if (SyncRules.weakens(settings)) {
      details.add("A power failure can lose acknowledged records that are not synced yet.");
    }
    if ((settings.lowers(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG)
            || settings.lowers(TopicConfig.DELETE_RETENTION_MS_CONFIG))
        && settings.cleansBy(TopicConfig.CLEANUP_POLICY_COMPACT)) {
      details.add("Consumers have less time to read superseded records or tombstones.");
    }
    return details;
  }
}
