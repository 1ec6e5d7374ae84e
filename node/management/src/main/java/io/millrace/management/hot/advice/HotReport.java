package io.millrace.management.hot.advice;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation;
import io.millrace.admin.client.Futures;
import io.millrace.admin.text.ShellCommand;
import io.millrace.management.hot.KeyTraffic;
import io.millrace.management.hot.PartitionTraffic;
import io.millrace.management.hot.RecordKey;
import io.millrace.management.hot.TopicTraffic;
import io.millrace.management.hot.TrafficOperations;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/// How even a topic's partitions are, why one is hot, and what helps.
///
/// @param compacted whether the topic is known to be compacted
public record HotReport(TopicTraffic traffic, boolean compacted) {

  /// A plan with more keys is hard to keep, and moves next to nothing.
  public static final int MOST_PINNED = 20;

  /// Keys that bring so much of what is too much are the reason.
  private static final double REASON = 0.75;

  /// A longer plan is worth it where it takes more than that from the fullest partition.
  private static final double NEARLY = 0.02;

  /// With a larger key, an ordered queue cannot keep three workers busy in its partition.
  private static final double MAX_QUEUE_KEY_SHARE = 1.0 / 3;

  private static final List<String> NUMBERS = List.of("", "one", "two", "three");
  private static final int LONGEST_NAME = 40;
  private static final String STALE_VALUES =
      "order breaks, and compaction keeps old values of these keys";

  public HotReport(TopicTraffic traffic) {
    this(traffic, false);
  }

  /// Asks any broker for a topic. It fails with `InvalidTopicException` where the cluster is not
  /// Millrace's.
  public static KafkaFuture<HotReport> of(Admin admin, String topic, int timeoutMs) {
    return new ManagementClient(admin, timeoutMs)
        .read(TrafficOperations.TOPIC, new TrafficOperations.TopicRequest(topic))
        .thenApply(traffic -> new HotReport(traffic.topics().getFirst()));
  }

