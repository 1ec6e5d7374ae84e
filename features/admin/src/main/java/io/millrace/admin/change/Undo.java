package io.millrace.admin.change;

import io.millrace.admin.plan.Risk;
import io.millrace.admin.text.Durations;
import io.millrace.admin.text.ShellCommand;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.admin.trash.UndoReference;
import io.millrace.admin.trash.UndoReference.Part;
import io.millrace.metadata.config.AddedTopicSettings;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// Adds to a risk whether the trash can revert it.
final class Undo {
  private Undo() {}

  static boolean keepsRecords(ConfigResource resource, Facts facts) {
    return facts.trashRetentionMs() > 0
        && !SettingChange.is(facts.setting(resource, AddedTopicSettings.TRASH_ENABLE), false)
        && !Topic.isInternal(resource.name());
  }

  static Risk ofTopic(Risk risk, String topic, Facts facts) {
    return keepsRecords(Resources.topic(topic), facts)
        ? possible(risk, facts, restore(reference(topic, Part.WHOLE, facts)).toString())
        : erasure(risk, facts);
  }

  static Risk ofRecords(Risk risk, ConfigResource resource, Part part, Facts facts, Usage usage) {
    String topic = resource.name();
    List<TrashEntry> trash = usage.trash();
    String reference =
        trash == null ? null : UndoReference.after(reference(topic, part, facts), topic, trash);
    return inNewTopic(risk, resource, reference, facts);
  }

  static Risk ofTrim(Risk risk, ConfigResource topic, Facts facts) {
    String anyTrim = reference(topic.name(), Part.HEAD, facts);
    String reference =
        risk.ranges().stream()
            .max(Comparator.comparingLong(it -> it.to() - it.from()))
            .map(it -> UndoReference.withRecord(anyTrim, it))
            .orElse(anyTrim);
    return inNewTopic(risk, topic, reference, facts);
  }

  private static String reference(String topic, Part part, Facts facts) {
    return UndoReference.ofRecords(topic, facts.topicId(topic), part);
  }

  /// A log start offset never moves back, so the records return in a new topic.
  private static Risk inNewTopic(
      Risk risk, ConfigResource resource, @Nullable String reference, Facts facts) {
    String command =
        reference != null && resource.type() == ConfigResource.Type.TOPIC
            ? restore(reference).option("--as", resource.name() + "-restored").toString()
            : "millrace trash list";
    return keepsRecords(resource, facts)
        ? possible(risk, facts, command)
        : erasureOfRecords(risk, facts);
  }

  /// Coordinators do not get their state back, but the trash treats the logs like any others.
  static Risk ofInternalTopic(Risk risk, Facts facts) {
    return facts.trashRetentionMs() > 0
        ? risk.withDetail(risk.detail() + " It is no erasure: see millrace trash list afterwards.")
        : risk;
  }

  static Risk ofOffsets(Risk risk, String group, Map<TopicPartition, Long> former, Facts facts) {
    return facts.trashRetentionMs() > 0
        ? possible(
            risk, facts, restore(UndoReference.ofOffsets(group, former)).flag("--group").toString())
        : impossible(risk);
  }

  /// As [#erasure], for a part of a log.
  static Risk erasureOfRecords(Risk risk, Facts facts) {
    return erasure(
        risk.withDetail(
            risk.detail() + " A segment stays on disk until all its records are removed."),
        facts);
  }

  /// Says which copies outlast a removal that bypasses the trash.
  static Risk erasure(Risk risk, Facts facts) {
    var detail = new StringBuilder(risk.detail());
    if (!facts.stoppedBrokers().isEmpty()) {
      detail.append(
          " Brokers "
              + facts.stoppedBrokers()
              + " are down, and keep their copies until they are back.");
    }
    if (facts.trashRetentionMs() > 0) {
      detail.append(" Afterwards, millrace trash list and millrace health name any other copies.");
    }
    return impossible(risk.withDetail(detail.toString()));
  }

  static Risk impossible(Risk risk) {
    return risk.withDetail(risk.detail() + " This cannot be undone.");
  }

  private static Risk possible(Risk risk, Facts facts, String command) {
    return risk.withDetail(
            risk.detail()
                + " The trash allows an undo for up to "
                + Durations.exact(facts.trashRetentionMs())
                + ", unless the disk is nearly full.")
        .withUndo(command);
  }

  private static ShellCommand restore(String name) {
    return new ShellCommand("trash restore", name).flag("--execute");
  }
}
