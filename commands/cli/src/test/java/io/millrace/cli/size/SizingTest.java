package io.millrace.cli.size;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.budget.ProducerBudget;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Places the replicas of random plans, and adds up the load of each disk and node.
class SizingTest {
  private static final double ROUNDING = 1 + 1e-9;

  @Test
  void everyPlanIsFeasible() {
    var random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      Workload workload = workload(random);
      Hardware hardware = hardware(random);
      if (i % 2 == 0 && hardware.heapGb > 0.1) {
        workload.producers = (int) logUniform(random, 1, 1e4);
        workload.consumers = (int) logUniform(random, 100, 1e4);
      }
      if (i % 10 == 0) {
        workload.ordersPerMinute = 30 * workload.inputPerSecond();
        workload.commitIntervalMs = i % 20 == 0 ? 0 : 100;
      }
      assertFeasible("plan " + i, Sizing.of(workload, hardware, random.nextBoolean()));
    }
  }

  private static void assertFeasible(String name, Sizing plan) {
    Workload workload = plan.workload();
    Hardware hardware = plan.hardware();
    int nodes = (int) plan.nodes();
    assertThat(nodes).as(name).isGreaterThanOrEqualTo(workload.replicas);
    assertThat(nodes % hardware.zones).as(name).isZero();
    assertThat(plan.partitions()).as(name).isGreaterThanOrEqualTo(workload.minPartitions);

    // Consecutive replicas go to different nodes and zones.
    int[] byNode = new int[nodes];
    int[] byDisk = new int[nodes * hardware.disks];
    for (int replica = 0; replica < plan.partitions() * workload.replicas; replica++) {
      int node = replica % nodes;
      byDisk[node * hardware.disks + byNode[node]++ % hardware.disks]++;
    }
    int onNode = IntStream.of(byNode).max().orElseThrow();
    int onDisk = IntStream.of(byDisk).max().orElseThrow();
    double rate = workload.bytesPerSecond() / plan.partitions();
    double bytes = workload.localBytes(plan.tiered()) / plan.partitions();
    assertFits(name + " partition", rate, workload.partitionMbPerSecond * 1e6);
    assertFits(name + " disk space", onDisk * bytes, 0.8 * hardware.diskTb * 1e12);
    double journal = plan.journal().bytesPerSecond() / plan.partitions() / workload.replicas;
    assertFits(
        name + " disk writes", onDisk * (rate + journal), 0.6 * hardware.diskMbPerSecond * 1e6);
    assertFits(name + " network in", onNode * rate, 0.6 * hardware.networkGbit * 1e9 / 8);
    double state = workload.producers == null ? 0 : workload.producers * ProducerBudget.ENTRY_BYTES;
    assertFits(name + " heap", onNode * (6_200 + state), 0.5 * hardware.heapGb * 1e9);
    assertFits(name + " producer state", onNode * state, 0.375 * hardware.heapGb * 1e9 / 4);

    assertLeadersFit(name, plan, nodes);
    if (plan.survivesZoneLoss()) {
      assertLeadersFit(name + " without a zone", plan, nodes - nodes / hardware.zones);
    }
  }

  private static void assertLeadersFit(String name, Sizing plan, int online) {
    double replicas = (double) plan.workload().replicas * online / plan.nodes();
    var demand =
        new Demand(
            plan.workload(), plan.hardware(), plan.partitions(), replicas, online, plan.tiered());
    double share = (double) Math.ceilDiv(plan.partitions(), online) / plan.partitions();
    for (Resource resource : List.of(Resource.NETWORK_OUT, Resource.CPU)) {
      assertFits(
          name + " " + resource,
          share * demand.of(resource),
          0.6 * plan.hardware().capacity(resource));
    }
  }

  private static void assertFits(String name, double load, double limit) {
    assertThat(load).as(name).isLessThanOrEqualTo(limit * ROUNDING);
  }

  private static Workload workload(Random random) {
    var workload = new Workload();
    workload.messagesPerSecond = logUniform(random, 100, 3e5);
    workload.messageBytes = logUniform(random, 50, 5e3);
    workload.batchBytes = logUniform(random, 100, 1e5);
    workload.readers = (int) logUniform(random, 0.5, 100);
    workload.retentionDays = logUniform(random, 0.01, 1e3);
    workload.localHours = logUniform(random, 0.1, 100);
    workload.partitionMbPerSecond = logUniform(random, 0.5, 2e3);
    workload.minPartitions = (int) logUniform(random, 1, 500);

    workload.replicas = random.nextInt(1, 6);
    workload.tls = random.nextBoolean();
    return workload;
  }

  private static Hardware hardware(Random random) {
    var hardware = new Hardware();
    hardware.zones = random.nextInt(1, 6);
    hardware.disks = random.nextInt(1, 13);
    hardware.cores = logUniform(random, 1, 64);
    hardware.heapGb = logUniform(random, 1e-4, 8);
    hardware.networkGbit = logUniform(random, 0.1, 100);
    hardware.diskTb = logUniform(random, 0.5, 30);
    hardware.diskMbPerSecond = logUniform(random, 20, 2e3);
    return hardware;
  }

  private static double logUniform(Random random, double min, double max) {
    return min * Math.pow(max / min, random.nextDouble());
  }
}
