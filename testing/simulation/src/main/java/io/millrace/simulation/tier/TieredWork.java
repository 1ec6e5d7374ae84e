package io.millrace.simulation.tier;

import static io.millrace.simulation.program.Step.SECOND;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.change.ChangePlan;
import io.millrace.admin.change.ChangeRequest;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.World;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.audit.AnsweredSoon;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.audit.Progress;
import io.millrace.simulation.audit.tier.EveryOffsetReadable;
import io.millrace.simulation.audit.tier.History;
import io.millrace.simulation.audit.tier.ObjectsMatchCatalog;
import io.millrace.simulation.audit.tier.StoreHoldsPastState;
import io.millrace.simulation.audit.tier.StoreIsEmptied;
import io.millrace.simulation.bucket.Bucket;
import io.millrace.simulation.bucket.StoreFault;
import io.millrace.simulation.bucket.StoreWeather;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.scenario.Topology;
import io.millrace.virtual.VirtualWorld;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/// Applies the invariants of tiering to one cluster and its bucket.
public final class TieredWork {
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

  private static final long QUIET_NANOS = SECOND / 2;
  private static final List<String> ALL_RISKS =
      Stream.of(Risk.Kind.values()).map(Risk.Kind::toString).toList();

  final TierProbe probe;
  private final Program program;
  private final LinkedClusters clusters;
  private final VirtualWorld world;
  private final Progress progress;
  private final Site site;
  private final Bucket bucket;
  private final StoreWeather weather;
  private final Circumstances run;
  private final RestoreDrills drills;
  private final ColdReader reader;
  private final Set<History> erased = new HashSet<>();
  private boolean trimming;

  /// What the run knows of the cluster's other faults and commands.
  ///
  /// @param mayBeCorrupt whether a consumer may get a batch with a wrong checksum
  /// @param mayBeTrimmed whether a command has asked to delete that offset
  /// @param onUnknownHistory counts a partition for which some checks have ended
  /// @param mayBeUnlisted counts a partition whose objects stay, if the cluster was restored
  public record Circumstances(
      AnsweredSoon.Reach quick,
      BooleanSupplier mayBeCorrupt,
      BiPredicate<TopicPartition, Long> mayBeTrimmed,
      Consumer<TopicIdPartition> onUnknownHistory,
      BiPredicate<TopicIdPartition, Boolean> mayBeUnlisted) {}

  /// @param all those of the run's clusters
  public TieredWork(
      Program program,
      LinkedClusters clusters,
      Site site,
      Bucket bucket,
      StoreWeather weather,
      Circumstances run,
      List<TieredWork> all) {
    this.program = program;
    this.clusters = clusters;
    this.world = clusters.world;
    this.progress = new Progress(world, clusters.timeline);
    this.site = site;
    this.bucket = bucket;
    this.weather = weather;
    this.run = run;
    this.probe =
        new TierProbe(
            program,
            site.cluster,
            bucket,
            run.mayBeTrimmed.or((partition, offset) ->
                trimming
                    || all.stream()
                        .anyMatch(it -> it != this && it.hasRemoved(partition, offset))));
    this.drills = new RestoreDrills(world.node("restore-" + site.name), probe, bucket);
    this.reader = new ColdReader(this, connect("cold-reader"));
  }

  private ClusterClient connect(String name) {
    World machine = world.node(SimulatedCluster.CLIENTS);
    return new ClusterClient(
        machine, machine.loops().getFirst(), name + "-" + site.name, site.cluster.bootstrap());
  }

  private boolean hasRemoved(TopicPartition partition, long offset) {
    String name = Topology.sharedName(partition.toString());
    return probe
        .histories()
        .filter(it -> Topology.sharedName(it.id().topicPartition().toString()).equals(name))
        .anyMatch(it -> offset < it.startOffset());
  }

  public void start() {
    drills.schedule();
    reader.readAgainAndAgain(program.scenario().seconds() * SECOND / 20, site.cluster.size());
  }

  /// An event changes only the node that it belongs to.
  public void afterEvent() {
    for (SimulatedNode node : site.cluster.nodes()) {
      if (node.machine().equals(world.lastRan())) {
        probe.afterEvent(node);
      }
    }
  }

  /// After the model has read the trash: empties it, checks the store, and reads everything back.
  public void audit() {
    reader.stop();
    if (!probe.isRolledBack()) {
      eventually(this::emptyTrash);
      eventually(this::eraseRetired);
      eventually(this::checkStore);
      readBack();
    }
    drills.stop();
    probe.histories().filter(probe::hasExceptions).map(History::id).forEach(run.onUnknownHistory);
  }

  /// Follows the audit of all clusters. A shorter `trash.retention.ms` replaces the day for which
  /// the objects without an entry wait.
  public void expireTrash() {
    try {
      checkEmptied();
    } catch (InvariantBroken _) {
      new ClusterRestart(clusters, site).with("trash.retention.ms", "1000", probe.latestMs());
      eventually(this::checkEmptied);
    }
  }

