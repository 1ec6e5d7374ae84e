package io.millrace.simulation.client.transaction;

import io.millrace.simulation.audit.AcknowledgedStays;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Polls single partitions with an isolation level, without a fetch session.
final class IsolatedFetch {

  private static final int MAX_WAIT_MS = 200;
  private static final int MAX_BYTES = 16 * 1024;

  private final ClusterClient cluster;
  private final IsolationLevel isolation;
  private final BooleanSupplier damageAllowed;

  /// @param damageAllowed whether what comes may have a wrong checksum; it is asked for again
  IsolatedFetch(ClusterClient cluster, IsolationLevel isolation, BooleanSupplier damageAllowed) {
    this.cluster = cluster;
    this.isolation = isolation;
    this.damageAllowed = damageAllowed;
  }

  /// @param then gets null, after a pause, where there was no answer of use
  void poll(TopicPartition partition, long from, Consumer<@Nullable Poll> then) {
    int leader = cluster.leader(partition);
    if (leader < 0) {
      refresh(partition, then);
      return;
    }
    cluster
        .coordinator(leader)
        .send(
            ApiKeys.FETCH,
            Requests.fetch(cluster, partition, from, MAX_BYTES, MAX_WAIT_MS, isolation),
            answer -> {
              Poll poll =
                  answer instanceof FetchResponseData data ? read(partition, from, data) : null;
              if (poll == null) {
                refresh(partition, then);
              } else {
                then.accept(poll);
              }
            });
  }

  private void refresh(TopicPartition partition, Consumer<@Nullable Poll> then) {
    cluster.refresh(List.of(partition.topic()), _ -> cluster.later(() -> then.accept(null)));
  }

  private @Nullable Poll read(TopicPartition partition, long from, FetchResponseData answer) {
    if (answer.errorCode() != Errors.NONE.code() || answer.responses().isEmpty()) {
      return null;
    }
    Poll poll = new Poll(partition, from, answer.responses().getFirst().partitions().getFirst());
    Errors error = Errors.forCode(poll.data().errorCode());
    if (error == Errors.OFFSET_OUT_OF_RANGE) {
      throw AcknowledgedStays.outOfRange(
          cluster.name(), partition, from, cluster.leaderEpoch(partition));
    }
    return error == Errors.NONE && poll.isSound(cluster.name(), damageAllowed.getAsBoolean())
        ? poll
        : null;
  }
}
