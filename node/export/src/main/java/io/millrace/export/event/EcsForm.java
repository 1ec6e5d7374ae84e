package io.millrace.export.event;

import io.millrace.management.json.JsonLine;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/// Writes events as JSON in the Elastic Common Schema, one line each, in the order that Elastic's
/// own logging libraries keep: time, level and message first. Immutable.
///
/// @param node the node's id
/// @param mostChars of a message and of a stack trace; what is longer is cut
public record EcsForm(String node, int mostChars) {

  private static final String VERSION = "8.11.0";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  /// Without a line feed.
  public String format(LogEvent event) {
    JsonLine line =
        new JsonLine()
            .with("@timestamp", time(event.timeMs()))
            .with("log.level", event.level())
            .with("message", cut(event.message()))
            .with("ecs.version", VERSION)
            .with("service.name", "millrace")
            .with("service.type", "kafka")
            .unlessEmpty("service.node.name", node)
            .with("event.dataset", "millrace.log")
            .unlessEmpty("process.thread.name", event.thread())
            .unlessEmpty("log.logger", event.logger());
    Throwable thrown = event.thrown();
    if (thrown != null) {
      var trace = new StringWriter();
      thrown.printStackTrace(new PrintWriter(trace, true));
      line.with("error.type", thrown.getClass().getName())
          .unlessEmpty("error.message", cut(String.valueOf(thrown.getMessage())))
          .with("error.stack_trace", cut(trace.toString()));
    }
    return line.toString();
  }

  /// As the schema writes times.
  public static String time(long ms) {
    return TIME.format(Instant.ofEpochMilli(ms));
  }

  private String cut(String text) {
    return text.length() <= mostChars ? text : text.substring(0, mostChars) + "…";
  }
}
