package io.millrace.console.figures;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Predicate;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/// The topics of one image, sorted and counted once for all calls. Immutable.
///
/// @param names the shortest first
/// @param ofBrokers the replicas of all topics, by broker
public record TopicShapes(
    TopicsImage source,
    List<Shape> byName,
    SequencedSet<String> names,
    Map<Integer, Tally> ofBrokers) {

  /// @param replicas of the partition that has most
  /// @param notInSync partitions that lack an in-sync replica
  public record Shape(String name, int partitions, int replicas, int notInSync, int leaderless) {

    public static Shape of(TopicImage topic) {
      int replicas = 0;
      int notInSync = 0;
      int leaderless = 0;
      for (PartitionRegistration partition : topic.partitions().values()) {
        replicas = Math.max(replicas, partition.replicas.length);
        notInSync += partition.isr.length < partition.replicas.length ? 1 : 0;
        leaderless += partition.leader < 0 ? 1 : 0;
      }
      return new Shape(topic.name(), topic.partitions().size(), replicas, notInSync, leaderless);
    }

    public boolean isWhole() {
      return notInSync == 0 && leaderless == 0;
    }
  }

  /// The replicas of one broker.
  public record Tally(int leads, int replicas, int notInSync) {

    public static final Tally NONE = new Tally(0, 0, 0);

    private Tally plus(Tally more) {
      return new Tally(leads + more.leads, replicas + more.replicas, notInSync + more.notInSync);
    }
  }

  static TopicShapes of(TopicsImage image) {
    List<Shape> byName =
        image.topicsByName().values().stream()
            .map(Shape::of)
            .sorted(Comparator.comparing(Shape::name))
            .toList();
    List<String> names =
        byName.stream().map(Shape::name).sorted(Comparator.comparingInt(String::length)).toList();
    return new TopicShapes(image, byName, new LinkedHashSet<>(names), tally(image, _ -> true));
  }

  /// An image keeps this very object until a topic changes; `equals` would compare all topics.
  @SuppressWarnings("ReferenceEquality")
  boolean isOf(TopicsImage image) {
    return source == image;
  }

  /// The replicas of some topics, by broker.
  public Map<Integer, Tally> ofBrokers(Predicate<String> seen) {
    return tally(source, seen);
  }

  private static Map<Integer, Tally> tally(TopicsImage image, Predicate<String> seen) {
    Map<Integer, Tally> tallies = new HashMap<>();
    for (TopicImage topic : image.topicsByName().values()) {
      if (seen.test(topic.name())) {
        topic.partitions().values().forEach(partition -> count(partition, tallies));
      }
    }
    return tallies;
  }

  private static void count(PartitionRegistration partition, Map<Integer, Tally> tallies) {
    for (int replica : partition.replicas) {
      int leads = partition.leader == replica ? 1 : 0;
      int notInSync = Replicas.contains(partition.isr, replica) ? 0 : 1;
      tallies.merge(replica, new Tally(leads, 1, notInSync), Tally::plus);
    }
  }
}
