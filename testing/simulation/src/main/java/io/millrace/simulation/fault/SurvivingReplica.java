package io.millrace.simulation.fault;

import io.millrace.log.format.SegmentManifest;
import io.millrace.runtime.World;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.DiskChange;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.virtual.DiskSnapshot;
import io.millrace.virtual.VirtualDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;

/// Damages all replicas of a partition except one, which has every record but may have left the
/// ISR. The replicas are on new brokers, so the quorum is unaffected. No loss is excused.
final class SurvivingReplica extends TopicIncident {
  private final Procedure steps;
  private final List<SimulatedNode> brokers = new ArrayList<>();
  private boolean awaitsElection;

  SurvivingReplica(Context context, Fault fault) {
    super(context, fault, "surviving");
    this.steps = new Procedure(this, topic);
  }

  @Override
  void begin() {
    exclusive = true;
    // Topics that clients create at their start must not get replicas on the new brokers.
    after(SECOND, () -> awaitCalm(this::plan));
  }

  private void plan() {
    if (fault.kind() == FaultKind.LOST_REPLICAS) {
      brokers.addAll(createOnNewBrokers(steps, 3));
      produce(steps);
      steps.run(this::loseDisks);
    } else {
      restoreFiles();
    }
    steps.proceed();
  }

  private void recover() {
    steps.run(() -> awaitsElection = fault.kind() == FaultKind.LOST_REPLICAS);
    steps.startAll();
    steps.run(() -> awaitsElection = false);
    steps.run(this::produceAgain);
  }

  @Override
  boolean awaitsElection() {
    return awaitsElection;
  }

  /// An unclean election does not wait for a survivor that is unreachable.
  @Override
  boolean excludes(FaultKind kind) {
    return awaitsElection || super.excludes(kind);
  }

  private void loseDisks() {
    List<SimulatedNode> followers = brokers.subList(0, 2);
    // Another topic on these brokers commits records until the second one stops.
    SimulatedNode survivor =
        cluster.holds(followers.getFirst()) > 1 ? followers.getLast() : pick(followers);
    stopInTurn(followers);
    // An empty replica becomes electable if it starts before the failed leader is fenced.
    steps.run(brokers.getLast()::hold);
    steps.run(brokers.getLast()::powerOff);
    steps.pause(0, 1);
    for (SimulatedNode broker : brokers) {
      if (broker != survivor) {
        steps.run(() -> {
          log(broker.name() + " loses its disks");
          broker.machine().disk().lose();
          broker.release();
        });
        steps.pause(0, 3);
        if (random.nextBoolean()) {
          steps.run(broker::kill);
          steps.run(broker::start);
          steps.pause(0, 3);
        }
      }
    }
    recover();
  }

  private void restoreFiles() {
    brokers.addAll(createOnNewBrokers(steps, 2));
    // The broker that stops last is usually the only eligible one.
    SimulatedNode restored = random.nextInt(4) == 0 ? brokers.getFirst() : brokers.getLast();
    produce(steps);
    boolean cold = fault.detail() % 3 == 0;
    SimulatedNode survivor =
        restored == brokers.getFirst() ? brokers.getLast() : brokers.getFirst();
    if (random.nextBoolean() || cold) {
      restoreOldBackup(restored, random.nextBoolean());
    } else {
      produce(steps);
      steps.run(() -> restored.beforeNextStart(disk -> omitSegments(restored, disk)));
    }
    stopInTurn(brokers);
    if (cold) {
      steps.run(() -> restored.beforeNextStart(disk -> omitFirstSegment(restored, disk)));
      steps.run(() -> evictOlderSegments(survivor));
    }
    steps.run(restored::release);
    if (random.nextInt(4) > 0) {
      steps.await("a start", restored::isReady);
      steps.run(() -> moveLog(restored));
    }
    steps.pause(1, 10);
    steps.startAll();
    steps.run(() -> {
      restored.setDamaged(null);
      survivor.machine().disk().evict(List.of(), 0);
    });
    recover();
  }

  private void restoreOldBackup(SimulatedNode restored, boolean inPlace) {
    steps.run(() -> {
      DiskSnapshot backup = restored.machine().disk().snapshot();
      restored.beforeNextStart(disk -> {
        log(restored.name() + " is restored " + (inPlace ? "in place" : "into new files"));
        disk.restoreFiles(backup, inPlace);
        restored.setDamaged(ROOT);
      });
    });
    produce(steps);
    // A restore in place is detectable only if a checkpoint was written after the backup.
    steps.pause(5, 6);
  }

  /// A current but incomplete backup: it lacks the manifest and the older half of the segments.
  private void omitSegments(SimulatedNode restored, VirtualDisk disk) throws IOException {
    List<Path> segments = segmentsOn(restored);
    for (Path segment : segments.subList(0, segments.size() / 2)) {
      log(restored.name() + " is restored without " + segment);
      DiskChange.delete(segment).apply(disk);
    }
    DiskChange.delete(segments.getFirst().resolveSibling(SegmentManifest.NAME)).apply(disk);
    restored.setDamaged(ROOT);
  }

  /// Leaves the end of the log intact, because nothing is copied to a log with a corrupt end.
  private void omitFirstSegment(SimulatedNode restored, VirtualDisk disk) throws IOException {
    List<Path> segments = segmentsOn(restored);
    if (segments.size() > 2) {
      log(restored.name() + " is restored without " + segments.getFirst());
      DiskChange.delete(segments.getFirst()).apply(disk);
    }
  }

  private void evictOlderSegments(SimulatedNode survivor) {
    List<Path> segments = segmentsOn(survivor);
    int count = random.nextBoolean() ? segments.size() : Math.min(1, segments.size());
    int seconds = random.nextInt(1, 31);
    log(survivor.name() + " needs " + seconds + " s to load its first " + count + " segments");
    survivor.machine().disk().evict(segments.subList(0, count), seconds * SECOND);
  }

  /// The operator moves the log off its directory, before any other replica has returned.
  private void moveLog(SimulatedNode broker) {
    List<Path> segments = segmentsOn(broker);
    String directory =
        broker.spareableDirectories().stream()
            .filter(it -> segments.stream().noneMatch(segment -> segment.startsWith(it)))
            .findFirst()
            .orElse(SimulatedNode.METADATA_DIRECTORY)
            .toString();
    log("the log moves to " + directory + " of " + broker.name());
    World machine = context.clients();
    var admin =
        new ClusterClient(
            machine, machine.loops().getFirst(), topic + "-move", List.of(cluster.address(broker)));
    var request = AdminRequests.move(new TopicPartition(topic, 0), directory);
    admin.later(() -> admin.toAny(ApiKeys.ALTER_REPLICA_LOG_DIRS, request, _ -> {}));
  }

  private List<Path> segmentsOn(SimulatedNode broker) {
    return broker.machine().disk().filesBelow(ROOT).stream()
        .filter(file -> Copies.isSegment(file) && file.toString().contains("/" + topic + "-0/"))
        .sorted()
        .toList();
  }

  private void stopInTurn(List<SimulatedNode> nodes) {
    for (SimulatedNode broker : nodes) {
      if (random.nextInt(3) == 0) {
        steps.stop(List.of(broker));
      } else {
        steps.run(() -> takeDown(broker));
      }
      steps.pause(0, 4);
    }
  }
}
