package io.millrace.admin.change;

import io.millrace.admin.plan.Risk;
import io.millrace.admin.text.Durations;
import io.millrace.admin.text.ShellCommand;
import io.millrace.metadata.config.AddedTopicSettings;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;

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
        ? possible(risk, facts, restore(topic).toString())
        : erasure(risk, facts);
  }

  /// A log start offset never moves back, so the records return in a new topic.
  static Risk ofRecords(Risk risk, ConfigResource resource, Facts facts) {
    String command =
        resource.type() == ConfigResource.Type.TOPIC
            ? restore(resource.name()).option("--as", resource.name() + "-restored").toString()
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

  static Risk ofOffsets(Risk risk, String group, Facts facts) {
    return facts.trashRetentionMs() > 0
        ? possible(risk, facts, restore(group).flag("--group").toString())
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
