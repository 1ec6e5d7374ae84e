package io.millrace.metadata.limit;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// The use of each prefix that has limits, updated one topic at a time. A topic counts for every
/// prefix of its name. Confined to one thread.
public final class PrefixUsage {

  private final NavigableMap<String, Prefix> prefixes = new TreeMap<>();
  private final Map<String, Footprint> topics = new HashMap<>();

  public PrefixUsage(Map<String, PrefixLimit> limits) {
    limits.forEach((name, limit) -> prefixes.put(name, new Prefix(name, limit)));
  }

  /// Counts all topics of an image.
  ///
  /// @param properties this node's static configuration
  public static PrefixUsage of(MetadataImage image, Map<String, ?> properties) {
    var usage = new PrefixUsage(PrefixLimit.TABLE.rows(image));
    if (usage.prefixes.isEmpty()) {
      return usage;
    }
    var configs = image.configs();
    var defaults =
        new Footprint.Defaults(
            configs.configMapForResource(new ConfigResource(ConfigResource.Type.BROKER, "")),
            properties);
    for (TopicImage topic : image.topics().topicsByName().values()) {
      if (usage.covers(topic.name())) {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
        usage.put(
            topic.name(),
            Footprint.of(
                topic.partitions().size(),
                index -> Objects.requireNonNull(topic.partitions().get(index)),
                defaults.replicaBytes(configs.configMapForResource(resource))));
      }
    }
    return usage;
  }

  /// Sorted by name.
  public Collection<Prefix> prefixes() {
    return prefixes.values();
  }

  /// The prefixes of a topic's name, longest first.
  public List<Prefix> prefixesOf(String topic) {
    List<Prefix> found = new ArrayList<>();
    for (String rest = topic;
        prefixes.floorEntry(rest) instanceof Map.Entry<String, Prefix> next; ) {
      int common = 0;
      String name = next.getKey();
      while (common < Math.min(name.length(), rest.length())
          && name.charAt(common) == rest.charAt(common)) {
        common++;
      }
      if (common == name.length()) {
        found.add(next.getValue());
        common--;
      }
      rest = rest.substring(0, common);
    }
    return found;
  }

  public boolean covers(String topic) {
    return !prefixesOf(topic).isEmpty();
  }

  /// [Footprint#NONE] unless the topic exists under a limit.
  public Footprint get(String topic) {
    return topics.getOrDefault(topic, Footprint.NONE);
  }

  public void put(String topic, Footprint after) {
    Footprint before = get(topic);
    prefixesOf(topic).forEach(prefix -> prefix.replace(topic, before, after));
    if (after.replicas().isEmpty()) {
      topics.remove(topic);
    } else {
      topics.put(topic, after);
    }
  }

  /// Why a topic must not change like this, or null. A limit refuses only a change that ends beyond
  /// it and makes its own measure worse.
  public @Nullable String refusal(String topic, Footprint after) {
    List<String> reasons = new ArrayList<>();
    prefixesOf(topic).forEach(prefix -> prefix.addRefusals(topic, get(topic), after, reasons));
    return reasons.isEmpty() ? null : String.join(" ", reasons);
  }

  /// One prefix with its limits and its totals.
  public static final class Prefix {
    private final String name;
    private final PrefixLimit limit;
    private long partitions;
    private BigInteger diskBytes = BigInteger.ZERO;
    private final SortedSet<String> unlimited = new TreeSet<>();
    private final SortedSet<String> belowMinReplicas = new TreeSet<>();

    private Prefix(String name, PrefixLimit limit) {
      this.name = name;
      this.limit = limit;
    }

    public String name() {
      return name;
    }

    public PrefixLimit limit() {
      return limit;
    }

    public long partitions() {
      return partitions;
    }

    /// Without the topics whose retention is unlimited.
    public long diskBytes() {
      return diskBytes.min(BigInteger.valueOf(Long.MAX_VALUE)).longValue();
    }

    public int unlimitedTopics() {
      return unlimited.size();
    }

    /// 0 without that limit.
    public int minReplicas() {
      return Objects.requireNonNullElse(limit.minReplicas(), 0);
    }

    private void replace(String topic, Footprint before, Footprint after) {
      partitions += after.replicas().size() - before.replicas().size();
      diskBytes = diskBytes.add(after.diskBytes()).subtract(before.diskBytes());
      unlimited.remove(topic);
      belowMinReplicas.remove(topic);
      if (after.isUnlimited()) {
        unlimited.add(topic);
      }
      if (after.replicas().stream().anyMatch(count -> count < minReplicas())) {
        belowMinReplicas.add(topic);
      }
    }

    private void addRefusals(String topic, Footprint before, Footprint after, List<String> out) {
      int added = after.replicas().size() - before.replicas().size();
      if (limit.maxPartitions() instanceof Long max && added > 0 && partitions + added > max) {
        out.add(
            "The prefix '%s' has the limit max_partitions=%s and uses %s. Topic %s would add %s."
                .formatted(name, max, partitions, topic, added));
      }
      for (int index = 0; index < after.replicas().size(); index++) {
        int count = after.replicas().get(index);
        if (count < minReplicas()
            && (index >= before.replicas().size() || count < before.replicas().get(index))) {
          out.add(
              "The prefix '%s' has the limit min_replicas=%s. Partition %s of topic %s would have %s."
                  .formatted(name, minReplicas(), index, topic, count));
          break;
        }
      }
      if (limit.maxDiskBytes() instanceof Long max
          && diskExcess(max, before, after) instanceof String excess) {
        out.add(
            "The prefix '%s' has the limit max_disk_bytes=%s and uses %s. Topic %s %s"
                .formatted(name, max, diskBytes, topic, excess));
      }
    }

    private @Nullable String diskExcess(long max, Footprint before, Footprint after) {
      if (after.isUnlimited()) {
        return before.isUnlimited() && after.totalReplicas() <= before.totalReplicas()
            ? null
            : "would have no size limit. Set its retention.bytes, even if it is compacted.";
      }
      BigInteger added = after.diskBytes().subtract(before.diskBytes());
      return before.isUnlimited()
              || added.signum() <= 0
              || diskBytes.add(added).compareTo(BigInteger.valueOf(max)) <= 0
          ? null
          : "would add %s, at %s bytes of retention for each of its %s replicas."
              .formatted(added, after.replicaBytes(), after.totalReplicas());
    }

    /// One clause for each limit that the prefix is beyond.
    public List<String> violations() {
      List<String> found = new ArrayList<>();
      if (limit.maxPartitions() instanceof Long max && partitions > max) {
        found.add("max_partitions=" + max + ", but it uses " + partitions);
      }
      if (!belowMinReplicas.isEmpty()) {
        found.add("min_replicas=" + minReplicas() + ", but " + have(belowMinReplicas) + " fewer");
      }
      if (limit.maxDiskBytes() instanceof Long max) {
        if (diskBytes.compareTo(BigInteger.valueOf(max)) > 0) {
          found.add("max_disk_bytes=" + max + ", but it uses " + diskBytes);
        }
        if (!unlimited.isEmpty()) {
          found.add("max_disk_bytes=" + max + ", but " + have(unlimited) + " no size limit");
        }
      }
      return found;
    }

    private static String have(SortedSet<String> topics) {
      return topics.size() == 1
          ? "topic " + topics.first() + " has"
          : "topic " + topics.first() + " and " + (topics.size() - 1) + " more have";
    }
  }
}
