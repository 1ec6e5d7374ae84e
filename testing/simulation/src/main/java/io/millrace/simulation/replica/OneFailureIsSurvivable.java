package io.millrace.simulation.replica;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.cluster.SimulatedNode;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/// The replicas that can be elected without a loss, in sync or eligible, are never reduced to one
/// broker, zone or region by the removal of a replica that could have kept up. The cluster's own
/// faults decide that, by Kafka's timeouts, and not the product's view of the replica.
///
/// Zones and regions are not checked with `min.insync.racks`: such a partition commits nothing in a
/// single region, which [CommittedInRegions] checks.
public final class OneFailureIsSurvivable {
  private final IntPredicate couldKeepUp;
  private final boolean checksLocations;
  private MetadataImage last = MetadataImage.EMPTY;
  private int rollbacks;

  /// @param couldKeepUp by broker id, at this moment
  public OneFailureIsSurvivable(IntPredicate couldKeepUp, boolean checksLocations) {
    this.couldKeepUp = couldKeepUp;
    this.checksLocations = checksLocations;
  }

  /// Compares the node's metadata with the newest that any node had before.
  public void check(SimulatedNode node, MetadataImage image) {
    if (node.rollbacks() > rollbacks) {
      rollbacks = node.rollbacks();
      last = MetadataImage.EMPTY;
    }
    if (image.offset() <= last.offset()) {
      return;
    }
    for (TopicImage topic : image.topics().topicsById().values()) {
      topic
          .partitions()
          .forEach((index, after) -> {
            PartitionRegistration before = last.topics().getPartition(topic.id(), index);
            if (before != null && before.partitionEpoch != after.partitionEpoch) {
              check(new TopicPartition(topic.name(), index), before, after, image);
            }
          });
    }
    last = image;
  }

  private void check(
      TopicPartition partition,
      PartitionRegistration before,
      PartitionRegistration after,
      MetadataImage image) {
    int[] removed = Replicas.copyWithout(before.isr, electable(after));
    // An image may combine a valid removal with a later failure of another replica.
    if (removed.length == 0
        || !IntStream.of(removed)
            .allMatch(id ->
                Replicas.contains(after.replicas, id)
                    && image.cluster().broker(id) != null
                    && couldKeepUp.test(id))) {
      return;
    }
    List<IntFunction<?>> domains =
        checksLocations
            ? List.of(id -> id, id -> rack(image, id), id -> rack(image, id).split("/", -1)[0])
            : List.of(id -> id);
    for (IntFunction<?> domain : domains) {
      if (count(electable(before), domain) > 1 && count(electable(after), domain) < 2) {
        throw new InvariantBroken(
                OneFailureIsSurvivable.class,
                "%s removed %s, which could keep up, and one failure can now lose records: %s"
                    .formatted(partition, Arrays.toString(removed), after))
            .at(partition);
      }
    }
  }

  private static int[] electable(PartitionRegistration state) {
    return IntStream.concat(IntStream.of(state.isr), IntStream.of(state.elr)).toArray();
  }

  /// A broker without a rack has no known location.
  private static long count(int[] brokers, IntFunction<?> domain) {
    return IntStream.of(brokers).mapToObj(domain).filter(it -> !it.equals("")).distinct().count();
  }

  private static String rack(MetadataImage image, int broker) {
    return image.cluster().broker(broker) instanceof BrokerRegistration it
        ? it.rack().orElse("")
        : "";
  }
}
