package io.millrace.toolkit.client;

import io.millrace.admin.topic.OffsetUnavailable;
import io.millrace.spi.management.BrokerFanOut;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/// Turns what Kafka's clients throw into failures with a remedy.
public final class Failures {
  private Failures() {}

  /// The future's value.
  ///
  /// @param what what was tried, as the start of the message: `topic flights`
  /// @throws CommandFailure if it failed
  public static <T> T await(String what, KafkaFuture<T> future) {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw of(what, e.getCause() == null ? e : e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure(ExitCode.FAILED, what + ": interrupted", "", e);
    }
  }

  /// The same for a management operation that Kafka and releases before 0.8 may lack.
  public static <T> T awaitSince08(String what, KafkaFuture<T> future) {
    try {
      return await(what, future);
    } catch (CommandFailure failure) {
      if (failure.getCause() instanceof Throwable cause && BrokerFanOut.isUnsupported(cause)) {
        throw CommandFailure.failed(
            what + ": a broker runs Apache Kafka or a release before 0.8",
            "upgrade all nodes, and repeat the command");
      }
      throw failure;
    }
  }

  /// The value of the future that a client gave for `key`.
  public static <K, T> T await(String what, Map<K, KafkaFuture<T>> futures, K key) {
    return await(what, of(futures, key));
  }

  /// The result of a call that throws the client's exceptions.
  public static <T> T call(String what, Supplier<T> call) {
    try {
      return call.get();
    } catch (KafkaException e) {
      throw of(what, e);
    }
  }

  /// Whether the future for `key` failed with an error of this kind. Waits for it.
  public static <K, T> boolean failedWith(
      Class<? extends Exception> kind, Map<K, KafkaFuture<T>> futures, K key) {
    try {
      of(futures, key).get();
      return false;
    } catch (ExecutionException e) {
      return kind.isInstance(e.getCause());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static <K, T> KafkaFuture<T> of(Map<K, KafkaFuture<T>> futures, K key) {
    return Objects.requireNonNull(futures.get(key), () -> "no answer for " + key);
  }

  /// The failure for something that a client threw.
  public static CommandFailure of(String what, Throwable thrown) {
    if (thrown instanceof CommandFailure failure) {
      return failure;
    }
    if (thrown instanceof OffsetUnavailable offsets && offsets.getCause() != null) {
      return of("offsets of " + offsets.partition(), offsets.getCause());
    }
    int exit =
        switch (thrown) {
          case TimeoutException _ -> ExitCode.UNREACHABLE;
          case ConfigException _ -> ExitCode.USAGE;
          default -> ExitCode.FAILED;
        };
    return new CommandFailure(exit, what + ": " + reason(thrown), remedy(thrown), thrown);
  }

  /// A client that cannot be made says why in the cause only. What is wrong with a JAAS text is
  /// told without the words that Kafka quotes from it: they may belong to a password.
  private static String reason(Throwable thrown) {
    Throwable told = thrown;
    while (told.getClass() == KafkaException.class && told.getCause() != null) {
      told = told.getCause();
    }
    String reason = told.getMessage() == null ? told.toString() : told.getMessage();
    // The admin client prints its internal state for a time-out.
    reason =
        reason.replaceFirst("Call\\(callName=(\\w+).* timed out at .*", "the request $1 timed out");
    return reason.contains("JAAS") ? reason.replaceAll("'.*'", "[hidden]") : reason;
  }

  private static String remedy(Throwable thrown) {
    return switch (thrown) {
      case UnknownTopicOrPartitionException _ ->
          "list the topics: millrace topic list; create it: millrace topic create NAME";
      case TopicExistsException _ -> "add --if-not-exists to ignore this";
      case GroupIdNotFoundException _ -> "list the groups: millrace group list";
      case GroupNotEmptyException _ -> "stop the group's consumers first";
      case InvalidReplicationFactorException _ ->
          "a replication factor needs that many running brokers";
      // The message of a broker's own limit, which `--timeout` does not change.
      case TimeoutException _ when reason(thrown).startsWith("no response within") ->
          "the broker has timed out; check the cluster with millrace health, and try again";
      case TimeoutException _ -> "check the cluster with millrace health, or raise --timeout";
      case IllegalSaslStateException _ ->
          "this port does not use SASL: set security.protocol=PLAINTEXT or SSL, or give another port";
      case UnsupportedSaslMechanismException _ -> "set sasl.mechanism to an enabled mechanism";
      case AuthenticationException _ -> "give credentials by --command-config FILE";
      case AuthorizationException _ -> "ask for the missing ACL, or use other credentials";
      case UnsupportedVersionException _ -> "the cluster does not support this request";
      case ConfigException _ -> "check -X and --command-config";
      default -> "";
    };
  }
}
