package io.millrace.admin.change;

import io.millrace.admin.change.Change.AddPartitions;
import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.change.Change.DeleteTopic;
import io.millrace.admin.change.Change.SetFeature;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.plan.Risk.Kind;
import io.millrace.admin.text.Counts;
import io.millrace.metadata.config.DeadLetterSettings;
import io.millrace.metadata.config.QueueSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.server.common.ShareVersion;

/// The rules for the state, the order and the dead letters of share groups.
public final class QueueRules implements Rules {
  private static final String ACCEPTS_LETTERS = "errors.deadletterqueue.group.enable";
  private static final short DEAD_LETTER_LEVEL = ShareVersion.SV_2.featureLevel();

  @Override
  public Review review(Change change, Facts facts, Usage usage) {
    if (change instanceof SetFeature(String feature, short level)) {
      return feature.equals(ShareVersion.FEATURE_NAME) ? downgrade(level, facts) : Review.SAFE;
    }
    if (change instanceof AddPartitions growth
        && growth.topic().equals(Topic.SHARE_GROUP_STATE_TOPIC_NAME)) {
      return Review.refused("Share groups would no longer find their state.");
    }
    if (change instanceof Configure settings
        && settings.resource().type() == ConfigResource.Type.GROUP) {
      var group = new SettingChange(settings, facts);
      return group(group, usage).and(order(group));
    }
    return change.resource().type() == ConfigResource.Type.TOPIC
        ? topic(change, facts)
        : Review.SAFE;
  }

  /// The caller has named none of these groups.
  private static Review downgrade(short level, Facts facts) {
    if (level >= DEAD_LETTER_LEVEL
        || facts.featureLevel(ShareVersion.FEATURE_NAME) < DEAD_LETTER_LEVEL) {
      return Review.SAFE;
    }
    return Review.of(
        facts.deadLetterTopics().keySet().stream()
            .map(group -> withoutLetters(group).requiringConsent())
            .toList());
  }

  private static Risk withoutLetters(String group) {
    return Risk.of(
        Kind.SKIPS_RECORDS,
        "group " + group,
        "Below share.version 2, failed jobs are archived without dead letters.");
  }

  private static Review topic(Change change, Facts facts) {
    String topic = change.resource().name();
    List<Risk> risks = new ArrayList<>();
    if (SettingRules.removesRecords(change, facts)) {
      String effect =
          change instanceof DeleteTopic ? " Without it, failed jobs block the queue." : "";
      groupsWritingTo(topic, facts)
          .forEach(group ->
              risks.add(
                  Risk.of(
                      Kind.LOSES_RECORDS,
                      group,
                      "This is the group's dead-letter topic." + effect)));
    }
    if (change instanceof Configure configure) {
      var settings = new SettingChange(configure, facts);
      if (settings.lowers(TopicConfig.MAX_MESSAGE_BYTES_CONFIG)) {
        groupsWritingTo(topic, facts)
            .map(group ->
                Risk.of(
                    Kind.WEAKENS_GUARANTEE,
                    group,
                    "Dead letters above the new size lack the job's key and value."))
            .forEach(risks::add);
      }
      if (SettingChange.is(settings.before(ACCEPTS_LETTERS), true)
          && !SettingChange.is(settings.after(ACCEPTS_LETTERS), true)) {
        groupsWritingTo(topic, facts)
            .forEach(group ->
                risks.add(
                    Risk.of(
                        Kind.WEAKENS_GUARANTEE,
                        group,
                        "The topic no longer accepts the group's dead letters, so failed jobs block the queue.")));
      }
    }
    return Review.of(risks);
  }

  private static Stream<String> groupsWritingTo(String topic, Facts facts) {
    return facts.deadLetterTopics().entrySet().stream()
        .filter(it -> it.getValue().equals(topic))
        .map(it -> "group " + it.getKey());
  }

  private static Review group(SettingChange settings, Usage usage) {
    String group = settings.subject().name();
    if (disables(settings, DeadLetterSettings.TOPIC)) {
      Review later =
          Review.of(
              settings.risk(Kind.SKIPS_RECORDS, "Failed jobs are archived without dead letters."));
      Long pending = usage.pendingDeadLetters(group);
      if (pending != null && pending == 0) {
        return later;
      }
      String amount =
          pending == null
              ? "an unknown number of pending dead letters"
              : Counts.of(pending, "pending dead letter");
      return later.and(
          Review.of(
              Undo.impossible(
                      settings.risk(
                          Kind.SKIPS_RECORDS,
                          "Discards " + amount + "; setting another topic would keep them."))
                  .requiringConsent()));
    }
    if (settings.affects(DeadLetterSettings.TOPIC)
        && DeadLetterSettings.enablesCopy(
            DeadLetterSettings.TOPIC, settings.after(DeadLetterSettings.TOPIC))
        && settings.facts().featureLevel(ShareVersion.FEATURE_NAME) < DEAD_LETTER_LEVEL) {
      return Review.of(withoutLetters(group));
    }
    if (enables(settings, DeadLetterSettings.TOPIC)
        && !SettingChange.is(settings.after(DeadLetterSettings.COPY_RECORD), true)) {
      return Review.of(
          settings.risk(
              Kind.WEAKENS_GUARANTEE,
              "Dead letters cannot be sent back once the job's record has expired. Set "
                  + DeadLetterSettings.COPY_RECORD
                  + "=true to keep its key and value."));
    }
    return disables(settings, DeadLetterSettings.COPY_RECORD)
        ? Review.of(
            settings.risk(
                Kind.WEAKENS_GUARANTEE, "Dead letters no longer contain the job's key and value."))
        : Review.SAFE;
  }

  private static Review order(SettingChange settings) {
    return QueueSettings.isOrdered(settings.before(QueueSettings.ORDER))
            && !QueueSettings.isOrdered(settings.after(QueueSettings.ORDER))
        ? Review.of(
            settings.risk(
                Kind.WEAKENS_GUARANTEE,
                "The records of a key are delivered in any order, also those that wait now."))
        : Review.SAFE;
  }

  private static boolean enables(SettingChange settings, String key) {
    return !DeadLetterSettings.enablesCopy(key, settings.before(key))
        && DeadLetterSettings.enablesCopy(key, settings.after(key));
  }

  private static boolean disables(SettingChange settings, String key) {
    return DeadLetterSettings.enablesCopy(key, settings.before(key))
        && !DeadLetterSettings.enablesCopy(key, settings.after(key));
  }
}
