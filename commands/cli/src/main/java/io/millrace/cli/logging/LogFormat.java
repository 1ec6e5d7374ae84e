package io.millrace.cli.logging;

import io.millrace.export.event.EcsForm;
import java.util.Locale;
import java.util.TimeZone;

/// The forms that `log.format` names.
public enum LogFormat {
  TEXT,
  KAFKA,
  ECS;

  /// @throws IllegalArgumentException for any other word
  public static LogFormat named(String name) {
    return valueOf(name.strip().toUpperCase(Locale.ROOT));
  }

  /// @param node the id of the node that logs
  LineForm form(String node) {
    return switch (this) {
      case TEXT -> new LogLine(TimeZone.getDefault());
      case KAFKA -> new KafkaLine(TimeZone.getDefault());
      case ECS -> {
        EcsForm form = new EcsForm(node, Integer.MAX_VALUE);
        yield event -> form.format(event) + "\n";
      }
    };
  }
}
