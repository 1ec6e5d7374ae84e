package io.millrace.simulation.fault;

import io.millrace.replication.partition.Partition;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.scenario.Fault;
import io.millrace.virtual.DiskFaults;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/// A coordinator's transaction logs repeatedly run out of space just after an append, which may be
/// a decision. Unlike `disk-full`, this ends without a restart, which would complete all decided
/// transactions. So does a new coordinator, and only a single node is sure to stay the leader.
final class FullTransactionLog extends Incident {
  private static final long POLL_NANOS = 200_000;

  private final Map<TopicPartition, Long> ends = new LinkedHashMap<>();
  private final long untilNanos;

  FullTransactionLog(Context context, Fault fault) {
    super(context, fault);
    this.untilNanos = world.nanos() + fault.lastsNanos();
  }

  @Override
  void begin() {
    disturbClients(fault.lastsNanos() + SECOND);
    poll();
  }

  private void poll() {
    if (world.nanos() >= untilNanos
        || !target.isReady()
        || !(target.assembly() instanceof NodeAssembly node)) {
      end();
      return;
    }
    for (Partition log : node.hosted().partitions()) {
      if (log.topicPartition().topic().equals(Topic.TRANSACTION_STATE_TOPIC_NAME)
          && log.isLeader()
          && ends.put(log.topicPartition(), log.logEndOffset()) instanceof Long before
          && before < log.logEndOffset()
          && random.nextInt(4) == 0) {
        fill(log);
        return;
      }
    }
    after(POLL_NANOS, this::poll);
  }

  private void fill(Partition log) {
    DiskFaults disk = target.machine().disk().faults().fill(log.hosted().log().dir());
    after(
        random.nextLong(SECOND / 10),
        () -> {
          disk.calm();
          poll();
        });
  }
}
