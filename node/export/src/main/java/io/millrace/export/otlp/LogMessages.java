package io.millrace.export.otlp;

import io.millrace.export.event.LogEvent;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.AnyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.InstrumentationScope;
import org.apache.kafka.shaded.io.opentelemetry.proto.logs.v1.LogRecord;
import org.apache.kafka.shaded.io.opentelemetry.proto.logs.v1.ResourceLogs;
import org.apache.kafka.shaded.io.opentelemetry.proto.logs.v1.ScopeLogs;
import org.apache.kafka.shaded.io.opentelemetry.proto.logs.v1.SeverityNumber;
import org.apache.kafka.shaded.io.opentelemetry.proto.resource.v1.Resource;

/// Log lines as OpenTelemetry has them: the logger is the scope.
final class LogMessages {

  private static final int MOST_CHARS = 32 << 10;

  private LogMessages() {}

  static ResourceLogs of(Resource resource, List<LogEvent> lines) {
    Map<String, ScopeLogs.Builder> scopes = new LinkedHashMap<>();
    for (LogEvent event : lines) {
      scopes
          .computeIfAbsent(
              event.logger(),
              name ->
                  ScopeLogs.newBuilder().setScope(InstrumentationScope.newBuilder().setName(name)))
          .addLogRecords(record(event));
    }
    ResourceLogs.Builder logs = ResourceLogs.newBuilder().setResource(resource);
    scopes.values().forEach(logs::addScopeLogs);
    return logs.build();
  }

  private static LogRecord record(LogEvent event) {
    LogRecord.Builder record =
        LogRecord.newBuilder()
            .setTimeUnixNano(event.timeMs() * 1_000_000)
            .setObservedTimeUnixNano(event.timeMs() * 1_000_000)
            .setSeverityNumber(severity(event.level()))
            .setSeverityText(event.level())
            .setBody(AnyValue.newBuilder().setStringValue(cut(event.message())))
            .addAllAttributes(Attributes.of("thread.name", event.thread()));
    Throwable thrown = event.thrown();
    if (thrown != null) {
      var trace = new StringWriter();
      thrown.printStackTrace(new PrintWriter(trace, true));
      record.addAllAttributes(
          Attributes.of(
              "exception.type",
              thrown.getClass().getName(),
              "exception.message",
              cut(String.valueOf(thrown.getMessage())),
              "exception.stacktrace",
              cut(trace.toString())));
    }
    return record.build();
  }

  private static String cut(String text) {
    return text.length() <= MOST_CHARS ? text : text.substring(0, MOST_CHARS) + "…";
  }

  private static SeverityNumber severity(String level) {
    return switch (level) {
      case "TRACE" -> SeverityNumber.SEVERITY_NUMBER_TRACE;
      case "DEBUG" -> SeverityNumber.SEVERITY_NUMBER_DEBUG;
      case "INFO" -> SeverityNumber.SEVERITY_NUMBER_INFO;
      case "WARN" -> SeverityNumber.SEVERITY_NUMBER_WARN;
      case "ERROR" -> SeverityNumber.SEVERITY_NUMBER_ERROR;
      default -> SeverityNumber.SEVERITY_NUMBER_UNSPECIFIED;
    };
  }
}
