package io.millrace.replication.limits;

import io.millrace.metadata.config.ReassignmentThrottles;
import io.millrace.runtime.Clock;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.config.QuotaConfig;
import org.jspecify.annotations.Nullable;

/// What this broker may spend on copying replicas: as a leader that sends, as a follower that
/// fetches, and between its own directories. Any thread.
///
/// Rates come from the broker's dynamic settings, its own before those of all brokers. Only the
/// replicas that a topic names as throttled are counted and held back, and of those only what is
/// not in sync: a follower in sync is never slowed down.
///
/// Reassignments have rates of their own ([ReassignmentThrottles]). Those with the same rate share
/// one quota, so that the rate holds for all partitions of a command together.
///
/// Scripts for Kafka and earlier releases change a running throttle through the broker's own rate.
/// So a change of that rate replaces the rates of the reassignments that run at that time, unless
/// it serves another tool's partitions ([ThrottledTopics]).
public final class ReplicationQuotas {

  private final ReplicationQuota directories;
  private final Direction sending;
  private final Direction fetching;
  private final ThrottledTopics topics = new ThrottledTopics();

  /// The quotas for sending, or for fetching.
  private static final class Direction {
    private final Clock clock;
    private final int windowSeconds;
    private final ReplicationQuota broker;
    private final ReplicationThrottle brokerOnly;
    private final Map<Long, ReplicationQuota> byRate = new ConcurrentHashMap<>();
    private @Nullable String ownRate;

    Direction(Clock clock, int windowSeconds) {
      this.clock = clock;
      this.windowSeconds = windowSeconds;
      broker = new ReplicationQuota(clock, windowSeconds);
      brokerOnly = new ReplicationThrottle(broker, null);
    }

    ReplicationThrottle throttle(boolean named, @Nullable Long rate) {
      if (rate == null) {
        return named ? brokerOnly : ReplicationThrottle.NONE;
      }
      return rate == ReassignmentThrottles.BROKER_RATES
          ? brokerOnly
          : new ReplicationThrottle(
              named ? broker : null, byRate.computeIfAbsent(rate, this::quota));
    }

    /// @param running the reassignments' rates that a new value replaces
    void followOwnRate(@Nullable String value, Set<Long> running) {
      if (!Objects.equals(value, ownRate)) {
        ownRate = value;
        if (value == null) {
          restoreRates();
        } else {
          long replacement = Long.parseLong(value.trim());
          running.forEach(rate -> byRate.computeIfAbsent(rate, this::quota).limit(replacement));
        }
      }
    }

    void restoreRates() {
      byRate.forEach((rate, quota) -> quota.limit(rate));
    }

    private ReplicationQuota quota(long rate) {
      var quota = new ReplicationQuota(clock, windowSeconds);
      quota.limit(rate);
      return quota;
    }
  }

  public ReplicationQuotas(Clock clock, ReplicationSettings settings) {
    sending = new Direction(clock, settings.quotaWindowSeconds());
    fetching = new Direction(clock, settings.quotaWindowSeconds());
    directories = new ReplicationQuota(clock, settings.directoryQuotaWindowSeconds());
  }

  /// Bytes that this broker's leaders send to throttled followers.
  public ReplicationQuota leader() {
    return sending.broker;
  }

  /// Bytes that this broker's throttled followers fetch.
  public ReplicationQuota follower() {
    return fetching.broker;
  }

  /// What limits a leader's responses to one follower.
  ///
  /// @param named whether `leader.replication.throttled.replicas` names the leader
  /// @param reassignmentRate null unless a throttled reassignment is adding the follower
  public ReplicationThrottle leaderThrottle(boolean named, @Nullable Long reassignmentRate) {
    return sending.throttle(named, reassignmentRate);
  }

  /// The same for a follower's fetches.
  public ReplicationThrottle followerThrottle(boolean named, @Nullable Long reassignmentRate) {
    return fetching.throttle(named, reassignmentRate);
  }

  /// Bytes copied from one log directory to another (`replica.alter.log.dirs.io.max.bytes…`).
  public ReplicationQuota directories() {
    return directories;
  }

  /// Takes the rates over that the metadata has.
  public void follow(MetadataImage image, int brokerId) {
    Properties all = image.configs().configProperties(broker(""));
    Properties own = image.configs().configProperties(broker(Integer.toString(brokerId)));
    leader().limit(rate(own, all, QuotaConfig.LEADER_REPLICATION_THROTTLED_RATE_CONFIG));
    follower().limit(rate(own, all, QuotaConfig.FOLLOWER_REPLICATION_THROTTLED_RATE_CONFIG));
    directories.limit(
        rate(own, all, QuotaConfig.REPLICA_ALTER_LOG_DIRS_IO_MAX_BYTES_PER_SECOND_CONFIG));
  }

  /// Applies changed settings to the quotas of reassignments. On the metadata loop.
  public void followReassignments(
      Set<ConfigResource> changed, ConfigurationsImage configs, int brokerId) {
    Set<Long> running = topics.rates();
    for (ConfigResource resource : changed) {
      if (resource.type() == ConfigResource.Type.TOPIC
          && topics.update(resource.name(), configs.configMapForResource(resource))) {
        sending.restoreRates();
        fetching.restoreRates();
      }
    }
    if (topics.hasForeignPartitions()) {
      running.clear();
    }
    Map<String, String> own = configs.configMapForResource(broker(Integer.toString(brokerId)));
    sending.followOwnRate(own.get(QuotaConfig.LEADER_REPLICATION_THROTTLED_RATE_CONFIG), running);
    fetching.followOwnRate(
        own.get(QuotaConfig.FOLLOWER_REPLICATION_THROTTLED_RATE_CONFIG), running);
    Set<Long> rates = topics.rates();
    sending.byRate.keySet().retainAll(rates);
    fetching.byRate.keySet().retainAll(rates);
  }

  private static ConfigResource broker(String name) {
    return new ConfigResource(ConfigResource.Type.BROKER, name);
  }

  private static long rate(Properties own, Properties all, String key) {
    String value = own.getProperty(key, all.getProperty(key));
    return value == null ? ReplicationQuota.UNLIMITED : Long.parseLong(value.trim());
  }
}
