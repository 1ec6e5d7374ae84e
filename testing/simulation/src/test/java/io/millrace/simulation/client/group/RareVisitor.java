package io.millrace.simulation.client.group;

import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.simulation.audit.EveryRequestAnswered;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.CoordinatorLink;
import io.millrace.simulation.client.Requests;
import java.util.List;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/// Uses a group that has no members and a transactional id, both of one name, now and then: commits
/// an offset, and asks for the id's next epoch. In between it looks whether the cluster knows them
/// still. Lives on one loop.
public final class RareVisitor {

  private static final int PARTITION = 0;
  private static final int TRANSACTION_TIMEOUT_MS = 10_000;
  private static final long REQUEST_NANOS = 3_000_000_000L;

  private final EventLoop loop;
  private final Clock clock;
  private final ClusterClient cluster;
  private final String name;
  private final String topic;
  private final CoordinatorLink groups;
  private final CoordinatorLink transactions;
  private final GroupOffsets offsets;
  private boolean busy;
  private long usedMs;
  private boolean groupKnown;
  private boolean idKnown;

  /// @param name of the group and the transactional id
  public RareVisitor(World world, List<String> bootstrap, String name, String topic) {
    this.loop = world.loops().getFirst();
    this.clock = world.clock();
    this.cluster = new ClusterClient(world, loop, name, bootstrap);
    this.name = name;
    this.topic = topic;
    this.groups = new CoordinatorLink(cluster, name);
    this.transactions = new CoordinatorLink(cluster, CoordinatorType.TRANSACTION, name);
    this.offsets = new GroupOffsets(cluster, groups, name, topic);
  }

  /// Uses both, which takes until [#isIdle].
  public void use() {
    busy = true;
    loop.execute(() -> cluster.awaitTopic(topic, this::commit));
  }

  /// Looks for both, which takes until [#isIdle].
  public void look() {
    busy = true;
    loop.execute(this::lookForGroup);
  }

  public boolean isIdle() {
    return !busy;
  }

  /// When both were used last, in milliseconds of the wall clock.
  public long usedMs() {
    return usedMs;
  }

  /// Whether the last look has found the group's offset.
  public boolean groupIsKnown() {
    return groupKnown;
  }

  /// Whether the last look has found the transactional id.
  public boolean idIsKnown() {
    return idKnown;
  }

  @Override
  public String toString() {
    return name + ": " + groups + ", " + transactions;
  }

  private void commit() {
    OffsetCommitRequestData request = Requests.commit(name, cluster.topicId(topic), PARTITION, 1);
    groups.send(
        ApiKeys.OFFSET_COMMIT,
        request,
        REQUEST_NANOS,
        answer -> goOn(groups, Requests.error(answer), this::commit, this::initialize));
  }

  private void initialize() {
    transactions.send(
        ApiKeys.INIT_PRODUCER_ID,
        new InitProducerIdRequestData()
            .setTransactionalId(name)
            .setTransactionTimeoutMs(TRANSACTION_TIMEOUT_MS),
        REQUEST_NANOS,
        answer -> {
          Errors error = Requests.error(answer);
          goOn(
              transactions,
              error,
              this::initialize,
              () -> {
                usedMs = clock.wallMs();
                busy = false;
              });
        });
  }

  private void lookForGroup() {
    offsets.fetch(
        List.of(PARTITION),
        GroupOffsets.NOBODY,
        (error, found) ->
            goOn(
                groups,
                error,
                this::lookForGroup,
                () -> {
                  groupKnown = found.getOrDefault(PARTITION, -1L) >= 0;
                  lookForId();
                }));
  }

  private void lookForId() {
    transactions.send(
        ApiKeys.DESCRIBE_TRANSACTIONS,
        new DescribeTransactionsRequestData().setTransactionalIds(List.of(name)),
        REQUEST_NANOS,
        answer -> {
          Errors error = Requests.error(answer);
          boolean unknown = error == Errors.TRANSACTIONAL_ID_NOT_FOUND;
          goOn(
              transactions,
              unknown ? Errors.NONE : error,
              this::lookForId,
              () -> {
                idKnown = !unknown;
                busy = false;
              });
        });
  }

  private void goOn(CoordinatorLink asked, Errors error, Runnable again, Runnable then) {
    if (error == Errors.NONE) {
      then.run();
    } else if (asked.isGone(error) || error.exception() instanceof RetriableException) {
      cluster.later(again);
    } else {
      throw EveryRequestAnswered.refused(name, asked);
    }
  }
}
