package io.millrace.cli.logging;

import io.millrace.export.event.LogEvent;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.TimeZone;

/// One line an event, in local time: `2026-11-22 01:02:03.004 INFO thread logger message`, followed
/// by the stack trace where there is one.
///
/// The offset is asked of [TimeZone], not of `ZoneId`: Java reads its time zones once for each, and
/// others in this process need the former anyway.
final class LogLine implements LineForm {
  private final TimeZone zone;

  LogLine(TimeZone zone) {
    this.zone = zone;
  }

  @Override
  public String format(LogEvent event) {
    var line = new StringBuilder(128);
    appendTime(line, event.timeMs(), zone, '.');
    line.append(' ').append(event.level()).repeat(' ', Math.max(1, 6 - event.level().length()));
    line.append(event.thread());
    line.append(' ').append(shortName(event.logger())).append(' ');
    PlainText.append(line, event.message());
    line.append('\n');
    PlainText.appendTrace(line, event.thrown());
    return line.toString();
  }

  /// @param decimal what stands before the milliseconds
  static void appendTime(StringBuilder line, long timeMs, TimeZone zone, char decimal) {
    var offset = ZoneOffset.ofTotalSeconds(zone.getOffset(timeMs) / 1000);
    int ms = (int) Math.floorMod(timeMs, 1000L);
    var time = LocalDateTime.ofEpochSecond(Math.floorDiv(timeMs, 1000L), 0, offset);
    digits(line, time.getYear(), 4).append('-');
    digits(line, time.getMonthValue(), 2).append('-');
    digits(line, time.getDayOfMonth(), 2).append(' ');
    digits(line, time.getHour(), 2).append(':');
    digits(line, time.getMinute(), 2).append(':');
    digits(line, time.getSecond(), 2).append(decimal);
    digits(line, ms, 3);
  }

  private static StringBuilder digits(StringBuilder line, int value, int width) {
    String text = Integer.toString(value);
    line.repeat('0', Math.max(0, width - text.length()));
    return line.append(text);
  }

  /// The class alone: packages make lines long and say little.
  private static String shortName(String logger) {
    return logger.substring(logger.lastIndexOf('.') + 1);
  }
}
