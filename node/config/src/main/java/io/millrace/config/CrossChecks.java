package io.millrace.config;

import io.millrace.directories.scrub.ScrubSettings;
import io.millrace.log.journal.JournalSettings;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.network.SocketServerConfigs;
import org.apache.kafka.raft.KRaftConfigs;
import org.apache.kafka.raft.QuorumConfig;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.config.ReplicationConfigs;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.apache.kafka.storage.internals.log.CleanerConfig;

/// What values must agree on: Kafka's `KafkaConfig.validateValues`, but for the listeners, which
/// have [ListenerParser].
final class CrossChecks {

  private static final Set<String> PROTOCOLS = Set.of("classic", "consumer", "streams", "share");

  private static final int SAFE_COPIES = 3;
  private static final long MIN_DEDUPE_BYTES = 1 << 20;

  private CrossChecks() {}

  static void run(KafkaValues values, Roles roles, Problems problems, List<String> warnings) {
    identity(values, roles, problems);
    storage(values, problems);
    timing(values, problems, warnings);
    RangeChecks.refuseUnworkable(values, roles, problems);
    warnings.addAll(RangeChecks.warnings(values, roles));
    connections(values, problems);
    PluginChecks.checkClasses(values, problems);
    groups(values, problems);
    GroupChecks.run(values, problems);
    metrics(values, problems);
    balancer(values, problems);
    scrub(values, problems);
    journal(values, problems);
    audit(values, problems);
    console(values, problems);
    safety(values, warnings);
  }

  private static void metrics(KafkaValues values, Problems problems) {
    if (values.originals().get(MetricsAddress.KEY) instanceof String address) {
      problems.require(
          MetricsAddress.parse(address).isPresent(),
          MetricsAddress.KEY,
          address,
          "must be host:port",
          "Set it to 127.0.0.1:9404, or remove it to serve no metrics");
    }
  }

  private static void balancer(KafkaValues values, Problems problems) {
    try {
      BalancerSettings.of(values.originals());
    } catch (IllegalArgumentException e) {
      problems.require(
          false,
          BalancerSettings.MODE,
          values.originals().get(BalancerSettings.MODE),
          "cannot be used: " + e.getMessage(),
          "Remove the balancer.* settings to disable automatic balancing");
    }
  }

  private static void audit(KafkaValues values, Problems problems) {
    try {
      AuditSettings.of(values.originals());
    } catch (IllegalArgumentException e) {
      problems.require(
          false,
          AuditSettings.FILE,
          values.originals().get(AuditSettings.FILE),
          "cannot be used: " + e.getMessage(),
          "Remove the audit.log.* settings to disable the audit log");
    }
  }

  private static void console(KafkaValues values, Problems problems) {
    try {
      ConsoleSettings.of(values.originals());
    } catch (IllegalArgumentException e) {
      problems.require(
          false,
          ConsoleSettings.LISTENER,
          values.originals().get(ConsoleSettings.LISTENER),
          "cannot be used: " + e.getMessage(),
          "Set it to 127.0.0.1:9292, or remove the console.* settings to disable the console");
    }
  }

  private static void scrub(KafkaValues values, Problems problems) {
    try {
      ScrubSettings.of(values.originals());
    } catch (IllegalArgumentException e) {
      problems.require(
          false,
          ScrubSettings.INTERVAL,
          values.originals().get(ScrubSettings.INTERVAL),
          "cannot be used: " + e.getMessage(),
          "Remove the log.scrub.* settings for the default weekly scrub");
    }
  }

  private static void journal(KafkaValues values, Problems problems) {
    try {
      JournalSettings.of(values.originals());
    } catch (IllegalArgumentException e) {
      problems.require(
          false,
          JournalSettings.BYTES,
          values.originals().get(JournalSettings.BYTES),
          "cannot be used: " + e.getMessage(),
          "Remove it to have journals of 64 MiB");
    }
  }

