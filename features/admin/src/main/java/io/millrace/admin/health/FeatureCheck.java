package io.millrace.admin.health;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// A health check whose only input is the response to one management operation. The command line,
/// the management API and the console run the same checks.
///
/// @param name identifies the check when it is skipped
public record FeatureCheck<Q, R>(
    String name, Operation<Q, R> operation, Q request, Function<R, List<Problem>> problems) {
  /// The core's checks and those of the features, in the order of their output.
  public static List<FeatureCheck<?, ?>> with(List<FeatureCheck<?, ?>> features) {
    List<FeatureCheck<?, ?>> all = new ArrayList<>();
    Collections.addAll(all, ConflictHealth.check(), RestoreHealth.check(), CapacityHealth.check());
    all.addAll(features);
    Collections.addAll(
        all,
        ConnectHealth.check(UnaryOperator.identity()),
        ClockHealth.check(),
        ImpairedDiskHealth.check(),
        UnsyncedHealth.check(),
        CoordinatorHealth.check(),
        SettingHealth.check(),
        CertificateHealth.check(),
        ApplicationWarning.check());
    return all;
  }

  /// Calls a management operation.
  public interface Reader {
    <Q, R> CompletionStage<R> read(Operation<Q, R> operation, Q request);
  }

  /// @param unchecked one reason for each running broker that has not reported
  public record Result(List<Problem> problems, List<String> unchecked) {
    public Result restrictedTo(Predicate<Problem> visible, UnaryOperator<String> redact) {
      return new Result(
          problems.stream().filter(visible).map(it -> it.redacted(redact)).toList(),
          unchecked.stream().map(redact).toList());
    }
  }

  /// The same check, without text that can quote a record.
  public FeatureCheck<?, ?> masked() {
    return name.equals(ConnectHealth.NAME)
        ? ConnectHealth.check(_ -> "cause hidden by console.masks")
        : this;
  }

  public CompletableFuture<Result> run(Reader reader) {
    return reader.read(operation, request).thenApply(this::evaluate).toCompletableFuture();
  }

  Result evaluate(R response) {
    Map<Integer, String> unavailable =
        response instanceof ClusterReport<?> report ? report.unavailable() : Map.of();
    return new Result(
        problems.apply(response),
        unavailable.entrySet().stream()
            .filter(it -> !it.getValue().equals(ClusterReport.FENCED))
            .map(it -> "broker " + it.getKey() + ": " + it.getValue())
            .toList());
  }

  /// The result of each check, by name.
  public static <T> Map<String, T> collect(
      List<FeatureCheck<?, ?>> checks, Function<FeatureCheck<?, ?>, T> result) {
    Map<String, T> results = new LinkedHashMap<>();
    checks.forEach(check -> results.put(check.name(), result.apply(check)));
    return results;
  }
}
