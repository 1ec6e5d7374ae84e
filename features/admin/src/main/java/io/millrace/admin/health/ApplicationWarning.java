package io.millrace.admin.health;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// A [Problem] that an application has or causes, as a broker reports it.
///
/// @param kind a [ProblemKind#id]; a later release may add others
public record ApplicationWarning(
    String kind,
    String text,
    String remedy,
    List<TopicPartition> partitions,
    List<String> groups,
    List<String> transactionalIds) {
  public static final String CHECK = "applications";

  /// Of one broker.
  public static final int MAX_PER_KIND = 10;

  public static final Operation<Operation.NoParameters, ClusterReport<List<ApplicationWarning>>>
      OPERATION =
          Operation.status(
              "application-warnings",
              "Saturated loops, slow syncs, groups without progress, open transactions and blocked retention; up to 10 of a kind per broker.",
              Operation.NoParameters.class,
              new TypeReference<>() {});

  public static ApplicationWarning of(Problem problem) {
    return new ApplicationWarning(
        problem.kind().id(),
        problem.text().replaceAll("\\p{Cc}", "?"),
        problem.remedy(),
        problem.partitions(),
        problem.groups(),
        problem.transactionalIds());
  }

  static FeatureCheck<?, ?> check() {
    return new FeatureCheck<>(
        CHECK,
        OPERATION,
        new Operation.NoParameters(),
        report ->
            report.brokers().entrySet().stream()
                .flatMap(broker ->
                    broker.getValue().stream().flatMap(it -> it.problemAt(broker.getKey())))
                .toList());
  }

  private Stream<Problem> problemAt(int broker) {
    return Stream.of(ProblemKind.values())
        .filter(known -> known.id().equals(kind))
        .map(known ->
            new Problem(
                known, text, remedy, partitions, List.of(broker), groups, transactionalIds));
  }
}
