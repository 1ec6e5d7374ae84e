package io.millrace.admin.health;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.report.BrokerReports;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/// Collects [Observation]s with Kafka's admin client.
public final class Observations {
  public static final String UNSUPPORTED = "the broker does not support this check";

  /// Enough for three reports that each wait for an unresponsive broker.
  private static final int TIMEOUT_MS = 10_000;

  private Observations() {}

  /// Blocks until the request has succeeded or failed.
  public static <T> Observation<T> await(Future<T> response) {
    try {
      return Observation.of(response.get());
    } catch (ExecutionException e) {
      return Observation.unknown(reason(Objects.requireNonNullElse(e.getCause(), e)));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Observation.unknown("interrupted");
    }
  }

  /// Blocks until the brokers have reported on tiered storage and corrupt records.
  public static Observation<StoredRecords> storedRecords(Admin admin) {
    var client = new ManagementClient(admin, TIMEOUT_MS);
    var tiered = client.read(BrokerReports.TIERED, new NoParameters()).toCompletionStage();
    var corrupt = client.read(BrokerReports.CORRUPT, new NoParameters()).toCompletionStage();
    var missing = client.read(BrokerReports.MISSING_LOGS, new NoParameters()).toCompletionStage();
    return await(StoredRecords.of(tiered, corrupt, missing).toCompletableFuture());
  }

  /// Blocks until every [FeatureCheck] has a result.
  public static Map<String, Observation<FeatureCheck.Result>> features(
      Admin admin, List<FeatureCheck<?, ?>> checks) {
    var client = new ManagementClient(admin, TIMEOUT_MS);
    var reader =
        new FeatureCheck.Reader() {
          @Override
          public <Q, R> CompletionStage<R> read(Operation<Q, R> operation, Q request) {
            return client.read(operation, request).toCompletionStage();
          }
        };
    var pending = FeatureCheck.collect(checks, check -> check.run(reader));
    return FeatureCheck.collect(
        checks, check -> await(Objects.requireNonNull(pending.get(check.name()))));
  }

  /// Kafka's APIs omit hidden topics silently, so this asks a broker whether there are any. Blocks.
  public static Diagnosis withHiddenTopics(Admin admin, Diagnosis diagnosis) {
    var client = new ManagementClient(admin, TIMEOUT_MS);
    return switch (await(client.read(HealthReport.OPERATION, new NoParameters()))) {
      case Observation.Known<HealthReport>(HealthReport report) ->
          report.skipped().contains(Diagnosis.HIDDEN_TOPICS)
              ? diagnosis.withSkipped(Diagnosis.HIDDEN_TOPICS)
              : diagnosis;
      case Observation.Unknown<HealthReport>(String reason) ->
          diagnosis.withSkipped(new Diagnosis.Skipped(Diagnosis.HIDDEN_TOPICS.check(), reason));
    };
  }

  /// Adds the racks of dedicated controllers, if there are any and the broker reports them. Blocks.
  public static QuorumStatus withVoterRacks(
      Admin admin, QuorumStatus quorum, ClusterFacts cluster) {
    QuorumView view = quorum.active().orElse(null);
    if (view == null
        || view.voters().stream().allMatch(it -> cluster.brokers().containsKey(it.id()))) {
      return quorum;
    }
    var racks =
        new ManagementClient(admin, TIMEOUT_MS).read(VoterRacks.OPERATION, new NoParameters());
    return new QuorumStatus.Active(
        view,
        racks.toCompletionStage().toCompletableFuture().exceptionally(_ -> VoterRacks.NONE).join(),
        quorum.observers());
  }

  /// Adds the controllers among the observers. Kafka and earlier releases report none. Blocks.
  public static QuorumStatus withObserverControllers(Admin admin, QuorumStatus quorum) {
    QuorumView view = quorum.active().orElse(null);
    if (view == null || !view.isDynamic() || view.observers().isEmpty()) {
      return quorum;
    }
    return new ManagementClient(admin, TIMEOUT_MS)
        .read(ObserverControllers.OPERATION, new NoParameters())
        .toCompletionStage()
        .<QuorumStatus>thenApply(found -> new QuorumStatus.Active(view, quorum.racks(), found))
        .exceptionally(failure ->
            failure.getCause() instanceof TimeoutException
                ? new QuorumStatus.Unknown("the request for the observers' roles timed out")
                : quorum)
        .toCompletableFuture()
        .join();
  }

  private static String reason(Throwable failure) {
    return switch (failure) {
      case TimeoutException _ -> "the request timed out";
      case SslAuthenticationException _ when failure.getCause() instanceof Throwable cause ->
          failure.getMessage() + ": " + cause.getMessage();
      // Other brokers take the name of a management operation for the name of a topic.
      case InvalidTopicException _, TopicAuthorizationException _ -> UNSUPPORTED;
      // An earlier release has the management API, but not this operation.
      case ResourceNotFoundException _ -> UNSUPPORTED;
      default -> String.valueOf(failure.getMessage());
    };
  }
}
