package io.millrace.cli.logging;

import io.millrace.export.event.LogEvent;
import java.util.TimeZone;

/// Lines as Kafka's brokers write them, which Filebeat's Kafka module and many others read:
/// `[2026-12-21 14:32:08,123] INFO text (class)`.
final class KafkaLine implements LineForm {
  private final TimeZone zone;

  KafkaLine(TimeZone zone) {
    this.zone = zone;
  }

  @Override
  public String format(LogEvent event) {
    var line = new StringBuilder(128).append('[');
    LogLine.appendTime(line, event.timeMs(), zone, ',');
    line.append("] ").append(event.level()).append(' ');
    PlainText.append(line, event.message());
    line.append(" (").append(event.logger()).append(")\n");
    PlainText.appendTrace(line, event.thrown());
    return line.toString();
  }
}
