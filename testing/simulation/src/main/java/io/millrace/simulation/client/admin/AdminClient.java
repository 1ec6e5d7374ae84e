package io.millrace.simulation.client.admin;

import io.millrace.runtime.World;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.audit.admin.AcknowledgedChangeStays;
import io.millrace.simulation.audit.admin.AdminLedger;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// An administrator who does one thing after the other: topics of its own come, grow, are set and
/// go; leaders are moved; replicas change places, those of the topic under load, too.
public final class AdminClient extends Administrator {

  private static final long PAUSE_NANOS = 300_000_000L;
  private static final int MOST_TOPICS = 6;
  private static final int MOST_PARTITIONS = 5;
  private static final String NAME = "admin";

  private final ClusterClient cluster;
  private final String loadedTopic;
  private final int nodes;
  private final int replicas;
  private final AdminLedger ledger = new AdminLedger();
  private int made;

  /// @param loadedTopic the topic that the other clients work with
  /// @param nodes how many, numbered from 1
  /// @param replicas of the loaded topic
  public AdminClient(
      World world, List<String> bootstrap, String loadedTopic, int nodes, int replicas) {
    super(world, NAME, "what the admin does", PAUSE_NANOS);
    this.cluster = new ClusterClient(world, world.loops().getFirst(), NAME, bootstrap);
    this.loadedTopic = loadedTopic;
    this.nodes = nodes;
    this.replicas = replicas;
  }

  @Override
  public void start() {
    later(PAUSE_NANOS);
  }

  public long changes() {
    return ledger.changes();
  }

  @Override
  void change() {
    List<String> there = ledger.there();
    String one = there.isEmpty() ? loadedTopic : there.get(random.nextInt(there.size()));
    int kind = random.nextInt(8);
    if (there.isEmpty() || (kind == 0 && there.size() < MOST_TOPICS)) {
      create();
      return;
    }
    switch (kind) {
      case 1 -> delete(one);
      case 2 -> grow(one);
      case 3, 4 -> set(one);
      case 5 -> elect(random.nextBoolean() ? one : loadedTopic);
      default -> reassign(random.nextInt(3) > 0 ? one : loadedTopic);
    }
  }

  private void ask(
      ApiKeys api,
      ApiMessage request,
      BiConsumer<@Nullable Errors, @Nullable ApiMessage> onAnswer) {
    ask(cluster.any(), api, request, AdminClient::isOrdinary, onAnswer);
  }

  /// Whether an administrator may hear this in a cluster where brokers come and go.
  private static boolean isOrdinary(Errors error) {
    return switch (error) {
      case TOPIC_ALREADY_EXISTS,
          INVALID_REPLICATION_FACTOR,
          INVALID_PARTITIONS,
          INVALID_REPLICA_ASSIGNMENT,
          REASSIGNMENT_IN_PROGRESS,
          ELECTION_NOT_NEEDED,
          PREFERRED_LEADER_NOT_AVAILABLE,
          ELIGIBLE_LEADERS_NOT_AVAILABLE ->
          true;
      default -> false;
    };
  }

  private void create() {
    String name = NAME + "-" + ++made;
    int partitions = 1 + random.nextInt(2);
    ledger.creating(name, partitions);
    ask(
        ApiKeys.CREATE_TOPICS,
        AdminRequests.create(name, partitions, Math.min(2, nodes)),
        (error, answer) -> {
          if (error == Errors.NONE && answer != null) {
            ledger.created(name, partitions, AdminRequests.createdId(answer));
          }
        });
  }

  private void delete(String name) {
    ledger.deleting(name);
    ask(
        ApiKeys.DELETE_TOPICS,
        AdminRequests.delete(name),
        (error, _) -> {
          if (error == Errors.NONE) {
            ledger.deleted(name);
          }
        });
  }

  private void grow(String name) {
    int partitions = 2 + random.nextInt(MOST_PARTITIONS - 1);
    ledger.growing(name, partitions);
    ask(
        ApiKeys.CREATE_PARTITIONS,
        AdminRequests.grow(name, partitions),
        (error, _) -> {
          if (error == Errors.NONE) {
            ledger.grown(name, partitions);
          } else if (error == Errors.INVALID_PARTITIONS) {
            ledger.notGrown(name, partitions);
          }
        });
  }

  private void set(String name) {
    String value = Long.toString(86_400_000L + random.nextInt(1_000_000));
    ledger.setting(name, value);
    ask(
        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
        AdminRequests.set(name, value),
        (error, _) -> {
          if (error == Errors.NONE) {
            ledger.set(name, value);
          }
        });
  }

  private void elect(String name) {
    ask(ApiKeys.ELECT_LEADERS, AdminRequests.elect(name, random.nextInt(2)), (_, _) -> {});
  }

  /// Other brokers, or the same in another order, which makes another one preferred.
  private void reassign(String name) {
    int count = name.equals(loadedTopic) ? replicas : Math.min(2, nodes);
    int first = random.nextInt(nodes);
    List<Integer> to = IntStream.range(0, count).mapToObj(i -> 1 + (first + i) % nodes).toList();
    ask(
        ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
        AdminRequests.reassign(name, random.nextInt(2), to),
        (_, _) -> {});
  }

  // The end.

  @Override
  void check(long deadlineNanos) {
    countRequest();
    cluster.toAny(
        ApiKeys.METADATA,
        Requests.metadata(ledger.names()),
        topics ->
            cluster.toAny(
                ApiKeys.DESCRIBE_CONFIGS,
                AdminRequests.describeSettings(ledger.there()),
                settings ->
                    found(
                        cluster,
                        topics == null || settings == null
                            ? "nobody answers"
                            : ledger.difference(AdminRequests.shown(topics, settings)),
                        deadlineNanos,
                        this::beContent,
                        () -> check(deadlineNanos))));
  }

  @Override
  InvariantBroken broken(String wrong) {
    return AcknowledgedChangeStays.broken(wrong);
  }
}