  /// Reads the cleanup policy, which [#cures] depends on, if the caller may describe it. Blocks.
  public HotReport withCleanupPolicy(Admin admin) {
    if (traffic.hot().isEmpty()) {
      return this;
    }
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, traffic.topic());
    try {
      Config config = Futures.get(admin.describeConfigs(List.of(topic)).values(), topic);
      return new HotReport(
          traffic,
          config
              .get(TopicConfig.CLEANUP_POLICY_CONFIG)
              .value()
              .contains(TopicConfig.CLEANUP_POLICY_COMPACT));
    } catch (TopicAuthorizationException | UnknownTopicOrPartitionException _) {
      return this;
    }
  }

  /// Asks any broker for all topics that have a hot partition and that the caller may read.
  ///
  /// @param timeoutMs after which it fails
  public static KafkaFuture<List<HotReport>> ofAll(Admin admin, int timeoutMs) {
    return new ManagementClient(admin, timeoutMs)
        .read(TrafficOperations.HOT, new Operation.NoParameters())
        .thenApply(traffic -> traffic.topics().stream().map(HotReport::new).toList());
  }

  /// The part of all bytes that each partition would get if all got the same, from 0 to 1.
  public double even() {
    return traffic.known().isEmpty() ? 0 : 1.0 / traffic.known().size();
  }

  /// The part of the topic's bytes that a partition gets, from 0 to 1.
  public double share(PartitionTraffic partition) {
    long all = traffic.bytesIn();
    return all == 0 ? 0 : (double) partition.bytesIn() / all;
  }

  /// Why the hottest partition is hot; null where none is.
  public @Nullable String sentence() {
    List<PartitionTraffic> hot = traffic.hot();
    return hot.isEmpty() ? null : sentence(hot.getFirst());
  }

  /// States that the topic is idle. Null if it has traffic, or if a leader did not report.
  public @Nullable String idleNotice() {
    int count = traffic.partitions();
    if (traffic.bytesIn() > 0 || count == 0 || traffic.known().size() < count) {
      return null;
    }
    return "No recent traffic in "
        + count
        + (count == 1 ? " partition" : " partitions")
        + ", so there are no hot keys.";
  }

  /// Why a hot partition is hot.
  public String sentence(PartitionTraffic partition) {
    return "Partition "
        + partition.partition()
        + " "
        + excess(partition)
        + ", "
        + reason(partition)
        + ".";
  }

  /// How hot a partition is, for people who may not know its keys.
  public String excess(PartitionTraffic partition) {
    return "takes " + percent(share(partition)) + " where " + percent(even()) + " would be even";
  }

  private String reason(PartitionTraffic partition) {
    if (partition.sampled() == 0) {
      return "and its keys are not known yet";
    }
    List<KeyTraffic> guilty = guilty(partition);
    List<String> names = guilty.stream().map(key -> name(key.key())).toList();
    if (names.size() == 1) {
      return "because its busiest key, " + names.getFirst() + ", lands there";
    }
    if (!names.isEmpty()) {
      return "because its "
          + NUMBERS.get(names.size())
          + " busiest keys, "
          + listed(names)
          + (names.size() == 2 ? ", both land there" : ", all land there");
    }
    return keyless(partition) > 0
        ? "because producers choose it for records without a key"
        : "because many keys land there, none of them large";
  }

  /// The part of a partition that has no keys, where that is most of it; else 0.
  private static double keyless(PartitionTraffic partition) {
    double busiest = partition.keys().stream().mapToDouble(partition::share).sum();
    double keyed = Math.max(busiest, (double) partition.keyed() / Math.max(1, partition.sampled()));
    boolean most = keyed < 0.5 && partition.keys().size() < NUMBERS.size();
    return partition.sampled() > 0 && most ? 1 - keyed : 0;
  }

  /// The few keys without which the partition would be nearly even; none where it takes many.
  private List<KeyTraffic> guilty(PartitionTraffic partition) {
    double tooMuch = share(partition) - even();
    double sum = 0;
    List<KeyTraffic> guilty = new ArrayList<>();
    for (KeyTraffic key : partition.keys()) {
      if (guilty.size() + 1 == NUMBERS.size()) {
        break;
      }
      guilty.add(key);
      sum += ofTopic(partition, key);
      if (sum >= REASON * tooMuch) {
        return guilty;
      }
    }
    return List.of();
  }

  /// The part of the topic's bytes that a key brings, from 0 to 1.
  public double ofTopic(PartitionTraffic partition, KeyTraffic key) {
    return partition.share(key) * share(partition);
  }

  /// The margin of error of [#ofTopic] for the keys of a partition.
  public double errorOfTopic(PartitionTraffic partition) {
    return partition.shareError() * share(partition);
  }

  /// How accurate and complete the key shares are.
  public String accuracy() {
    long missing =
        traffic.partitions()
            - traffic.known().stream()
                .filter(partition -> partition.sampled() > 0 || partition.bytesIn() == 0)
                .count();
    return "Key shares are estimated from a sample; ± is the margin of error at about 95 % confidence."
        + (missing == 0
            ? ""
            : " The keys of "
                + missing
                + " of "
                + traffic.partitions()
                + " partitions were not sampled.");
  }

  /// What helps, the best first. None where no partition is hot.
  public List<Cure> cures() {
    List<PartitionTraffic> hot = traffic.hot();
    if (hot.isEmpty()) {
      return List.of();
    }
    Loads loads = Loads.of(traffic);
    double keyless = guilty(hot.getFirst()).isEmpty() ? keyless(hot.getFirst()) : 0;
    if (keyless > 0) {
      return List.of(
          new Cure(
              "name no partition for records without a key",
              loads.afterSpreading(hot.getFirst(), keyless).fullest(),
              "these records lose their order",
              ""));
    }
    List<Cure> cures = new ArrayList<>();
    int pinned = bestPlan(loads);
    if (pinned > 0) {
      cures.add(
          new Cure(
              "pin the " + (pinned == 1 ? "busiest key" : pinned + " busiest keys"),
              loads.afterPinning(pinned).fullest(),
              compacted ? STALE_VALUES : "order within a key breaks once",
              new ShellCommand("topic hot", traffic.topic()).option("--plan", pinned)
                  + " > placement.properties"));
    }
    List<KeyTraffic> guilty = guilty(hot.getFirst());
    if (!guilty.isEmpty()) {
      List<RecordKey> names = guilty.stream().map(KeyTraffic::key).toList();
      List<Loads.PlacedKey> salted =
          loads.busiest(Integer.MAX_VALUE).stream()
              .filter(key -> names.contains(key.key()))
              .toList();
      cures.add(
          new Cure(
              "salt " + listed(names.stream().map(HotReport::name).toList()) + " over 2 partitions",
              loads.afterSalting(salted).fullest(),
              compacted ? STALE_VALUES : "order within these keys is lost",
              ""));
    }
    int doubled = 2 * traffic.partitions();
    if (!compacted) {
      cures.add(
          new Cure(
              doubled + " partitions",
              loads.afterDoubling().fullest(),
              "order within a key breaks once",
              new ShellCommand("topic alter", traffic.topic())
                  .option("--partitions", doubled)
                  .toString()));
    }
    if (hasManyKeys(hot.getFirst())) {
      cures.add(guilty.isEmpty() ? 0 : cures.size(), orderedQueue(loads));
    }
    return cures;
  }

  /// One key gets one worker at a time, so an ordered queue needs keys that can run in parallel.
  private static boolean hasManyKeys(PartitionTraffic partition) {
    return partition.sampled() > 0
        && partition.keys().stream().allMatch(key -> partition.share(key) <= MAX_QUEUE_KEY_SHARE);
  }

  private static Cure orderedQueue(Loads loads) {
    return new Cure(
        "give the partition to all workers of an ordered queue",
        loads.fullest(),
        "each key keeps its order; it relieves consumers, not the broker, and needs a share group",
        new ShellCommand("config set group", "GROUP", "share.order=key").toString());
  }

  /// The fewest keys that come near the best plan.
  private static int bestPlan(Loads loads) {
    int known = loads.busiest(MOST_PINNED).size();
    double best = loads.fullest();
    for (int i = 1; i <= known; i++) {
      best = Math.min(best, loads.afterPinning(i).fullest());
    }
    for (int i = 1; i <= known; i++) {
      double fullest = loads.afterPinning(i).fullest();
      if (fullest < loads.fullest() && fullest <= best + NEARLY) {
        return i;
      }
    }
    return 0;
  }

  /// Places for the busiest keys: each key whole, to the emptiest partition.
  public Map<RecordKey, Integer> placement(int keys) {
    return Loads.of(traffic).pinned(keys);
  }

  /// Whole per cents, as people say them.
  public static String percent(double share) {
    return String.format(Locale.ROOT, "%.0f %%", 100 * share);
  }

  /// `A`, `A and B`, `A, B and C`.
  private static String listed(List<String> names) {
    String others = String.join(", ", names.subList(0, names.size() - 1));
    return names.size() == 1 ? names.getFirst() : others + " and " + names.getLast();
  }

  /// A key in a sentence.
  private static String name(RecordKey key) {
    String text = key.text();
    return text.length() <= LONGEST_NAME ? text : text.substring(0, LONGEST_NAME) + "…";
  }
}
