package io.millrace.server.changes;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicDelta;
import org.apache.kafka.image.TopicsDelta;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/// Changes of who is in sync, such as `orders-0: ISR from [1, 2] to [1], broker 2 lags behind`.
///
/// A broker that comes or goes changes thousands of partitions at once: of more than [#MOST_ALIKE]
/// for the same reason, one line has the number and the first. Clients wait for the same cores just
/// then, so only the partitions that are named get a text.
final class IsrChanges {

  static final int MOST_ALIKE = 5;

  private static final String UNCHANGED = "";

  private IsrChanges() {}

  private record Change(
      String topic, int index, PartitionRegistration before, PartitionRegistration now) {

    @Override
    public String toString() {
      return topic + "-" + index + ": ISR from " + sorted(before.isr) + " to " + sorted(now.isr);
    }
  }

  /// @param leader whose partitions are told of
  static List<String> lines(TopicsDelta topics, MetadataImage image, int leader, Lags lags) {
    Map<String, List<Change>> byReason = new LinkedHashMap<>();
    for (TopicDelta topic : topics.changedTopics().values()) {
      topic
          .partitionChanges()
          .forEach((index, now) -> {
            PartitionRegistration before =
                now.leader == leader ? topic.image().partitions().get(index) : null;
            if (before != null) {
              Change change = new Change(topic.name(), index, before, now);
              byReason
                  .computeIfAbsent(reason(change, image, lags), _ -> new ArrayList<>())
                  .add(change);
            }
          });
    }
    byReason.remove(UNCHANGED);
    List<String> lines = new ArrayList<>();
    byReason.forEach((reason, alike) -> {
      if (alike.size() <= MOST_ALIKE) {
        alike.forEach(change -> lines.add(change + ", " + reason));
      } else {
        lines.add(
            "the ISR of "
                + alike.size()
                + " partitions changed, "
                + reason
                + "; the first is "
                + alike.getFirst());
      }
    });
    return lines;
  }

  /// [#UNCHANGED] where the same brokers are in sync.
  private static String reason(Change change, MetadataImage image, Lags lags) {
    int[] from = change.before.isr;
    PartitionRegistration now = change.now;
    StringJoiner reasons = new StringJoiner(", ");
    for (int broker : sortedWithout(from, now.isr)) {
      reasons.add("broker " + broker + leaving(broker, change, image, lags));
    }
    for (int broker : sortedWithout(now.isr, from)) {
      reasons.add("broker " + broker + (broker == now.leader ? " leads" : " has caught up"));
    }
    return reasons.toString();
  }

  private static int[] sortedWithout(int[] brokers, int[] others) {
    int[] left = Replicas.copyWithout(brokers, others);
    if (left.length > 1) {
      Arrays.sort(left);
    }
    return left;
  }

  private static String leaving(int broker, Change change, MetadataImage image, Lags lags) {
    BrokerRegistration registration = image.cluster().broker(broker);
    if (registration == null) {
      return " is gone";
    } else if (registration.inControlledShutdown()) {
      return " stops";
    } else if (registration.fenced()) {
      return " is fenced";
    } else if (!Replicas.contains(change.now.replicas, broker)) {
      return " is no longer a replica";
    } else if (!registration.hasOnlineDir(change.now.directory(broker))) {
      return " has lost its log directory";
    }
    // Where thousands of partitions change, the broker's own record can come in a later image.
    return lags.foundSince(
            new TopicPartition(change.topic, change.index), change.before.partitionEpoch)
        ? " lags behind"
        : " was removed by the controller";
  }

  private static List<Integer> sorted(int[] brokers) {
    return Arrays.stream(brokers).sorted().boxed().toList();
  }
}
