package io.millrace.simulation.fault;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.PartitionRegistration;

/// Faults of the coordinator of a group without members. Its last commit must survive them. An
/// active group would hide a loss with its next commit.
final class IdleGroup extends Incident {
  private static final String OFFSETS = Topic.GROUP_METADATA_TOPIC_NAME;
  private static final long TWO_DAYS_MS = Duration.ofDays(2).toMillis();

  /// Of the group and its topic.
  private final String name;

  private final Procedure steps;
  private long committed;

  IdleGroup(Context context, Fault fault) {
    super(context, fault);
    this.name = "idle-" + fault.number() + "-" + target.name();
    this.steps = new Procedure(this, name);
  }

  @Override
  void begin() {
    steps.create(name, 1);
    commit();
    // Longer than the retention of offsets.
    long jumpMs = Duration.ofDays(random.nextInt(8, 366)).toMillis();
    switch (fault.kind()) {
      case COORDINATOR_CLOCK -> setWrongClock(random.nextBoolean() ? jumpMs : -jumpMs);
      case SUSPEND ->
          suspend(cluster.hasSharedTopics() ? FaultKind.SHORT_SUSPEND.toMillis() : jumpMs);
      case UNREADABLE_COMMIT -> damageCommit();
      default -> throw new IllegalArgumentException(fault.toString());
    }
    steps.run(this::end);
    awaitCalm(steps::proceed);
  }

  private void setWrongClock(long errorMs) {
    List<SimulatedNode> wrong = new ArrayList<>();
    steps.run(() -> wrong.add(preferredCoordinator()));
    jump(wrong, errorMs);
    if (random.nextBoolean()) {
      restart(wrong);
    }
    electPreferredCoordinator();
    check();
    commit();
    jump(wrong, -errorMs);
    if (random.nextBoolean()) {
      restart(wrong);
    }
    check();
  }

  /// The first commit may expire. A restart makes the nodes accept the new time at once.
  private void suspend(long ms) {
    jump(cluster.nodes(), ms);
    steps.pause(0, 2);
    commit();
    restart(cluster.nodes());
    check();
    long laterMs = ms > TWO_DAYS_MS ? TWO_DAYS_MS : 0;
    if (laterMs > 0) {
      // A long jump counts for offsets only when a day has passed.
      jump(cluster.nodes(), laterMs);
      restart(cluster.nodes());
      check();
    }
    // Later incidents need clocks that agree with those of their clients.
    steps.stop(cluster.nodes());
    jump(cluster.nodes(), -ms - laterMs);
    steps.startAll();
  }

  private void damageCommit() {
    List<SimulatedNode> damaged = new ArrayList<>();
    commit();
    steps.run(() -> damaged.add(preferredCoordinator()));
    restart(damaged);
    List<SimulatedNode> loaded = new ArrayList<>();
    steps.run(() -> {
      log(UnreadableBatch.damage(damaged.getFirst(), OFFSETS + "-" + shard(), name, random));
      // Another fault may have elected it already. It would then not read the batch again.
      damaged.stream().filter(it -> it.id() == registration(image()).leader).forEach(loaded::add);
    });
    restart(loaded);
    electPreferredCoordinator();
    check();
    steps.run(() -> damaged.getFirst().setDamaged(null));
  }

  private void jump(List<SimulatedNode> nodes, long ms) {
    steps.run(() -> nodes.forEach(node -> WrongClock.jump(this, node, ms)));
  }

  private void restart(List<SimulatedNode> nodes) {
    steps.stop(nodes);
    steps.startAll();
  }

  private void electPreferredCoordinator() {
    steps.change(
        () -> AdminRequests.elect(ElectionType.PREFERRED, OFFSETS, shard()),
        image -> registration(image).hasPreferredLeader());
  }

  private SimulatedNode preferredCoordinator() {
    int id = registration(image()).preferredReplica();
    return cluster.nodes().stream().filter(node -> node.id() == id).findFirst().orElseThrow();
  }

  private PartitionRegistration registration(MetadataImage image) {
    return Requests.present(image.topics().getTopic(OFFSETS).partitions().get(shard()));
  }

  private int shard() {
    return Utils.abs(name.hashCode()) % image().topics().getTopic(OFFSETS).partitions().size();
  }

  private MetadataImage image() {
    return Requests.present(cluster.image());
  }

  private void commit() {
    steps.requestCoordinator(
        name,
        () -> Requests.commit(name, image().topics().getTopic(name).id(), 0, ++committed),
        response ->
            ((OffsetCommitResponseData) response)
                    .topics()
                    .getFirst()
                    .partitions()
                    .getFirst()
                    .errorCode()
                == 0);
  }

  private void check() {
    steps.pause(2, 4);
    var group = new OffsetFetchRequestGroup().setGroupId(name).setTopics(null);
    steps.requestCoordinator(
        name,
        () -> new OffsetFetchRequestData().setGroups(List.of(group)),
        response -> verify((OffsetFetchResponseData) response));
  }

  /// @return false if the request must be repeated
  private boolean verify(OffsetFetchResponseData response) {
    var group = response.groups().getFirst();
    if (group.errorCode() != 0) {
      return false;
    }
    long found =
        group.topics().isEmpty()
            ? -1
            : group.topics().getFirst().partitions().getFirst().committedOffset();
    if (found != committed) {
      throw new InvariantBroken(
          IdleGroup.class, name + " committed offset " + committed + ", but has " + found);
    }
    return true;
  }

  @Override
  boolean excludes(FaultKind kind) {
    return !kind.onlyDelays();
  }
}