  private void checkEmptied() {
    new StoreIsEmptied(
            Requests.present(site.cluster.image()),
            probe.leaders(),
            bucket,
            id -> run.mayBeUnlisted.test(id, probe.isRolledBack()))
        .check();
  }

  private void emptyTrash() {
    List<String> settings = List.of("trash.enable=false", "log.segment.delete.delay.ms=100");
    site.apply(
        ChangePlan.OPERATION,
        new ChangeRequest("configure-broker", "default", settings, List.of(), null, ALL_RISKS));
    site.read(TrashOperations.LIST, new NoParameters()).entries().stream()
        .filter(entry -> !entry.isGroup())
        .map(TrashEntry::name)
        .distinct()
        .forEach(topic ->
            site.apply(
                TrashOperations.PURGE,
                new TrashOperations.Purge(topic, TrashEntry.TOPIC, ALL_RISKS)));
  }

  private void checkStore() {
    new ObjectsMatchCatalog(
            probe.leaders(), probe.catalog, bucket, this::mayKeepRetired, probe.mayHaveLostFiles())
        .offender()
        .or(() ->
            Optional.of("the brokers never stop writing to the store")
                .filter(_ -> world.nanos() - bucket.changedNanos() < QUIET_NANOS))
        .ifPresent(offender -> {
          throw new InvariantBroken(ObjectsMatchCatalog.class, site + ": " + offender);
        });
    drills
        .incomplete()
        .ifPresent(history -> {
          throw StoreHoldsPastState.failed(history, "ends before the last remote offset");
        });
  }

  /// A purge reaches only segments that have an entry. The others wait for [#expireTrash].
  private boolean mayKeepRetired(History history) {
    return !erased.contains(history)
        && (history.settings().hadShortRetention()
            || program.topology() != Topology.SINGLE
            || probe.mayHaveLostFiles());
  }

  /// A trim without the trash erases all earlier segments. Mirrors and compacted topics refuse it.
  private void eraseRetired() {
    trimming = true;
    probe
        .leaders()
        .forEach((history, leader) -> {
          long start = leader.logStartOffset();
          if (history.settings().wasTiered()
              && history.settings().hadShortRetention()
              && start > 0
              && start < leader.highWatermark()) {
            TopicPartition partition = leader.topicPartition();
            var request = AdminRequests.trim(partition, start + 1).setTimeoutMs(5_000);
            if (Requests.error(site.send(site.leader(partition), request)) == Errors.NONE) {
              erased.add(history);
            }
          }
        });
  }

  /// Each read begins while the store responds later than a fetch waits.
  private void readBack() {
    weather.settle(StoreFault.SLOW);
    List<ColdReader> readers =
        probe.completeHistories().stream()
            .map(it -> new ColdReader(this, connect("auditor-" + it.id())).readOnce(it))
            .toList();
    require(readers, ColdReader::hasProgressed);
    weather.settle(null);
    require(readers, ColdReader::isStopped);
  }

  private void require(List<ColdReader> readers, Predicate<ColdReader> state) {
    eventually(() -> {
      if (!readers.stream().allMatch(state)) {
        throw EveryOffsetReadable.stuck(readers.stream().filter(state.negate()).toList());
      }
    });
  }

  /// An object that nothing refers to is deleted late, because its upload may still be running.
  private void eventually(Runnable check) {
    long limitNanos = (program.scenario().hasDefaultTimers() ? 7_200 : 90) * SECOND;
    progress.eventually(SECOND / 4, limitNanos, () -> check, Runnable::run);
  }

  /// Whether the store has a fault, and nothing else has kept the broker from serving the offset
  /// from its disk for so long.
  boolean isOnlyStoreFaulty(int broker, TopicPartition partition, long offset, long forNanos) {
    return weather.isFoul()
        && site.cluster.hasQuickDisks()
        && !mayBeCorrupt()
        && run.quick.isSound(broker, world.nanos() - forNanos)
        && site.cluster.nodes().stream()
            .anyMatch(node ->
                node.id() == broker
                    && node.assembly() instanceof NodeAssembly assembly
                    && assembly.hosted().partition(partition) instanceof Partition replica
                    && offset < replica.lastStableOffset()
                    && offset >= replica.hosted().log().localStartOffset());
  }

  boolean mayBeCorrupt() {
    return run.mayBeCorrupt.getAsBoolean();
  }

  /// Adds to the figures of the run.
  public void addFigures(Map<String, Long> figures) {
    long tiered = probe.histories().filter(it -> it.settings().wasTiered()).count();
    figures.merge("tiered partitions", tiered, Long::sum);
    figures.merge("remote segments", probe.copies(), Long::sum);
    figures.merge("partition restores", drills.restores(), Long::sum);
    figures.put("store faults", weather.spoiled());
  }
}
