package io.millrace.admin.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.balance.Layout.Role;
import io.millrace.metadata.placement.RegionPlacer;
import io.millrace.metadata.placement.ReplicaPeers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.placement.ClusterDescriber;
import org.apache.kafka.metadata.placement.PartitionAssignment;
import org.apache.kafka.metadata.placement.PlacementSpec;
import org.apache.kafka.metadata.placement.ReplicaPlacer;
import org.apache.kafka.metadata.placement.StripedReplicaPlacer;
import org.apache.kafka.metadata.placement.UsableBroker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Large clusters keep the peers of each broker few.
class ReplicaPeersTest {

  /// Brokers take the racks in turn. `-` is no rack.
  private record Cluster(int size, String racks, Set<Integer> fenced) implements ClusterDescriber {
    Cluster(int size, String racks) {
      this(size, racks, Set.of());
    }

    String rack(int id) {
      String[] names = racks.split(" ");
      return names[id % names.length].replace("-", "");
    }

    @Override
    public Iterator<UsableBroker> usableBrokers() {
      return IntStream.range(0, size)
          .mapToObj(id ->
              new UsableBroker(
                  id, Optional.of(rack(id)).filter(it -> !it.isEmpty()), fenced.contains(id)))
          .iterator();
    }

    @Override
    public Uuid defaultDir(int broker) {
      return new Uuid(1, broker);
    }
  }

  private final RegionPlacer placer = new RegionPlacer(new Random(1));

  @ParameterizedTest
  @CsvSource({
    "78, a b c, 3",
    "78, -, 3",
    "12, a b c, 2",
    "10, -, 5",
    "40, a b, 3",
    "40, a b c d e f g h i j, 3",
    "36, eu/a eu/b eu/c us/a us/b us/c ap/a ap/b ap/c, 3"
  })
  void topicsShareFewPeersAndAreExactlyEven(int size, String racks, short factor) {
    Cluster cluster = new Cluster(size, racks);
    List<List<Integer>> placed = new ArrayList<>();
    for (int rounds = 1; rounds <= 5; rounds++) {
      placed.addAll(place(cluster, rounds * size, factor));
    }

    assertThat(peers(placed).getMax()).isLessThanOrEqualTo(ReplicaPeers.MAX);
    assertThat(peers(placed).getMin()).as("brokers that can take over").isGreaterThanOrEqualTo(4);
    assertSpread(cluster, placed);
    List<Integer> leaders = placed.stream().map(List::getFirst).toList();
    for (int id = 0; id < size; id++) {
      assertThat(Collections.frequency(leaders, id)).isEqualTo(15);
      assertThat(held(placed, id)).isEqualTo(15 * factor);
    }
  }

  @ParameterizedTest
  @CsvSource({"77, a b c", "40, a a b c", "46, a a a a a a a a a a b c", "31, a b c d"})
  void unequalRacksAreEvenInThemselves(int size, String racks) {
    Cluster cluster = new Cluster(size, racks);

    List<List<Integer>> placed = place(cluster, 30 * size, 3);

    assertSpread(cluster, placed);
    assertThat(peers(placed).getAverage()).isLessThanOrEqualTo(ReplicaPeers.MAX);
    for (String rack : racks.split(" ")) {
      IntSummaryStatistics held = held(placed, size, id -> cluster.rack(id).equals(rack));
      assertThat((double) held.getMax()).as(rack).isLessThan(1.15 * held.getAverage());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "31, a b c",
    "12, a b c",
    "10, a b c",
    "14, a b c",
    "12, a b",
    "21, a b",
    "31, a b c d",
    "24, a a b c",
    "20, a b c d e f g h i j"
  })
  void aLostRackLeavesTheBusiestBrokerNoMoreLeadersThanInKafka(int size, String racks) {
    Cluster cluster = new Cluster(size, racks);
    for (short factor = 2; factor <= 3; factor++) {
      for (int partitions : List.of(1, 12, size, 10 * size)) {
        var topic = new PlacementSpec(0, partitions, factor);
        assertThat(mostLeadersWithoutARack(RegionPlacer::new, cluster, topic))
            .as("%d replicas, topics of %d partitions", factor, partitions)
            .isLessThanOrEqualTo(
                mostLeadersWithoutARack(StripedReplicaPlacer::new, cluster, topic));
      }
    }
  }

  /// The sum over two seeds, with about 10 partitions per broker.
  private static int mostLeadersWithoutARack(
      Function<Random, ReplicaPlacer> placers, Cluster cluster, PlacementSpec topic) {
    List<String> racks = IntStream.range(0, cluster.size()).mapToObj(cluster::rack).toList();
    int sum = 0;
    for (int seed = 0; seed < 2; seed++) {
      ReplicaPlacer placer = placers.apply(new Random(seed));
      List<PartitionAssignment> placed = new ArrayList<>();
      while (placed.size() < 10 * cluster.size()) {
        placed.addAll(placer.place(topic, cluster).assignments());
      }
      int most = 0;
      for (String lost : Set.copyOf(racks)) {
        int[] leaders = new int[cluster.size()];
        for (PartitionAssignment partition : placed) {
          int leader =
              partition.replicas().stream()
                  .filter(id -> !racks.get(id).equals(lost))
                  .findFirst()
                  .orElseThrow();
          most = Math.max(most, ++leaders[leader]);
        }
      }
      sum += most;
    }
    return sum;
  }

