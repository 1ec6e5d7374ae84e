package io.millrace.simulation.fault;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.DiskChange;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.cluster.WriteCaching;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Words;
import io.millrace.virtual.VirtualDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/// One of two replicas crashes, is suspended or is cut off, and the other one then loses power and
/// its unsynced records. It leads again as the last known leader, so no unclean election is
/// recorded. The first replica is repaired, and its broker returns, perhaps without a checkpoint
/// file.
///
/// Rule: every record that the returning broker had is still on some disk.
final class LastCopy extends TopicIncident {
  static final String PREFIX = "last-copy";

  private static final List<String> CHECKPOINTS =
      List.of("recovery-point-offset-checkpoint", "replication-offset-checkpoint");

  private enum Absence {
    CRASHED,
    SUSPENDED,
    CUT_OFF
  }

  private final Procedure steps;
  private final Set<String> acknowledged = new TreeSet<>();
  private long absentNanos = Long.MAX_VALUE;
  private boolean repaired;

  LastCopy(Context context, Fault fault) {
    super(context, fault, PREFIX);
    this.steps = new Procedure(this, topic);
  }

  @Override
  void begin() {
    exclusive = true;
    SimulatedNode survivor = pick(others());
    createOn(steps, List.of(survivor.id(), target.id()));
    steps.configure(topic, Map.of(WriteCaching.SETTING, "true"));
    for (int rounds = random.nextInt(1, 3); rounds > 0; rounds--) {
      produce(steps);
    }
    // Other partitions need their third replica.
    steps.await("recovery from other faults", context.isCalm());
    Absence absence = pick(List.of(Absence.values()));
    steps.run(() -> {
      acknowledged.addAll(valuesOn(target));
      log(target.name() + " is " + Words.of(absence.name()));
      absentNanos = world.nanos();
      keepAway(absence);
    });
    steps.await("the fencing of " + target.name(), () -> !isInSync(target));
    steps.run(() -> {
      cluster.faultLog().onUncleanElection(new TopicPartition(topic, 0));
      survivor.hold();
      survivor.powerOff();
    });
    steps.pause(0, 2);
    steps.run(survivor::release);
    steps.await("the repair", () -> !Replicas.contains(partition().replicas, target.id()));
    steps.run(() -> repaired = true);
    if (absence == Absence.CUT_OFF) {
      steps.run(world.network()::heal);
    } else if (absence == Absence.CRASHED && random.nextBoolean()) {
      steps.run(() -> target.beforeNextStart(this::deleteCheckpoint));
    }
    steps.startAll();
    steps.await("the return of " + target.name(), () -> !cluster.fenced().contains(target.id()));
    steps.pause(4, 5);
    steps.run(this::check);
    steps.change(() -> AdminRequests.delete(topic), it -> it.topics().getTopic(topic) == null);
    steps.run(clientMachine()::kill);
    steps.run(this::end);
    steps.proceed();
  }

  /// Repeats itself until the repair, because the end of the other faults heals all links.
  private void keepAway(Absence absence) {
    if (repaired) {
      return;
    }
    switch (absence) {
      case CRASHED -> {
        takeDown(target);
        return;
      }
      case SUSPENDED -> target.machine().pause(SECOND / 5);
      case CUT_OFF -> world.network().partition(List.of(target.name()));
    }
    disturbClients(SECOND);
    after(SECOND / 10, () -> keepAway(absence));
  }

  @Override
  boolean impedesTarget(long sinceNanos) {
    return absentNanos <= sinceNanos && !repaired;
  }

  /// Even a delay could shrink the ISRs of other partitions to these two brokers.
  @Override
  boolean excludes(FaultKind kind) {
    return true;
  }

  private void deleteCheckpoint(VirtualDisk disk) throws IOException {
    String name = pick(CHECKPOINTS);
    log(target.name() + " loses " + name);
    for (Path file : disk.filesBelow(ROOT)) {
      if (file.endsWith(name)) {
        DiskChange.delete(file).apply(disk);
      }
    }
  }

  private void check() {
    others().forEach(node -> acknowledged.removeAll(valuesOn(node)));
    log(target.name() + " had the last copy of " + acknowledged.size() + " records");
    if (!valuesOn(target).containsAll(acknowledged)) {
      throw new InvariantBroken(
          LastCopy.class,
          "%s has deleted the last copy of %d records"
              .formatted(target.name(), acknowledged.size()));
    }
  }

  private Set<String> valuesOn(SimulatedNode node) {
    return StoredLogs.values(
        node, folder -> folder.startsWith(topic + "-0") && !folder.endsWith("-delete"));
  }

  private boolean isInSync(SimulatedNode node) {
    return Replicas.contains(partition().isr, node.id());
  }

  private PartitionRegistration partition() {
    MetadataImage image = Requests.present(cluster.image());
    return Requests.present(image.topics().getTopic(topic).partitions().get(0));
  }
}
