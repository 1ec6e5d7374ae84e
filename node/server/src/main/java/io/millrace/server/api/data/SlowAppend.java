package io.millrace.server.api.data;

import io.millrace.log.hosted.Impairment;
import io.millrace.network.request.connection.RequestChannel;
import io.millrace.replication.partition.AppendResult;
import io.millrace.replication.partition.Partition;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/// Appends one batch on a worker of its directory, because the disk is too slow for a loop. Owned
/// by the connection's loop.
final class SlowAppend {
  private static final long CHECK_NANOS = 100_000_000L;

  private final RequestChannel connection;
  private final ClusterTopics topics;
  private final Consumer<AppendResult> then;
  private final Partition partition;
  private volatile boolean finished;

  SlowAppend(
      RequestChannel connection,
      ClusterTopics topics,
      Partition partition,
      Consumer<AppendResult> then) {
    this.connection = connection;
    this.topics = topics;
    this.then = then;
    this.partition = partition;
  }

  static boolean isNeeded(Partition partition, ClusterTopics topics) {
    return partition.disk().isSlow() && partition.isLeader() && !mustFail(partition, topics);
  }

  /// A stalled disk must not hold up the client's other requests, unless it is the only disk.
  private static boolean mustFail(Partition partition, ClusterTopics topics) {
    return partition.hosted().directory().has(Impairment.STALLED)
        && (topics.directories().directories().size() > 1
            || topics.image().cluster().brokers().size() > 1);
  }

  /// @param append must not use the connection's buffer
  void begin(Consumer<AppendResult> append) {
    partition
        .slowAppends(topics.directories())
        .execute(() -> {
          if (partition.awaitSteps() && !finished) {
            AppendResult result = AppendResult.onWorker();
            try {
              append.accept(result);
              partition.afterDiskCall();
            } finally {
              connection.context().mailbox().post(() -> finish(result));
            }
          }
        });
    checkLater();
  }

  private void checkLater() {
    connection.loop().schedule(CHECK_NANOS, () -> connection.context().step(this::check));
  }

  private void check() {
    if (connection.isClosed() || mustFail(partition, topics)) {
      var unknown = new AppendResult();
      unknown.refuse(Errors.REQUEST_TIMED_OUT, "The partition's disk does not respond");
      finish(unknown);
    } else if (!finished) {
      checkLater();
    }
  }

  private void finish(AppendResult result) {
    if (!finished) {
      finished = true;
      then.accept(result);
    }
  }
}