  @Test
  void smallTopicsUseAllRacksAndBrokers() {
    Cluster cluster = new Cluster(78, "a b c");
    List<List<Integer>> placed = new ArrayList<>();
    for (int topic = 0; topic < 300; topic++) {
      List<List<Integer>> partitions = place(cluster, 6, 3);
      assertThat(partitions.stream().flatMap(List::stream).distinct().count()).isGreaterThan(14);
      assertThat(partitions.stream().map(it -> cluster.rack(it.getFirst())).distinct()).hasSize(3);
      placed.addAll(partitions);
    }

    assertThat(peers(placed).getMax()).isLessThanOrEqualTo(ReplicaPeers.MAX);
    assertThat(held(placed, 78, _ -> true).getMin()).isGreaterThan(40);
  }

  @Test
  void aFencedBrokerIsUsedOnlyForTheSpreadOverRacks() {
    Set<Integer> fenced = Set.of(0, 1, 4, 7, 10);
    Cluster cluster = new Cluster(12, "a b c", fenced);

    List<List<Integer>> placed = place(cluster, 48, 3);

    assertSpread(cluster, placed);
    assertThat(held(placed, 0)).isZero();
    assertThat(placed).extracting(List::getFirst).doesNotContainAnyElementsOf(fenced);
  }

  @ParameterizedTest
  @CsvSource({
    "36, 39, a b c, 8",
    "24, 48, a b c, 8",
    "48, 24, a b c, 8",
    "24, 48, -, 15",
    "39, 36, -, 12"
  })
  void resizingKeepsPeersFew(int from, int to, String racks, double averagePeers) {
    Cluster cluster = new Cluster(Math.max(from, to), racks);
    List<List<Integer>> before = place(new Cluster(from, racks), 20 * from, 3);

    List<List<Integer>> after =
        balance(cluster, before, id -> id < to ? Role.OPEN : Role.DRAINED, _ -> 0L);

    assertSpread(cluster, after);
    IntSummaryStatistics held = held(after, to, _ -> true);
    assertThat(held.getMax() - held.getMin()).isLessThanOrEqualTo(1);
    assertThat(peers(after).getAverage()).isLessThan(averagePeers);
  }

  @Test
  void eveningOutBytesKeepsPeersFew() {
    Cluster cluster = new Cluster(39, "a b c");
    List<List<Integer>> before = place(cluster, 400, 3);
    Random sizes = new Random(1);

    List<List<Integer>> after =
        balance(cluster, before, _ -> Role.OPEN, _ -> (long) (1e9 * sizes.nextExponential()));

    assertThat(after).isNotEqualTo(before);
    assertThat(peers(after).getAverage()).isLessThan(ReplicaPeers.MAX);
  }

  private List<List<Integer>> place(Cluster cluster, int partitions, int factor) {
    return placer
        .place(new PlacementSpec(0, partitions, (short) factor), cluster)
        .assignments()
        .stream()
        .map(PartitionAssignment::replicas)
        .toList();
  }

  private static List<List<Integer>> balance(
      Cluster cluster,
      List<List<Integer>> placed,
      IntFunction<Role> role,
      IntFunction<Long> bytes) {
    var brokers =
        IntStream.range(0, cluster.size())
            .mapToObj(id -> new Layout.Broker(id, cluster.rack(id), role.apply(id)))
            .toList();
    var partitions =
        IntStream.range(0, placed.size())
            .mapToObj(i ->
                new Layout.Placement(
                    new TopicPartition("orders", i), placed.get(i), bytes.apply(i)))
            .toList();
    List<List<Integer>> after = new ArrayList<>(placed);
    Balancer.plan(new Layout(brokers, partitions), Goals.ALL)
        .changes()
        .forEach(change -> after.set(change.partition().partition(), change.to()));
    return after;
  }

  private static void assertSpread(Cluster cluster, List<List<Integer>> placed) {
    IntFunction<String> region = id -> cluster.rack(id).split("/")[0];
    long regions = IntStream.range(0, cluster.size()).mapToObj(region).distinct().count();
    for (List<Integer> replicas : placed) {
      assertThat(replicas).doesNotHaveDuplicates();
      assertThat(replicas.stream().map(region::apply).distinct().count())
          .isEqualTo(Math.min(regions, replicas.size()));
    }
  }

  private static int held(List<List<Integer>> placed, int broker) {
    return (int) placed.stream().filter(replicas -> replicas.contains(broker)).count();
  }

  private static IntSummaryStatistics held(
      List<List<Integer>> placed, int brokers, IntPredicate selected) {
    return IntStream.range(0, brokers)
        .filter(selected)
        .map(id -> held(placed, id))
        .summaryStatistics();
  }

  /// Any replica may become the leader, so followers are peers of each other too.
  private static IntSummaryStatistics peers(List<List<Integer>> placed) {
    return placed.stream()
        .flatMap(List::stream)
        .distinct()
        .mapToInt(id ->
            (int)
                    placed.stream()
                        .filter(it -> it.contains(id))
                        .flatMap(List::stream)
                        .distinct()
                        .count()
                - 1)
        .summaryStatistics();
  }
}
