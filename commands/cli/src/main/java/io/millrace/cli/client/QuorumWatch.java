package io.millrace.cli.client;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Checks the controller quorum while a command is stalled, so that its failure can name the cause
/// without delay.
///
/// Without a quorum, brokers still name dead leaders, and clients see only refused connections and
/// time-outs. The quorum counts as down if a broker describes the cluster, which it does alone, but
/// not the quorum. That needs no ACL, because a denial also comes from the controller. Thread-safe.
final class QuorumWatch {
  static final String CLIENT_ID = "millrace-quorum-check";

  private static final long MIN_TIMEOUT_MS = 1_000;

  /// Longer than an election takes.
  private static final long MAX_TIMEOUT_MS = 4_000;

  private static final Duration PAUSE = Duration.ofSeconds(1);

  /// An older result says nothing about a failure: the command has made progress since.
  private static final Duration VALIDITY = Duration.ofSeconds(10);

  private final Map<String, Object> config;
  private final AtomicBoolean checking = new AtomicBoolean();
  private final int timeoutMs;
  private final int limitMs;
  private volatile boolean controllerHasResponded;
  private volatile long checkedNs;

  /// The time from which the controllers' silence counts as an outage; null after a response.
  private volatile @Nullable Long downFromNs;

  /// @param limit the command's time-out
  QuorumWatch(Map<String, Object> clientConfig, Duration limit) {
    limitMs = (int) Math.min(limit.toMillis(), Integer.MAX_VALUE);
    timeoutMs = (int) Math.clamp(limit.toMillis() / 3, MIN_TIMEOUT_MS, MAX_TIMEOUT_MS);
    config = new HashMap<>(clientConfig);
    config.put("client.id", CLIENT_ID);
    config.put("request.timeout.ms", timeoutMs);
    config.put("default.api.timeout.ms", timeoutMs);
  }

  /// Starts a check, unless one is running.
  void onStall() {
    if (checking.compareAndSet(false, true)) {
      Thread.ofPlatform().name("quorum-check").daemon().start(this::run);
    }
  }

  private void run() {
    try {
      check();
      Thread.sleep(PAUSE);
      checking.set(false);
    } catch (InterruptedException | KafkaException _) {
      // The command's own client reports settings that do not work.
    }
  }

  private void check() throws InterruptedException {
    Admin admin = Admin.create(config);
    try {
      admin.describeCluster(new DescribeClusterOptions().timeoutMs(limitMs)).clusterId().get();
      askController(admin);
    } catch (ExecutionException _) {
      // Without a broker, nothing is known about the controllers.
    } finally {
      admin.close(Duration.ZERO);
    }
  }

  /// Silence counts before the request times out, because the command may fail first.
  private void askController(Admin admin) throws InterruptedException {
    checkedNs = System.nanoTime();
    if (downFromNs == null) {
      long patienceMs = controllerHasResponded ? timeoutMs : MIN_TIMEOUT_MS;
      downFromNs = checkedNs + TimeUnit.MILLISECONDS.toNanos(patienceMs);
    }
    try {
      admin.describeMetadataQuorum().quorumInfo().get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof TimeoutException) {
        checkedNs = System.nanoTime();
        return;
      }
    }
    controllerHasResponded = true;
    downFromNs = null;
  }

  /// The same failure, with the quorum as its cause if that is down.
  CommandFailure explain(CommandFailure failure) {
    long nowNs = System.nanoTime();
    boolean down =
        downFromNs instanceof Long from
            && nowNs - from >= 0
            && nowNs - checkedNs < VALIDITY.toNanos();
    boolean transientError =
        failure.exitCode() == ExitCode.UNREACHABLE
            || failure.getCause() instanceof RetriableException;
    if (!down || !transientError) {
      return failure;
    }
    return new CommandFailure(
        failure.exitCode(),
        "the controller quorum is down: " + failure.message(),
        "a broker responds, but no controller does. Start the stopped nodes: more than half of the"
            + " controllers must run. millrace health names them",
        failure.getCause());
  }
}
