package io.millrace.config;

import io.millrace.directories.LogDirectoriesConfig;
import io.millrace.directories.scrub.ScrubSettings;
import io.millrace.log.compact.CompactorSettings;
import io.millrace.log.config.OwnProperties;
import io.millrace.log.journal.JournalSettings;
import io.millrace.metadata.config.ReassignmentThrottles;
import io.millrace.metadata.config.RegionSettings;
import io.millrace.network.quota.ClientQuotas;
import io.millrace.network.quota.Usage;
import io.millrace.network.request.gate.ConnectionGate;
import io.millrace.replication.limits.ReplicationSettings;
import io.millrace.replication.limits.ThrottledReplicas;
import io.millrace.replication.policy.PartitionPolicy;
import io.millrace.replication.state.TopicSettings;
import io.millrace.runtime.Clock;
import io.millrace.runtime.World;
import io.millrace.runtime.budget.Budget;
import io.millrace.runtime.budget.Budgets;
import java.util.Properties;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.server.config.QuotaConfig;
import org.apache.kafka.storage.internals.log.CleanerConfig;

/// Translates Kafka's keys into the settings of the modules below, which do not know the keys.
public final class ModuleSettings {

  private static final long DEFAULT_FLUSH_CHECK_MS = 1_000;
  private static final int BACKGROUND_FLUSH_MS = 10_000;

  private static final int LOOPS_A_FETCHER = 4;
  private static final int FETCHERS_PER_LOOP = 2;

  private ModuleSettings() {}

  /// What is set; else Kafka's default, or more on a large machine.
  private static int threads(KafkaValues values, String key, int fitting) {
    int value = values.getInt(key);
    return values.originals().containsKey(key) ? value : Math.max(value, fitting);
  }

  /// For the log directories and their duties in the background.
  public static LogDirectoriesConfig logDirectories(NodeConfig config, int loops) {
    KafkaValues values = config.values();
    return new LogDirectoriesConfig(
        config.logDirs(),
        config.nodeId(),
        flushCheckMs(values),
        values.getInt("log.flush.offset.checkpoint.interval.ms"),
        values.getInt("log.flush.start.offset.checkpoint.interval.ms"),
        values.getLong("log.retention.check.interval.ms"),
        values.getLong("replica.high.watermark.checkpoint.interval.ms"),
        values.getInt("producer.id.expiration.check.interval.ms"),
        BACKGROUND_FLUSH_MS,
        threads(values, "num.recovery.threads.per.data.dir", loops / config.logDirs().size()),
        ScrubSettings.of(values.originals()),
        compactor(values),
        JournalSettings.of(values.originals()),
        ModuleKeys.budgets(values.originals()));
  }

  /// Kafka looks for logs that are due by `flush.ms` only where this is set; a topic's setting
  /// would do nothing without it.
  private static long flushCheckMs(KafkaValues values) {
    String key = "log.flush.scheduler.interval.ms";
    return values.originals().containsKey(key) ? values.getLong(key) : DEFAULT_FLUSH_CHECK_MS;
  }

  /// The map of keys takes an eighth of the heap at most, shared by all compactions.
  public static CompactorSettings compactor(KafkaValues values) {
    return new CompactorSettings(
        values.getBoolean("log.cleaner.enable"),
        values.getLong(CleanerConfig.LOG_CLEANER_BACKOFF_MS_PROP),
        Math.min(
            values.getLong(CleanerConfig.LOG_CLEANER_DEDUPE_BUFFER_SIZE_PROP),
            Runtime.getRuntime().maxMemory() / 8),
        values.getDouble(CleanerConfig.LOG_CLEANER_IO_MAX_BYTES_PER_SECOND_PROP));
  }

  /// Counts new connections over the window of Kafka's quotas.
  public static ConnectionGate connectionGate(Clock clock, KafkaValues values) {
    return new ConnectionGate(
        clock, values.getInt("quota.window.num"), values.getInt("quota.window.size.seconds"));
  }

  public static void limitClientState(Budgets budgets, KafkaValues values) {
    long bytes = OwnProperties.number(values.originals(), Budgets.MAX_BYTES, -1, -1);
    if (bytes >= 0) {
      budgets.limitHeap(bytes);
    }
  }

  /// Measures what clients use of their quotas.
  public static ClientQuotas clientQuotas(World world, KafkaValues values) {
    return new ClientQuotas(
        world.clock(),
        world.budgets().heap("quotas", Budget.FREE_MULTIPLE, 0, world.memory().heapBytes() / 8),
        windows(values, "quota.window."),
        windows(values, "controller.quota.window."));
  }

  private static Usage.Windows windows(KafkaValues values, String prefix) {
    return new Usage.Windows(values.getInt(prefix + "num"), values.getInt(prefix + "size.seconds"));
  }

  /// How many consumers may have a fetch session. Unless it is set, only memory limits them.
  public static int fetchSessionSlots(KafkaValues values) {
    String key = "max.incremental.fetch.session.cache.slots";
    return values.originals().containsKey(key) ? values.getInt(key) : Integer.MAX_VALUE;
  }

  /// For followers, their leaders and the copies between directories.
  public static ReplicationSettings replication(KafkaValues values, int loops) {
    return new ReplicationSettings(
        values.getLong("replica.lag.time.max.ms"),
        threads(values, "num.replica.fetchers", loops / LOOPS_A_FETCHER),
        values.originals().containsKey("num.replica.fetchers")
            ? Integer.MAX_VALUE
            : FETCHERS_PER_LOOP * loops,
        values.getInt("replica.fetch.max.bytes"),
        values.getInt("replica.fetch.response.max.bytes"),
        values.getInt("replica.fetch.min.bytes"),
        values.getInt("replica.fetch.wait.max.ms"),
        values.getInt("replica.fetch.backoff.ms"),
        values.getInt("replica.socket.timeout.ms"),
        values.getInt("replication.quota.window.num")
            * values.getInt("replication.quota.window.size.seconds"),
        values.getInt("alter.log.dirs.replication.quota.window.num")
            * values.getInt("alter.log.dirs.replication.quota.window.size.seconds"),
        values.getInt("metadata.max.idle.interval.ms"),
        !"false"
            .equalsIgnoreCase(
                String.valueOf(values.originals().get(ModuleKeys.PIPELINING)).strip()));
  }

  /// For the partitions of one topic.
  ///
  /// @param topic what is set for the topic, as stored
  public static TopicSettings topic(EffectiveConfig config, String name, Properties topic) {
    String unclean = topic.getProperty(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG);
    String minIsr = topic.getProperty(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG);
    int nodeId = config.values().nodeId();
    return new TopicSettings(
        config.logConfig(name, topic),
        minIsr != null
            ? Integer.parseInt(minIsr)
            : config.values().getInt(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG),
        throttled(topic, QuotaConfig.LEADER_REPLICATION_THROTTLED_REPLICAS_CONFIG, nodeId),
        throttled(topic, QuotaConfig.FOLLOWER_REPLICATION_THROTTLED_REPLICAS_CONFIG, nodeId),
        ReassignmentThrottles.parse(topic.getProperty(ReassignmentThrottles.KEY)),
        RegionSettings.of(topic, config.clusterProperties(), config.staticProperties())
            .minInSyncRacks(),
        unclean != null
            ? Boolean.parseBoolean(unclean.strip())
            : config.values().getBoolean(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG),
        PartitionPolicy.DEFAULT);
  }

  private static ThrottledReplicas throttled(Properties topic, String key, int nodeId) {
    String value = topic.getProperty(key);
    return value == null ? ThrottledReplicas.NONE : ThrottledReplicas.parse(value, nodeId);
  }
}
