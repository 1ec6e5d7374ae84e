package io.millrace.cli.partition;

import io.millrace.admin.replica.ReplicationFactor;
import io.millrace.cli.reassign.PlannedCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.reassign.ManualPlan;
import io.millrace.toolkit.reassign.ObservedCluster;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace partition reassign`.
@Command(
    name = "reassign",
    description = {
      "Assign replicas to partitions; the first is the preferred leader.",
      "A different number of replicas changes the replication factor."
    })
public final class PartitionReassign extends PlannedCommand {
  @Parameters(arity = "0..*", paramLabel = "TOPIC[:N]", description = "A topic, or one partition.")
  List<String> partitions = List.of();

  @Option(
      names = {"-r", "--replicas"},
      split = ",",
      paramLabel = "ID",
      description = "Broker ids, for example 1,2,3.")
  List<Integer> replicas = List.of();

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "The JSON that kafka-reassign-partitions takes, instead of names and replicas.")
  @Nullable Path file;

  @Option(
      names = "--replication-factor",
      paramLabel = "N",
      description =
          "Add or remove replicas until each partition has N, spread over racks and brokers.")
  @Nullable Integer factor;

  public PartitionReassign(Console console) {
    super(console);
  }

  @Override
  protected boolean mayChangeFactor() {
    return true;
  }

  @Override
  protected int run(Admin admin) {
    int modes = (file == null ? 0 : 1) + (factor == null ? 0 : 1) + (replicas.isEmpty() ? 0 : 1);
    if (modes != 1 || (file == null) == partitions.isEmpty()) {
      throw CommandFailure.usage(
          "specify partitions with --replicas or --replication-factor, or use --file",
          "for example: partition reassign orders:0 --replicas 2,3,1");
    }
    ObservedCluster cluster = ObservedCluster.of(admin);
    Map<TopicPartition, List<Integer>> target = new LinkedHashMap<>();
    if (file != null) {
      target.putAll(PlanFile.read(file));
      target
          .keySet()
          .forEach(each -> cluster.partitions(List.of(each.topic() + ":" + each.partition())));
    } else if (factor != null) {
      for (TopicPartition partition : cluster.partitions(partitions)) {
        if (cluster.moving().containsKey(partition)
            && cluster.replicasToBe(partition).size() == factor) {
          target.put(partition, cluster.replicasToBe(partition));
        }
      }
      target.putAll(withFactor(cluster, factor));
    } else {
      cluster.partitions(partitions).forEach(partition -> target.put(partition, replicas));
    }
    target.values().forEach(ids -> ids.forEach(cluster::broker));
    // Repeating the command changes the throttle of its running reassignments.
    return finish(admin, ManualPlan.of(cluster, target, execution.throttle >= 0));
  }

  private Map<TopicPartition, List<Integer>> withFactor(ObservedCluster cluster, int wanted) {
    Map<TopicPartition, List<Integer>> current = new LinkedHashMap<>();
    cluster.partitions(partitions).forEach(it -> current.put(it, cluster.replicasToBe(it)));
    try {
      var target = new LinkedHashMap<>(ReplicationFactor.lower(cluster, current, wanted));
      if (target.size() < current.size()) {
        target.putAll(ReplicationFactor.raise(cluster, current, wanted));
      }
      return target;
    } catch (InvalidReplicationFactorException e) {
      throw CommandFailure.usage(
          String.valueOf(e.getMessage()), "choose another factor, or name brokers with --replicas");
    }
  }
}
