package io.millrace.simulation.tier;

import io.millrace.replication.partition.Partition;
import io.millrace.runtime.World;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.audit.AnsweredSoon;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.audit.Progress;
import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.audit.tier.EveryOffsetReadable;
import io.millrace.simulation.audit.tier.History;
import io.millrace.simulation.audit.tier.ObjectsMatchCatalog;
import io.millrace.simulation.audit.tier.StoreHoldsPastState;
import io.millrace.simulation.audit.tier.TierFacts;
import io.millrace.simulation.audit.tier.TieredTopic;
import io.millrace.simulation.bucket.StoreFault;
import io.millrace.simulation.bucket.StoreWeather;
import io.millrace.simulation.bucket.VirtualObjectStore;
import io.millrace.simulation.client.SimulatedClient;
import io.millrace.simulation.client.admin.TierOperator;
import io.millrace.simulation.client.admin.TieringSwitch;
import io.millrace.simulation.client.tier.ColdReader;
import io.millrace.simulation.client.tier.TierWriter;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.WallClocks;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.virtual.VirtualWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// The workload `tiered` of a run.
public final class TieredWork implements TierFacts {
  /// Of every node: what takes minutes in production happens many times in a run.
  public static final Map<String, String> SETTINGS =
      Map.of(
          "tier.store", "file:/virtual",
          "tier.request.timeout.ms", "1500",
          "rlmm.config.remote.log.metadata.topic.num.partitions", "2",
          "remote.log.manager.task.interval.ms", "400",
          "remote.log.manager.task.retry.backoff.ms", "100",
          "remote.log.manager.task.retry.backoff.max.ms", "600",
          "remote.log.index.file.cache.ttl.ms", "1500",
          "remote.fetch.max.wait.ms", "200",
          "log.retention.check.interval.ms", "500");

  private static final List<TieredTopic> READ =
      List.of(TieredTopic.ARCHIVE, TieredTopic.LATEST, TieredTopic.LATE, TieredTopic.WINDOW);
  private static final long QUIET_NANOS = 500_000_000L;

  private final VirtualWorld world;
  private final SimulatedCluster cluster;
  private final Circumstances run;
  private final TierProbe probe;
  private final StoreWeather weather;
  private final TierOperator operator;
  private final RestoreDrills drills;
  private final List<SimulatedClient> clients = new ArrayList<>();
  private final List<ColdReader> auditors = new ArrayList<>();

  /// What the run knows of its other faults.
  public record Circumstances(
      AnsweredSoon.Reach quick, BooleanSupplier mayBeCorrupt, WallClocks clocks) {}

  /// @param machine of the clients
  public TieredWork(
      VirtualWorld world,
      SimulatedCluster cluster,
      World machine,
      Scenario scenario,
      Timeline timeline,
      Circumstances run) {
    this.world = world;
    this.cluster = cluster;
    this.run = run;
    boolean losesCatalog = scenario.faults().contains(FaultKind.LOST_CATALOG);
    this.probe = new TierProbe(cluster, losesCatalog);
    this.weather =
        new StoreWeather(world, machine.entropy().stream("store weather"), timeline, losesCatalog);
    world.objectStores(process -> new VirtualObjectStore(world, process, probe.bucket, weather));
    List<String> bootstrap = cluster.bootstrap();
    // Each new segment costs some ten syncs.
    int segmentMs = cluster.hasQuickDisks() ? 1_500 : 5_000;
    this.operator = new TierOperator(machine, bootstrap, scenario, segmentMs, this, timeline);
    this.drills = new RestoreDrills(machine, probe, READ);
    clients.add(operator);
    clients.add(new TieringSwitch(machine, bootstrap, scenario, this, timeline));
    for (TieredTopic topic : TieredTopic.values()) {
      // Two transactional writers, so that transactions overlap.
      int writers = topic == TieredTopic.ARCHIVE || topic.isCompacted() ? 3 : 1;
      for (int number = 0; number < writers; number++) {
        clients.add(new TierWriter(machine, bootstrap, topic, number));
      }
    }
    for (TieredTopic topic : READ) {
      clients.add(new ColdReader(machine, bootstrap, topic, this, false));
      auditors.add(new ColdReader(machine, bootstrap, topic, this, true));
    }
  }

  /// Those that work during the faults.
  public List<SimulatedClient> clients() {
    return clients;
  }

  /// Creates the topics, and lets the faults of the store begin.
  ///
  /// @param await runs the world until a condition holds, and tells whether it came to that
  public void begin(Predicate<BooleanSupplier> await) {
    operator.setUp();
    if (!await.test(operator::isSetUp)) {
      throw Progress.missed("the tiered topics are not created");
    }
    weather.change();
    drills.schedule();
  }

  /// After every event.
  public void glance() {
    probe.glance();
  }

  /// Many times a virtual second.
  public void look() {
    probe.look();
  }

  public void heal() {
    weather.settle(null);
  }

  /// Reads everything back, from a store that answers later than a fetch waits.
  public void audit(Predicate<BooleanSupplier> await) {
    awaitRest(await);
    if (!await.test(() -> drills.incomplete().isEmpty())) {
      throw StoreHoldsPastState.failed(
          drills.incomplete().orElseThrow(), "ends before the last remote offset");
    }
    weather.settle(StoreFault.SLOW);
    auditors.forEach(ColdReader::start);
    if (!await.test(() -> auditors.stream().allMatch(ColdReader::isIdle))) {
      throw EveryOffsetReadable.stuck(auditors);
    }
    heal();
  }

  /// Retention and tombstones give work for a while after the last record.
  public void awaitRest(Predicate<BooleanSupplier> await) {
    if (!await.test(
        () ->
            world.nanos() - probe.bucket.changedNanos() > QUIET_NANOS
                && probe.offender().isEmpty())) {
      throw new InvariantBroken(
          ObjectsMatchCatalog.class,
          probe.offender().orElse("the brokers never stop writing to the store"));
    }
  }

  /// Adds what was reached, by name.
  public void tell(Map<String, Long> figures) {
    figures.put("remote segments", probe.copies());
    figures.put("partition restores", drills.restores());
    figures.put("store faults", weather.spoiled());
  }

  @Override
  public History history(TieredTopic topic) {
    return probe.history(topic);
  }

  @Override
  public boolean onlyStoreIsFoul(int broker, TieredTopic topic, long offset, long forNanos) {
    return weather.isFoul()
        && cluster.hasQuickDisks()
        && !mayBeCorrupt()
        && run.quick.isSound(broker, world.nanos() - forNanos)
        && cluster.nodes().stream()
            .anyMatch(node ->
                node.id() == broker
                    && node.assembly() instanceof NodeAssembly assembly
                    && assembly.hosted().partition(topic.partition()) instanceof Partition partition
                    && offset < partition.lastStableOffset()
                    && offset >= TierProbe.localStartOffset(node, partition));
  }

  @Override
  public boolean mayBeCorrupt() {
    return run.mayBeCorrupt.getAsBoolean();
  }

  @Override
  public long clocksApartMs() {
    return run.clocks.apartNanos() / 1_000_000;
  }
}
