package io.millrace.cli.partition;

import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.reassign.ObservedCluster;
import io.millrace.toolkit.reassign.Reassignment;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace partition cancel`.
@Command(
    name = "cancel",
    description = "Cancel reassignments: restore the previous replicas and remove their throttles.")
public final class PartitionCancel extends AdminCommand {
  @Parameters(
      arity = "0..*",
      paramLabel = "TOPIC[:N]",
      description = "A topic, or one partition (default: all running reassignments).")
  List<String> partitions = List.of();

  public PartitionCancel(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    ObservedCluster cluster = ObservedCluster.of(admin);
    Collection<String> words = partitions.isEmpty() ? cluster.topics().keySet() : partitions;
    Collection<TopicPartition> chosen = cluster.partitions(words);
    Set<TopicPartition> cancelled = Reassignment.cancel(admin, chosen);
    for (TopicPartition partition : cancelled) {
      if (json.wanted()) {
        console.json(Json.object("topic", partition.topic(), "partition", partition.partition()));
      } else {
        console.line(partition + "  cancelled");
      }
    }
    if (cancelled.isEmpty() && !json.wanted()) {
      console.line("Nothing was being reassigned.");
    }
    return ExitCode.OK;
  }
}
