package io.millrace.simulation;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static io.millrace.simulation.SteadyCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.cluster.SimulatedNode;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The failures of `MonthModelTest` on a simulated cluster in three zones, with four disks per
/// broker: real controllers, balancer and brokers, with the default timeouts for failovers.
///
/// Each failure follows the recovery from the previous one, the countdown and the checkpoint
/// interval that detects a dead idle disk are short, and the partitions are empty. So it measures
/// the failovers, which the model omits, but no copying.
@ExtendWith(InRunLoader.class)
class MonthTest {
  private static final int NODES = Integer.getInteger("simulation.nodes", 78);
  private static final int PARTITIONS = 2 * NODES;
  private static final int COUNTDOWN_SECONDS = 3;
  private static final long SAMPLE_NANOS = SECOND / 100;
  private static final double MONTH_NANOS = 30 * 86_400.0 * SECOND;

  /// The partitions on each broker's dead disk, until they have moved.
  private final Map<Integer, Set<Integer>> onDeadDisk = new HashMap<>();

  private SteadyCluster stage;
  private long unwritableNanos;

  @Test
  void aMonthsFailuresNeedNoOperator() {
    stage =
        new SteadyCluster(
            1,
            NODES,
            Map.of(
                "balancer.mode", "repair",
                "balancer.repair.after.ms", COUNTDOWN_SECONDS + "000",
                "replica.high.watermark.checkpoint.interval.ms", "250",
                "log.dirs", "/data1,/data2,/data3,/data4",
                "metadata.log.dir", "/data"));
    List<SimulatedNode> nodes = stage.cluster.nodes();
    nodes.forEach(node -> node.configure(Map.of("broker.rack", "zone-" + node.id() % 3)));
    stage.start().makeTopic(PARTITIONS);
    run(3);

    // Nobody replaces a voter, so only other nodes die for good.
    for (int failure = 0; failure < 8; failure++) {
      SimulatedNode node = nodes.get(5 + failure * (1 + (NODES - 13) / 24 * 3));
      if (failure % 4 == 0 || failure == 2) {
        node.powerOff();
      } else {
        loseDisk(node);
      }
      awaitThreeCopies();
      report("failure " + failure);
    }

    Map<Integer, List<Integer>> repaired = assignment();
    List<SimulatedNode> zone = nodes.stream().filter(it -> it.isUp() && it.id() % 3 == 0).toList();
    zone.forEach(SimulatedNode::powerOff);
    run(4 * COUNTDOWN_SECONDS);
    zone.forEach(SimulatedNode::start);
    awaitThreeCopies();
    report("the zone's outage");

    for (SimulatedNode node : nodes.stream().filter(SimulatedNode::isUp).toList()) {
      node.stop();
      await("the shutdown of " + node.name(), () -> !node.isUp());
      node.start();
      await("the start of " + node.name(), node::isReady);
      awaitThreeCopies();
    }
    report("the rolling restart");
    assertThat(assignment()).isEqualTo(repaired);
    assertThat(availabilityPercent()).isGreaterThan(99.999);
  }

  private void loseDisk(SimulatedNode node) {
    Path directory = Path.of("/data1");
    Set<Integer> held = new TreeSet<>();
    for (Path file : node.machine().disk().filesBelow(directory)) {
      String folder = file.getName(1).toString();
      if (folder.matches(TOPIC + "-\\d+")) {
        held.add(Integer.parseInt(folder.substring(TOPIC.length() + 1)));
      }
    }
    assertThat(held).isNotEmpty();
    onDeadDisk.put(node.id(), held);
    node.machine().disk().faults().die(directory);
  }

  private void awaitThreeCopies() {
    await(
        "three copies of each partition",
        () ->
            partitions().entrySet().stream()
                .allMatch(it ->
                    it.getValue().replicas.length == 3
                        && it.getValue().isr.length == 3
                        && isWritable(it.getKey(), it.getValue())));
    onDeadDisk.clear();
  }

  /// A write with `acks=all` waits for a failed replica until it has left the ISR.
  private boolean isWritable(int index, PartitionRegistration partition) {
    return partition.hasLeader()
        && partition.isr.length >= 2
        && Arrays.stream(partition.isr)
            .allMatch(broker ->
                stage.cluster.nodes().get(broker - 1).isUp()
                    && !onDeadDisk.getOrDefault(broker, Set.of()).contains(index));
  }

  private void run(int seconds) {
    long end = stage.world.nanos() + seconds * SECOND;
    await("the end of a pause", () -> stage.world.nanos() >= end);
  }

  private void await(String description, BooleanSupplier condition) {
    long end = stage.world.nanos() + 120 * SECOND;
    while (!condition.getAsBoolean()) {
      assertThat(stage.world.nanos()).as(description).isLessThan(end);
      partitions()
          .forEach(
              (index, state) -> unwritableNanos += isWritable(index, state) ? 0 : SAMPLE_NANOS);
      stage.world.runFor(SAMPLE_NANOS);
    }
  }

  private double availabilityPercent() {
    return 100 - 100 * unwritableNanos / MONTH_NANOS / PARTITIONS;
  }

  private void report(String event) {
    System.out.printf(
        "after %s, at %d s: a partition was unwritable for %.2f s on average, %.5f %% available%n",
        event,
        stage.world.nanos() / SECOND,
        (double) unwritableNanos / SECOND / PARTITIONS,
        availabilityPercent());
  }

  private Map<Integer, List<Integer>> assignment() {
    Map<Integer, List<Integer>> replicas = new TreeMap<>();
    partitions().forEach((index, state) -> replicas.put(index, Replicas.toList(state.replicas)));
    return replicas;
  }

  private Map<Integer, PartitionRegistration> partitions() {
    return Objects.requireNonNull(stage.cluster.image()).topics().getTopic(TOPIC).partitions();
  }
}