  private static void identity(KafkaValues values, Roles roles, Problems problems) {
    problems.require(
        values.nodeId() == values.brokerId(),
        KRaftConfigs.NODE_ID_CONFIG,
        values.nodeId(),
        "must equal broker.id=" + values.brokerId(),
        "Remove broker.id");
    String votersKey = QuorumConfig.QUORUM_VOTERS_CONFIG;
    Set<Integer> voters = QuorumConfig.parseVoterIds(values.getList(votersKey));
    if (roles.controller()) {
      problems.require(
          voters.isEmpty() || voters.contains(values.nodeId()),
          votersKey,
          values.getList(votersKey),
          "must include this controller's node id " + values.nodeId(),
          "Add " + values.nodeId() + "@host:port, or correct node.id");
    } else {
      problems.require(
          !voters.contains(values.nodeId()),
          votersKey,
          values.getList(votersKey),
          "must not include node id " + values.nodeId() + ", which is a broker only",
          "Remove the entry, or add the role controller");
      problems.require(
          NodeConfigParser.namesAQuorum(values),
          QuorumConfig.QUORUM_BOOTSTRAP_SERVERS_CONFIG,
          null,
          "a broker needs the addresses of the controllers",
          "Set it to host:port of the controllers");
      problems.require(
          !values.getBoolean(QuorumConfig.QUORUM_AUTO_JOIN_ENABLE_CONFIG),
          QuorumConfig.QUORUM_AUTO_JOIN_ENABLE_CONFIG,
          true,
          "only a controller can join the quorum",
          "Remove the property");
    }
  }

  private static void storage(KafkaValues values, Problems problems) {
    values.logDirs().stream()
        .filter(CrossChecks::isNoPath)
        .forEach(directory ->
            problems.add(
                ServerLogConfigs.LOG_DIRS_CONFIG,
                directory,
                "quotation marks and trailing comments are part of a value",
                "Write the bare path, and comments on lines of their own"));
    problems.require(
        !values.logDirs().isEmpty(),
        ServerLogConfigs.LOG_DIRS_CONFIG,
        "",
        "at least one directory is needed",
        "Name one, such as /var/lib/millrace");
    problems.require(
        values.segmentMs() >= 1,
        ServerLogConfigs.LOG_ROLL_TIME_MILLIS_CONFIG,
        values.segmentMs(),
        "must be at least 1",
        "Raise it, or remove it for seven days");
    problems.require(
        values.segmentJitterMs() >= 0,
        ServerLogConfigs.LOG_ROLL_TIME_JITTER_MILLIS_CONFIG,
        values.segmentJitterMs(),
        "must not be negative",
        "Set it to 0");
    problems.require(
        values.retentionMs() >= 1 || values.retentionMs() == -1,
        ServerLogConfigs.LOG_RETENTION_TIME_MILLIS_CONFIG,
        values.retentionMs(),
        "must be at least 1, or -1 for no limit",
        "Set one of these");
    int threads = values.getInt(CleanerConfig.LOG_CLEANER_THREADS_PROP);
    long dedupeBytes = values.getLong(CleanerConfig.LOG_CLEANER_DEDUPE_BUFFER_SIZE_PROP);
    problems.require(
        threads > 0 && dedupeBytes / threads > MIN_DEDUPE_BYTES,
        CleanerConfig.LOG_CLEANER_DEDUPE_BUFFER_SIZE_PROP,
        dedupeBytes,
        "must be more than 1 MiB for each of log.cleaner.threads=" + threads,
        "Remove both properties for the defaults");
    List<String> cordoned = values.getList(ServerLogConfigs.CORDONED_LOG_DIRS_CONFIG);
    if (cordoned.contains(ServerLogConfigs.CORDONED_LOG_DIRS_ALL)) {
      problems.require(
          cordoned.size() == 1,
          ServerLogConfigs.CORDONED_LOG_DIRS_CONFIG,
          cordoned,
          "* stands for all directories and must be alone",
          "Remove the others");
    } else {
      problems.require(
          values.logDirs().containsAll(cordoned),
          ServerLogConfigs.CORDONED_LOG_DIRS_CONFIG,
          cordoned,
          "must name directories of " + ServerLogConfigs.LOG_DIRS_CONFIG,
          "Use one of " + values.logDirs());
    }
  }

  private static boolean isNoPath(String directory) {
    return directory.contains(" #") || "\"'“”„".indexOf(directory.strip().charAt(0)) >= 0;
  }

