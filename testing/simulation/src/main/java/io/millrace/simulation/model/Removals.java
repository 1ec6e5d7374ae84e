package io.millrace.simulation.model;

import io.millrace.simulation.program.Options;
import io.millrace.simulation.program.Program;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.jspecify.annotations.Nullable;

/// Converts the settings of topics and the commands that were not refused into [Removal]s.
final class Removals {
  private final OperatorHistory operator;
  private final List<Removal> all = new ArrayList<>();

  private Removals(OperatorHistory operator) {
    this.operator = operator;
  }

  static List<Removal> of(Program program, OperatorHistory operator) {
    var removals = new Removals(operator);
    for (Program.SharedTopic topic : program.topics()) {
      topic
          .settings()
          .values()
          .forEach((key, value) -> {
            if (!key.equals("cleanup.policy") || topic.isCompactedRoutinely()) {
              removals.addSetting(topic.name(), null, key, value);
            }
          });
    }
    operator.all().filter(it -> it.step.options().has("topic")).forEach(removals::add);
    return removals.all;
  }

  private void add(Attempt command) {
    Options options = command.step.options();
    String topic = options.text("topic");
    if (command.is("delete-records")) {
      // A leader trims before it responds, even with a timeout.
      all.add(new Removal(topic, command, command.respondedNanos, trim(command)));
    } else if (command.is("delete-topics")) {
      Uuid id =
          command.response instanceof DeleteTopicsResponseData response
              ? response.responses().iterator().next().topicId()
              : Uuid.ZERO_UUID;
      // A broker acknowledges writes to a deleted topic until it learns of the deletion.
      all.add(new Removal(topic, command, operator.doneNanos(command), new Removal.Deletion(id)));
    } else if (command.has("type", "unclean")) {
      var election =
          new Removal.UncleanElection(options.integer("partition"), operator.commonEnd(command));
      all.add(new Removal(topic, command, operator.doneNanos(command), election));
    } else if (command.configures(topic)) {
      addSetting(topic, command, command.settingKey(), command.settingValue());
    }
  }

  private static Removal.Trim trim(Attempt command) {
    long requested = command.step.options().number("offset");
    long offset = requested == -1 ? Long.MAX_VALUE : requested;
    if (command.response instanceof DeleteRecordsResponseData response) {
      var result = response.topics().iterator().next().partitions().iterator().next();
      offset = Math.min(offset, result.lowWatermark());
    }
    return new Removal.Trim(command.step.options().integer("partition"), offset);
  }

  private void addSetting(String topic, @Nullable Attempt command, String key, String value) {
    Removal.Cause cause =
        switch (key) {
          case "retention.ms" ->
              value.startsWith("-") ? null : new Removal.Retention(Long.parseLong(value));
          case "retention.bytes" -> value.startsWith("-") ? null : new Removal.Retention(0);
          case "cleanup.policy" -> value.contains("compact") ? new Removal.Compaction() : null;
          case "min.compaction.lag.ms" -> value.equals("0") ? new Removal.Compaction() : null;
          default -> null;
        };
    if (cause != null) {
      all.add(new Removal(topic, command, replacedNanos(topic, command, key, value), cause));
    }
  }

  /// When the last broker has stopped applying a setting. A link may copy it at any later time, and
  /// after a switch also back.
  private long replacedNanos(String topic, @Nullable Attempt setting, String key, String value) {
    String cluster = setting == null ? operator.origin : setting.step.cluster();
    if (operator.mayMirror(cluster)) {
      return Write.NEVER;
    }
    long sinceNanos = setting == null ? 0 : setting.acceptedNanos;
    List<Attempt> later =
        operator
            .all()
            .filter(it -> it.configures(topic) && it.isAt(cluster) && it.acceptedNanos > sinceNanos)
            .toList();
    // The trash treats the most generous recent setting as routine, also if it is set again.
    return later.stream().anyMatch(it -> setsAgain(it, key, value))
        ? Write.NEVER
        : later.stream()
            .filter(it -> it.isAccepted() && it.sentNanos > sinceNanos)
            .filter(it -> it.is("alter-configs") || it.settingKey().equals(key))
            .mapToLong(operator::doneNanos)
            .min()
            .orElse(Write.NEVER);
  }

  /// The policies `compact` and `compact,delete` enable the same compaction.
  private static boolean setsAgain(Attempt command, String key, String value) {
    return command.settingKey().equals(key)
        && (key.equals("cleanup.policy")
            ? command.settingValue().contains("compact")
            : command.settingValue().equals(value));
  }
}
