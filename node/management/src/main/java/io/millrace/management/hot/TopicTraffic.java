package io.millrace.management.hot;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What came into the partitions of a topic in the last minutes.
///
/// In an answer each figure is an entry, name and value, below the topic's name:
///
/// | name | value |
/// |---|---|
/// | `flights/partitions` | how many the topic has |
/// | `flights/1/in` | bytes that came into partition 1 in the last 5 to 10 minutes |
/// | `flights/1/size` | its bytes on disk |
/// | `flights/1/sampled` | bytes that the keys below are parts of |
/// | `flights/1/error` | the margin of error of each key's bytes |
/// | `flights/1/key/DFW` | bytes of the key, which is written as [RecordKey#encoded] |
///
/// @param partitions how many the topic has
/// @param known those whose leaders have told, in order
public record TopicTraffic(String topic, int partitions, List<PartitionTraffic> known) {

  /// A partition is hot above this many times the even share.
  public static final double HOT = 1.5;

  /// Below so much for each partition a few batches decide which one has the most.
  static final long LEAST_BYTES = 64 << 10;

  /// The largest number that a topic can have here. An answer of another broker that claims more is
  /// none.
  private static final int MOST_PARTITIONS = 1_000_000;

  /// Bytes that came into all known partitions.
  public long bytesIn() {
    return known.stream().mapToLong(PartitionTraffic::bytesIn).sum();
  }

  /// What each partition would get if all got the same.
  public long evenBytes() {
    return known.isEmpty() ? 0 : bytesIn() / known.size();
  }

  /// Whether there was enough traffic to call a partition hot.
  public boolean isEnough() {
    return known.size() > 1 && evenBytes() >= LEAST_BYTES;
  }

  /// The hot partitions, the busiest first.
  public List<PartitionTraffic> hot() {
    long even = evenBytes();
    return known.stream()
        .filter(partition -> isEnough() && isHot(partition.bytesIn(), even))
        .sorted((a, b) -> Long.compare(b.bytesIn(), a.bytesIn()))
        .toList();
  }

  static boolean isHot(long bytesIn, long evenBytes) {
    return bytesIn > HOT * evenBytes;
  }

  /// These figures, and those of partitions that another broker leads.
  TopicTraffic with(TopicTraffic others) {
    Map<Integer, PartitionTraffic> all = new TreeMap<>();
    others.known.forEach(partition -> all.put(partition.partition(), partition));
    known.forEach(partition -> all.put(partition.partition(), partition));
    return new TopicTraffic(topic, partitions, List.copyOf(all.values()));
  }

  /// Writes the figures as entries.
  public void addTo(Map<String, String> entries) {
    entries.put(topic + "/partitions", Integer.toString(partitions));
    for (PartitionTraffic partition : known) {
      String name = topic + "/" + partition.partition() + "/";
      entries.put(name + "in", Long.toString(partition.bytesIn()));
      entries.put(name + "size", Long.toString(partition.size()));
      if (partition.sampled() > 0) {
        entries.put(name + "sampled", Long.toString(partition.sampled()));
        entries.put(name + "error", Long.toString(partition.error()));
      }
      for (KeyTraffic key : partition.keys()) {
        entries.put(name + "key/" + key.key().encoded(), Long.toString(key.bytes()));
      }
    }
  }

  /// Reads what [#addTo] has written, by topic. Names that are not known here are passed over.
  ///
  /// @throws IllegalArgumentException where a figure is none
  public static Map<String, TopicTraffic> read(Map<String, String> entries) {
    Map<String, Draft> drafts = new LinkedHashMap<>();
    entries.forEach((name, value) -> {
      String[] path = name.split("/", 4);
      if (path.length > 1) {
        drafts.computeIfAbsent(path[0], _ -> new Draft()).take(path, Long.parseLong(value));
      }
    });
    Map<String, TopicTraffic> topics = new LinkedHashMap<>();
    drafts.forEach((topic, draft) -> topics.put(topic, draft.traffic(topic)));
    return topics;
  }

  /// A topic that is being read.
  private static final class Draft {
    private int partitions;
    private final Map<Integer, PartitionDraft> known = new TreeMap<>();

    void take(String[] path, long value) {
      if (value < 0) {
        throw new IllegalArgumentException("a negative value");
      }
      if (path.length == 2 && path[1].equals("partitions")) {
        partitions = (int) Math.min(value, MOST_PARTITIONS);
      } else if (path.length > 2) {
        known
            .computeIfAbsent(Integer.parseInt(path[1]), _ -> new PartitionDraft())
            .take(path[2], path.length > 3 ? path[3] : "", value);
      }
    }

    TopicTraffic traffic(String topic) {
      List<PartitionTraffic> all = new ArrayList<>();
      known.forEach((partition, draft) -> all.add(draft.traffic(partition)));
      return new TopicTraffic(topic, Math.max(partitions, all.size()), List.copyOf(all));
    }
  }

  private static final class PartitionDraft {
    private long bytesIn;
    private long size;
    private long sampled;

    /// Older brokers do not report it.
    private long error = Long.MAX_VALUE;

    private final List<KeyTraffic> keys = new ArrayList<>();

    void take(String figure, String key, long value) {
      switch (figure) {
        case "in" -> bytesIn = value;
        case "size" -> size = value;
        case "sampled" -> sampled = value;
        case "error" -> error = value;
        case "key" -> keys.add(new KeyTraffic(RecordKey.decode(key), value));
        default -> {
          // A figure of a later version.
        }
      }
    }

    PartitionTraffic traffic(int partition) {
      keys.sort(KeyTraffic.BUSIEST_FIRST);
      return new PartitionTraffic(
          partition, bytesIn, size, sampled, Math.min(error, sampled), List.copyOf(keys));
    }
  }
}
