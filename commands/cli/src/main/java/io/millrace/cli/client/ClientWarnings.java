package io.millrace.cli.client;

import io.millrace.cli.logging.ProcessLoggers;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.client.Failures;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// What brokers answer while one of Kafka's clients retries. The client only logs it, and throws a
/// timeout in the end; so the log is the one place where the broker's own reason can be had.
public final class ClientWarnings implements AutoCloseable {
  private static final Pattern REFUSED =
      Pattern.compile(
          ".* topic-partition (\\S+), .* Error: ([A-Z_0-9]+)(?:\\. Error Message: (.*))?",
          Pattern.DOTALL);
  private static final Pattern METADATA =
      Pattern.compile(".*reported a recoverable issue .*\\{(?:.*, )?(\\S+)=([A-Z_0-9]+)}");
  private static final Pattern CONNECTION =
      Pattern.compile(".*Connection to node \\S+ \\((?:.*/)?(.*)\\) could not be established.*");

  /// Longer than clients wait between two tries.
  private static final long ANSWER_COUNTS_NS = TimeUnit.SECONDS.toNanos(10);

  private final String bootstrap;
  private volatile @Nullable Warning latest;

  /// Why a client waits.
  ///
  /// @param atNs when it was told, by `System.nanoTime`
  /// @param error the broker's error; null where no broker answers
  /// @param text what to tell the user
  public record Warning(long atNs, @Nullable Errors error, String text) {
    /// What the command ends with if nothing changes.
    public int exitCode() {
      return error == null ? ExitCode.UNREACHABLE : ExitCode.FAILED;
    }

    /// What the user can do.
    public String remedy() {
      return switch (error) {
        case null -> "check that it is running, or specify another server with -b HOST:PORT";
        case NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS_AFTER_APPEND ->
            "start the missing brokers: the topic has fewer in-sync replicas than"
                + " min.insync.replicas";
        case KAFKA_STORAGE_ERROR -> "make room on the broker's disk, or see its log";
        case LEADER_NOT_AVAILABLE, NOT_LEADER_OR_FOLLOWER ->
            "start the brokers that hold it: millrace topic describe";
        default -> "";
      };
    }
  }

  private ClientWarnings(String bootstrap) {
    this.bootstrap = bootstrap;
  }

  /// Listens from now on, until closed.
  ///
  /// @param bootstrap the servers that the client asks first
  public static ClientWarnings listen(String bootstrap) {
    var warnings = new ClientWarnings(bootstrap);
    ProcessLoggers.ofThisProcess().overhear("org.apache.kafka.clients.", warnings::hear);
    return warnings;
  }

  void hear(String message) {
    Warning warning = message.contains(QuorumWatch.CLIENT_ID) ? null : read(message);
    Warning before = latest;
    // Clients go on calling brokers that are away. That is not why another one refuses.
    boolean lesser =
        warning != null
            && warning.error() == null
            && before != null
            && before.error() != null
            && warning.atNs() - before.atNs() < ANSWER_COUNTS_NS;
    latest = warning == null || lesser ? before : warning;
  }

  /// The newest reason; null if there was none yet.
  public @Nullable Warning latest() {
    return latest;
  }

  /// The newest reason, unless it is older than this moment.
  public @Nullable Warning since(long ns) {
    Warning warning = latest;
    return warning != null && warning.atNs() - ns >= 0 ? warning : null;
  }

  /// The reason where a client waits and has nothing to complain about: a frozen broker.
  public Warning silence() {
    return new Warning(
        System.nanoTime(), null, bootstrap + " accepts connections, but has not responded");
  }

  /// The failure for what a client threw. A timeout gets the reason behind it.
  ///
  /// @param what what was tried, as the start of the message: `topic flights`
  public CommandFailure failure(String what, Throwable thrown) {
    if (thrown.getClass() != TimeoutException.class) {
      return Failures.of(what, thrown);
    }
    Warning known = latest;
    Warning warning = known == null ? silence() : known;
    return new CommandFailure(warning.exitCode(), warning.text(), warning.remedy(), thrown);
  }

  private static @Nullable Warning read(String message) {
    Matcher refused = REFUSED.matcher(message);
    if (refused.matches()) {
      return answered(refused.group(1), refused.group(2), refused.group(3));
    }
    Matcher metadata = METADATA.matcher(message);
    if (metadata.matches()) {
      return answered(metadata.group(1), metadata.group(2), null);
    }
    Matcher connection = CONNECTION.matcher(message);
    return connection.matches()
        ? new Warning(System.nanoTime(), null, "cannot connect to " + connection.group(1))
        : null;
  }

  private static @Nullable Warning answered(String where, String code, @Nullable String reason) {
    for (Errors error : Errors.values()) {
      if (error.name().equals(code)) {
        String why = reason == null ? error.message() : reason;
        return new Warning(System.nanoTime(), error, where + ": " + code + ": " + why);
      }
    }
    return null;
  }

  @Override
  public void close() {
    ProcessLoggers.ofThisProcess().overhear("", null);
  }
}