  private static void timing(KafkaValues values, Problems problems, List<String> warnings) {
    int fetchWaitMs = values.getInt(ReplicationConfigs.REPLICA_FETCH_WAIT_MAX_MS_CONFIG);
    problems.require(
        fetchWaitMs <= values.getLong(ReplicationConfigs.REPLICA_LAG_TIME_MAX_MS_CONFIG),
        ReplicationConfigs.REPLICA_FETCH_WAIT_MAX_MS_CONFIG,
        fetchWaitMs,
        "must not exceed " + ReplicationConfigs.REPLICA_LAG_TIME_MAX_MS_CONFIG,
        "Lower it, or healthy followers will drop out of the ISR");
    int socketTimeoutMs = values.getInt(ReplicationConfigs.REPLICA_SOCKET_TIMEOUT_MS_CONFIG);
    problems.require(
        fetchWaitMs <= socketTimeoutMs,
        ReplicationConfigs.REPLICA_SOCKET_TIMEOUT_MS_CONFIG,
        socketTimeoutMs,
        "must be at least " + ReplicationConfigs.REPLICA_FETCH_WAIT_MAX_MS_CONFIG,
        "Raise it, or idle fetches time out");
    int sessionMs = values.getInt(KRaftConfigs.BROKER_SESSION_TIMEOUT_MS_CONFIG);
    if (values.brokerHeartbeatIntervalMs() * 2 > sessionMs) {
      warnings.add(
          KRaftConfigs.BROKER_HEARTBEAT_INTERVAL_MS_CONFIG
              + "="
              + values.brokerHeartbeatIntervalMs()
              + " is more than half of "
              + KRaftConfigs.BROKER_SESSION_TIMEOUT_MS_CONFIG
              + "="
              + sessionMs
              + ": one late heartbeat can fence the broker");
    }
  }

  private static void connections(KafkaValues values, Problems problems) {
    long queued = values.getLong(SocketServerConfigs.QUEUED_MAX_BYTES_CONFIG);
    int largest = values.getInt(SocketServerConfigs.SOCKET_REQUEST_MAX_BYTES_CONFIG);
    problems.require(
        queued <= 0 || queued >= largest,
        SocketServerConfigs.QUEUED_MAX_BYTES_CONFIG,
        queued,
        "must be at least "
            + SocketServerConfigs.SOCKET_REQUEST_MAX_BYTES_CONFIG
            + "="
            + largest
            + ", or one large request could never be read",
        "Raise it, or lower the other");
    String overridesKey = SocketServerConfigs.MAX_CONNECTIONS_PER_IP_OVERRIDES_CONFIG;
    String overrides = values.getString(overridesKey);
    problems.require(
        values.getInt(SocketServerConfigs.MAX_CONNECTIONS_PER_IP_CONFIG) != 0
            || !overrides.isBlank(),
        SocketServerConfigs.MAX_CONNECTIONS_PER_IP_CONFIG,
        0,
        "would refuse all connections",
        "Raise it, or allow addresses by " + overridesKey);
    try {
      AbstractKafkaConfig.getMap(overridesKey, overrides)
          .keySet()
          .forEach(host ->
              problems.require(
                  Utils.validHostPattern(host),
                  overridesKey,
                  overrides,
                  host + " is not a host name or address",
                  "Correct it"));
    } catch (IllegalArgumentException e) {
      problems.add(
          overridesKey,
          overrides,
          String.valueOf(e.getMessage()),
          "Write host:limit pairs with commas between them");
    }
  }

  private static void groups(KafkaValues values, Problems problems) {
    String key = "group.coordinator.rebalance.protocols";
    List<String> protocols =
        values.getList(key).stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
    problems.require(
        PROTOCOLS.containsAll(protocols) && protocols.contains("classic"),
        key,
        protocols,
        "must include classic, and may include consumer, streams and share",
        "Remove the property for the default classic,consumer,streams");
  }

  /// Kafka's bare defaults keep one copy of each record, which is not what a cluster of several
  /// nodes is for.
  private static void safety(KafkaValues values, List<String> warnings) {
    int controllers =
        Math.max(
            values.getList(QuorumConfig.QUORUM_VOTERS_CONFIG).size(),
            values.getList(QuorumConfig.QUORUM_BOOTSTRAP_SERVERS_CONFIG).size());
    int copies = values.getInt(ReplicationConfigs.DEFAULT_REPLICATION_FACTOR_CONFIG);
    int inSync = values.getInt(ServerLogConfigs.MIN_IN_SYNC_REPLICAS_CONFIG);
    if (controllers >= SAFE_COPIES && (copies < SAFE_COPIES || inSync < SAFE_COPIES - 1)) {
      warnings.add(
          "Topics with default settings can lose records if one node fails: "
              + ReplicationConfigs.DEFAULT_REPLICATION_FACTOR_CONFIG
              + "="
              + copies
              + ", "
              + ServerLogConfigs.MIN_IN_SYNC_REPLICAS_CONFIG
              + "="
              + inSync
              + "; 3 and 2 are safe");
    }
  }
}
