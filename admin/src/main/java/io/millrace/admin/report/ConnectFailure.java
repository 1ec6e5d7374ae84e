package io.millrace.admin.report;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.text.Redaction;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A Kafka Connect connector or task in the state FAILED.
///
/// @param statusPartition where the worker has recorded the failure
/// @param task null if the connector itself has failed
public record ConnectFailure(
    TopicPartition statusPartition,
    String connector,
    @Nullable Integer task,
    String worker,
    String cause) {
  public static final Operation<Operation.NoParameters, ClusterReport<List<ConnectFailure>>>
      OPERATION =
          Operation.status(
              "connect-failures",
              "Failed Kafka Connect connectors and tasks, with their root causes.",
              Operation.NoParameters.class,
              new TypeReference<>() {});

  private static final String CAUSED_BY = "Caused by: ";
  private static final int MAX_CAUSE_CHARS = 500;

  /// Workers do not register their status topic anywhere, so it is recognized by its name.
  public static boolean isStatusTopic(String topic) {
    return topic.contains("connect") && topic.contains("status");
  }

  /// The innermost exception of a Java stack trace, on one line and without credentials.
  public static String rootCause(String trace) {
    int last = trace.lastIndexOf("\n" + CAUSED_BY);
    String cause =
        trace
            .substring(last < 0 ? 0 : last + 1 + CAUSED_BY.length())
            .lines()
            .takeWhile(line -> !line.startsWith("\t"))
            .map(String::strip)
            .collect(
                Collectors.collectingAndThen(Collectors.joining(" "), Redaction::withoutSecrets));
    return cause.length() <= MAX_CAUSE_CHARS ? cause : cause.substring(0, MAX_CAUSE_CHARS) + "...";
  }

  public ConnectFailure redacted(UnaryOperator<String> redact) {
    return new ConnectFailure(statusPartition, connector, task, worker, redact.apply(cause));
  }
}
