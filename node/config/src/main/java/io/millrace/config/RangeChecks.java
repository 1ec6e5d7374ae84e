package io.millrace.config;

import java.util.List;

/// Finds values that Kafka's definitions allow, but with which a node may not work.
///
/// Whether one does harm depends on the node's roles, its machine and its existing topics, and
/// release 0.6 accepted them all. So a new dynamic value is refused, but a start only if no
/// controller can run with the value ([#refuseUnworkable]).
public final class RangeChecks {

  /// The beginning of each warning.
  public static final String WARNING = "The node may not work with ";

  /// A shorter timeout ends before a response can arrive, and the node only retries.
  private static final int MIN_TIMEOUT_MS = 50;

  /// A quorum's first election waits up to twice this long.
  private static final int MAX_ELECTION_TIMEOUT_MS = 300_000;

  /// Every change of the metadata waits this long, also a broker's registration.
  private static final int MAX_QUORUM_LINGER_MS = 1_000;

  /// The minimum of `segment.bytes`, below which an internal topic cannot be created.
  private static final int MIN_SEGMENT_BYTES = 1 << 20;

  /// Kafka's Raft client adds a random part of the election timeout to it, as an `int`.
  private static final int OVERFLOWING_ELECTION_TIMEOUT_MS = 1 << 30;

  /// Each commit waits for the linger time, and a broker gives up its registration after a minute.
  private static final int UNWORKABLE_QUORUM_LINGER_MS = 60_000;

  private static final String ELECTION = "controller.quorum.election.timeout.ms";
  private static final String LINGER = "controller.quorum.append.linger.ms";
  private static final String HEARTBEAT = "broker.heartbeat.interval.ms";
  private static final String SESSION = "broker.session.timeout.ms";

  private final KafkaValues values;
  private final Problems problems;

  private RangeChecks(KafkaValues values, Problems problems) {
    this.values = values;
    this.problems = problems;
  }

  static void refuseUnworkable(KafkaValues values, Roles roles, Problems problems) {
    var checks = new RangeChecks(values, problems);
    if (roles.controller() && values.getInt(ELECTION) > OVERFLOWING_ELECTION_TIMEOUT_MS) {
      checks.atMost(ELECTION, MAX_ELECTION_TIMEOUT_MS);
    }
    if (roles.controller() && values.getInt(LINGER) > UNWORKABLE_QUORUM_LINGER_MS) {
      checks.atMost(LINGER, MAX_QUORUM_LINGER_MS);
    }
  }

  static List<String> warnings(KafkaValues values, Roles roles) {
    return problems(values, roles).stream().map(it -> WARNING + it.describe()).toList();
  }

  static List<ConfigProblem> problems(KafkaValues values, Roles roles) {
    var checks = new RangeChecks(values, new Problems());
    checks.atLeast(HEARTBEAT, 1);
    checks.atLeast(SESSION, MIN_TIMEOUT_MS);
    checks.atLeast("request.timeout.ms", MIN_TIMEOUT_MS);
    checks.atLeast("controller.quorum.request.timeout.ms", MIN_TIMEOUT_MS);
    checks.atLeast("controller.quorum.fetch.timeout.ms", MIN_TIMEOUT_MS);
    checks.atLeast(ELECTION, MIN_TIMEOUT_MS);
    checks.atMost(ELECTION, MAX_ELECTION_TIMEOUT_MS);
    checks.atMost(LINGER, MAX_QUORUM_LINGER_MS);
    checks.atLeast("log.flush.interval.ms", 0);
    checks.atLeast("log.flush.scheduler.interval.ms", 0);
    checks.atLeast("offset.metadata.max.bytes", 0);
    checks.atLeast("offsets.topic.segment.bytes", MIN_SEGMENT_BYTES);
    checks.atLeast("transaction.state.log.segment.bytes", MIN_SEGMENT_BYTES);
    checks.atLeast("share.coordinator.state.topic.segment.bytes", MIN_SEGMENT_BYTES);
    checks.below("group.coordinator.append.linger.ms", "offsets.commit.timeout.ms");
    checks.below("share.coordinator.append.linger.ms", "share.coordinator.write.timeout.ms");
    // Only a controller knows the session timeout that applies.
    if (roles.combined() && values.originals().containsKey(HEARTBEAT)) {
      checks.below(HEARTBEAT, SESSION);
    }
    return checks.problems.list();
  }

  private void atLeast(String key, long min) {
    if (values.get(key) instanceof Number value && value.longValue() < min) {
      problems.add(key, value, "must be at least " + min, "Raise it, or remove it for the default");
    }
  }

  private void atMost(String key, long max) {
    if (values.get(key) instanceof Number value && value.longValue() > max) {
      problems.add(key, value, "must be at most " + max, "Lower it, or remove it for the default");
    }
  }

  private void below(String key, String timeoutKey) {
    int timeoutMs = values.getInt(timeoutKey);
    problems.require(
        values.getInt(key) < timeoutMs,
        key,
        values.getInt(key),
        "must be less than " + timeoutKey + "=" + timeoutMs,
        "Lower it, or raise the timeout");
  }
}
