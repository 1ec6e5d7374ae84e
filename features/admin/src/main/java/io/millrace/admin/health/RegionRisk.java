package io.millrace.admin.health;

import io.millrace.admin.text.ShellCommand;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/// Why a partition would not survive the loss of a region, and the fix.
enum RegionRisk {
  TOO_FEW_REGIONS("the cluster has fewer than three regions", "add brokers in a third region"),
  TOO_FEW_REPLICAS(
      "the replication factor is below 3",
      "millrace partition reassign TOPIC --replication-factor 3 --execute"),
  MIN_RACKS_TOO_HIGH(
      "min.insync.racks leaves no region to spare",
      "millrace config set topic TOPIC min.insync.racks=2"),
  MIN_ISR_TOO_HIGH(
      "too few replicas would remain for min.insync.replicas",
      "millrace config set topic TOPIC min.insync.replicas=2 min.insync.racks=2"),
  UNEVEN_PLACEMENT("too many replicas share a region", "millrace partition balance --execute"),
  OUT_OF_SYNC(
      "replicas in other regions are out of sync",
      "restore those replicas first: millrace partition status"),
  SINGLE_REGION_ACKS(
      "one region alone can acknowledge a write",
      "millrace config set topic TOPIC min.insync.racks=2");

  private static final int MAX_TOPICS_IN_REMEDY = 10;

  private final String cause;
  private final String remedy;

  RegionRisk(String cause, String remedy) {
    this.cause = cause;
    this.remedy = remedy;
  }

  Problem toProblem(Collection<String> regions, Collection<TopicPartition> partitions) {
    List<String> topics = partitions.stream().map(TopicPartition::topic).distinct().toList();
    boolean losesRecords = this == SINGLE_REGION_ACKS;
    String effect = losesRecords ? " could lose acknowledged records" : " would stop writes";
    return Problem.of(
            losesRecords ? ProblemKind.REGION_DURABILITY : ProblemKind.REGION_AVAILABILITY,
            "losing region " + String.join(" or ", regions) + effect + ", because " + cause,
            remedyFor(topics))
        .on(partitions);
  }

  private String remedyFor(List<String> topics) {
    if (!remedy.contains("TOPIC")) {
      return remedy;
    }
    List<String> named = topics.stream().limit(MAX_TOPICS_IN_REMEDY).toList();
    String command =
        this == TOO_FEW_REPLICAS
            ? command(named)
            : String.join(" && ", named.stream().map(it -> command(List.of(it))).toList());
    int omitted = topics.size() - named.size();
    return (this == SINGLE_REGION_ACKS ? "once the replicas span three regions: " : "")
        + command
        + (omitted == 0 ? "" : "  # and " + omitted + " more: run health again");
  }

  private String command(List<String> topics) {
    String[] parts = remedy.substring("millrace ".length()).split(" TOPIC ", 2);
    var command = new ShellCommand(parts[0]).arguments(topics);
    List<String> rest = List.of(parts[1].split(" "));
    if (this == TOO_FEW_REPLICAS) {
      rest.forEach(command::flag);
    } else {
      command.arguments(rest);
    }
    return command.toString();
  }
}
