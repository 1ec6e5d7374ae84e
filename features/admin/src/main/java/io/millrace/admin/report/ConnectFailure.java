package io.millrace.admin.report;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.text.Redaction;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

  /// The innermost exception of a Java stack trace that has a message, on one line and without
  /// credentials.
  public static String rootCause(String trace) {
    List<String> causes =
        Stream.of(trace.split("\n" + CAUSED_BY, -1))
            .map(part ->
                part.lines()
                    .takeWhile(line -> !line.matches("\t(at |\\.\\.\\. |Suppressed: ).*"))
                    .map(String::strip)
                    .collect(Collectors.joining(" ")))
            .toList();
    String cause =
        Redaction.withoutSecrets(
            causes.reversed().stream()
                .filter(each -> each.contains(": "))
                .findFirst()
                .orElse(causes.getLast()));
    return cause.length() <= MAX_CAUSE_CHARS ? cause : cause.substring(0, MAX_CAUSE_CHARS) + "...";
  }

  public ConnectFailure redacted(UnaryOperator<String> redact) {
    return new ConnectFailure(statusPartition, connector, task, worker, redact.apply(cause));
  }
}
