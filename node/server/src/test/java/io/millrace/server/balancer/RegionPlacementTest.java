package io.millrace.server.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.balance.Balancer;
import io.millrace.admin.balance.Goals;
import io.millrace.admin.balance.Layout;
import io.millrace.admin.balance.Plan;
import io.millrace.metadata.image.TestImages;
import io.millrace.metadata.placement.LeaderPlanner;
import io.millrace.metadata.placement.RegionPlacer;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.metadata.placement.ClusterDescriber;
import org.apache.kafka.metadata.placement.PartitionAssignment;
import org.apache.kafka.metadata.placement.PlacementSpec;
import org.apache.kafka.metadata.placement.StripedReplicaPlacer;
import org.apache.kafka.metadata.placement.UsableBroker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegionPlacementTest {
  /// By broker id.
  private static final List<String> RACKS =
      List.of("eu/a", "eu/a", "eu/b", "eu/c", "us/a", "us/b", "ap/a", "ap/b");

  private record Cluster(List<String> racks, Set<Integer> fenced) implements ClusterDescriber {
    @Override
    public Iterator<UsableBroker> usableBrokers() {
      return IntStream.range(0, racks.size())
          .mapToObj(id -> new UsableBroker(id, Optional.of(racks.get(id)), fenced.contains(id)))
          .iterator();
    }

    @Override
    public Uuid defaultDir(int broker) {
      return new Uuid(1, broker);
    }
  }

  @ParameterizedTest
  @ValueSource(shorts = {2, 3, 4, 5, 6})
  void newPartitionsSpanRegionsAndZonesEvenDuringAnOutage(short factor) {
    var placed =
        new RegionPlacer(new Random(1))
            .place(new PlacementSpec(0, 24, factor), new Cluster(RACKS, Set.of(6, 7)));

    assertThat(placed.assignments())
        .hasSize(24)
        .extracting(PartitionAssignment::replicas)
        .allSatisfy(RegionPlacementTest::assertSpread)
        .extracting(List::getFirst)
        .containsOnly(0, 1, 2, 3, 4, 5);
  }

  @Test
  void plainRacksGetKafkasPlacement() {
    var cluster = new Cluster(List.of("a", "a", "b", "c"), Set.of());
    var spec = new PlacementSpec(0, 12, (short) 3);

    assertThat(new RegionPlacer(new Random(1)).place(spec, cluster))
        .isEqualTo(new StripedReplicaPlacer(new Random(1)).place(spec, cluster));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 5})
  void theBalancerSpreadsReplicasAndKeepsLeadersInThePreferredRegion(int factor) {
    Plan plan = balance(Collections.nCopies(12, IntStream.range(0, factor).boxed().toList()));
    List<List<Integer>> balanced = plan.changes().stream().map(Plan.Change::to).toList();

    assertThat(balanced)
        .hasSize(12)
        .allSatisfy(RegionPlacementTest::assertSpread)
        .extracting(List::getFirst)
        .containsOnly(6, 7);
    assertThat(balance(balanced).changes()).isEmpty();
  }

  @Test
  void onlyInSyncReplicasOfSettledPartitionsBecomeLeaders() {
    MetadataDelta delta = new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
    for (int id : List.of(0, 4)) {
      delta.replay(
          new RegisterBrokerRecord().setBrokerId(id).setRack(RACKS.get(id)).setFenced(false));
    }
    delta.replay(new TopicRecord().setName("orders").setTopicId(Uuid.ONE_UUID));
    delta.replay(ledInUs(0, 4, 0));
    delta.replay(ledInUs(1, 0, 4));
    delta.replay(ledInUs(2, 0, 4).setIsr(List.of(4)));
    delta.replay(ledInUs(3, 4, 0).setRemovingReplicas(List.of(4)));
    delta.replay(ledInUs(4, 0, 4).setLeader(0));

    var planner =
        new LeaderPlanner(
            delta.apply(MetadataProvenance.EMPTY),
            Map.of("preferred.leader.region", "eu"),
            true,
            Set.of(),
            (_, _) -> false);
    var plan = planner.byRegion();

    assertThat(plan.reorders()).isEqualTo(Map.of(new TopicPartition("orders", 0), List.of(0, 4)));
    assertThat(plan.elections()).containsExactly(new TopicPartition("orders", 1));
  }

  private static PartitionRecord ledInUs(int index, Integer... replicas) {
    return TestImages.partition(Uuid.ONE_UUID, index, replicas).setLeader(4);
  }

  private static Plan balance(List<List<Integer>> replicas) {
    var brokers =
        IntStream.range(0, RACKS.size())
            .mapToObj(id -> new Layout.Broker(id, RACKS.get(id), Layout.Role.OPEN))
            .toList();
    var partitions =
        IntStream.range(0, replicas.size())
            .mapToObj(i ->
                new Layout.Placement(
                    new TopicPartition("orders", i), replicas.get(i), 0, 5_000_000))
            .toList();
    return Balancer.plan(
        new Layout(brokers, partitions).withTopicSettings(Map.of("orders", "ap"), Set.of()),
        Goals.ALL);
  }

  private static void assertSpread(List<Integer> replicas) {
    List<String> racks = replicas.stream().map(RACKS::get).toList();
    assertThat(racks).doesNotHaveDuplicates();
    for (String region : List.of("eu", "us", "ap")) {
      assertThat(racks)
          .filteredOn(rack -> rack.startsWith(region))
          .hasSizeBetween(racks.size() / 3, Math.ceilDiv(racks.size(), 3));
    }
  }
}
