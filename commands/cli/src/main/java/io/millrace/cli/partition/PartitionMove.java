package io.millrace.cli.partition;

import io.millrace.cli.reassign.PlannedCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.reassign.ManualPlan;
import io.millrace.toolkit.reassign.ObservedCluster;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace partition move`.
@Command(
    name = "move",
    description = "Move replicas from one broker to another; the other replicas stay.")
public final class PartitionMove extends PlannedCommand {
  @Parameters(arity = "1..*", paramLabel = "TOPIC[:N]", description = "A topic, or one partition.")
  List<String> partitions = List.of();

  @Option(names = "--from", required = true, paramLabel = "ID", description = "The source broker.")
  int from;

  @Option(names = "--to", required = true, paramLabel = "ID", description = "The target broker.")
  int to;

  public PartitionMove(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    ObservedCluster cluster = ObservedCluster.of(admin);
    cluster.broker(to);
    Map<TopicPartition, List<Integer>> target = new LinkedHashMap<>();
    for (TopicPartition partition : cluster.partitions(partitions)) {
      List<Integer> replicas = new ArrayList<>(cluster.replicasToBe(partition));
      if (replicas.contains(from) && !replicas.contains(to)) {
        replicas.set(replicas.indexOf(from), to);
        target.put(partition, replicas);
      } else if (execution.throttle >= 0
          && cluster.moving().get(partition) instanceof PartitionReassignment move
          && move.removingReplicas().contains(from)
          && move.addingReplicas().contains(to)) {
        // Repeating the command changes the throttle.
        target.put(partition, replicas);
      }
    }
    if (target.isEmpty()) {
      throw CommandFailure.failed(
          "none of these partitions can move from broker " + from + " to broker " + to,
          "a replica must be on the source broker and not on the target; see: millrace"
              + " topic describe");
    }
    return finish(admin, ManualPlan.of(cluster, target, execution.throttle >= 0));
  }
}
