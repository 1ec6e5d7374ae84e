package io.millrace.admin.health;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.common.errors.BrokerNotAvailableException;

/// A health check whose only input is the response to one management operation. The command line,
/// the management API and the console run [#ALL].
///
/// @param name identifies the check when it is skipped
public record FeatureCheck<Q, R>(
    String name, Operation<Q, R> operation, Q request, Function<R, List<Problem>> problems) {
  public static final List<FeatureCheck<?, ?>> ALL =
      List.of(
          LinkHealth.check(),
          QueueHealth.check(),
          QueueHealth.limitCheck(),
          ConnectHealth.check(),
          ClockHealth.check(),
          CoordinatorHealth.check());

  /// Calls a management operation.
  public interface Reader {
    <Q, R> CompletionStage<R> read(Operation<Q, R> operation, Q request);
  }

  public CompletableFuture<List<Problem>> run(Reader reader) {
    return reader.read(operation, request).thenApply(this::evaluate).toCompletableFuture();
  }

  /// Finding no problem is a result only if all running brokers have reported.
  private List<Problem> evaluate(R response) {
    List<Problem> found = problems.apply(response);
    if (found.isEmpty() && response instanceof ClusterReport<?> report) {
      report
          .unavailable()
          .forEach((broker, reason) -> {
            if (!reason.contains("fenced")) {
              throw new BrokerNotAvailableException("broker " + broker + ": " + reason);
            }
          });
    }
    return found;
  }

  /// The result of each check, by name.
  public static <T> Map<String, T> collect(Function<FeatureCheck<?, ?>, T> result) {
    Map<String, T> results = new LinkedHashMap<>();
    ALL.forEach(check -> results.put(check.name(), result.apply(check)));
    return results;
  }
}
