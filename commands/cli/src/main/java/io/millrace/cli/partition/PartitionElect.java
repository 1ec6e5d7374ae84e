package io.millrace.cli.partition;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation;
import io.millrace.admin.change.Change.ElectUnclean;
import io.millrace.admin.client.Futures;
import io.millrace.admin.report.BrokerReports;
import io.millrace.admin.report.ReplicaConflict;
import io.millrace.cli.client.ReviewedCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.reassign.ObservedCluster;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace partition elect`.
@Command(name = "elect", description = "Elect preferred leaders that are in sync.")
public final class PartitionElect extends ReviewedCommand {
  private static final int REPORT_TIMEOUT_MS = 5_000;

  @Parameters(
      arity = "0..*",
      paramLabel = "TOPIC[:N]",
      description = "A topic, or one partition (default: all).")
  List<String> partitions = List.of();

  @Option(
      names = "--unclean",
      description =
          "Elect any available replica of partitions without a leader. Records that only other"
              + " replicas have are removed. If the logs of all replicas are missing, the"
              + " partition restarts empty.")
  boolean unclean;

  public PartitionElect(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    if (unclean && partitions.isEmpty()) {
      throw CommandFailure.usage(
          "--unclean can lose records, so the partitions must be named",
          "for example: partition elect --unclean orders:0");
    }
    ObservedCluster cluster = ObservedCluster.of(admin);
    Set<TopicPartition> chosen =
        new LinkedHashSet<>(
            cluster.partitions(partitions.isEmpty() ? cluster.topics().keySet() : partitions));
    if (unclean) {
      chosen.stream()
          .collect(
              Collectors.groupingBy(
                  TopicPartition::topic,
                  TreeMap::new,
                  Collectors.mapping(TopicPartition::partition, Collectors.toList())))
          .forEach((topic, indexes) -> review(admin, new ElectUnclean(topic, indexes), true));
    }
    ElectionType type = unclean ? ElectionType.UNCLEAN : ElectionType.PREFERRED;
    Map<TopicPartition, Optional<Throwable>> results =
        Failures.await("leaders", admin.electLeaders(type, chosen).partitions());
    Set<TopicPartition> waiting = unclean ? waitingLeaders(admin) : Set.of();
    int elected = 0;
    int failed = 0;
    for (var result : sorted(results).entrySet()) {
      String outcome =
          switch (result.getValue().orElse(null)) {
            case null -> "elected";
            case ElectionNotNeededException _ when waiting.contains(result.getKey()) ->
                "failed: its leader waits to compare logs with stopped brokers. To give up their records, set"
                    + " unclean.leader.election.enable=true on the topic until it is served";
            case ElectionNotNeededException _ -> "";
            case Throwable thrown -> "failed: " + thrown.getMessage();
          };
      elected += outcome.equals("elected") ? 1 : 0;
      failed += outcome.startsWith("failed") ? 1 : 0;
      if (!outcome.isEmpty()) {
        print(result.getKey(), outcome);
      }
    }
    if (!json.wanted()) {
      console.line(
          elected + " elected, " + (chosen.size() - elected - failed) + " needed no election");
    }
    if (failed > 0) {
      throw CommandFailure.failed(
          "the election failed for " + failed + " partitions", "see: millrace broker list");
    }
    return ExitCode.OK;
  }

  /// The controller considers these partitions online. Empty if the brokers cannot report them.
  private static Set<TopicPartition> waitingLeaders(Admin admin) {
    try {
      return Futures.get(
              new ManagementClient(admin, REPORT_TIMEOUT_MS)
                  .read(BrokerReports.CONFLICTS, new Operation.NoParameters()))
          .brokers()
          .values()
          .stream()
          .flatMap(List::stream)
          .filter(conflict -> !conflict.awaitedBrokers().isEmpty())
          .map(ReplicaConflict::partition)
          .collect(Collectors.toSet());
    } catch (ApiException _) {
      return Set.of();
    }
  }

  private static TreeMap<TopicPartition, Optional<Throwable>> sorted(
      Map<TopicPartition, Optional<Throwable>> results) {
    TreeMap<TopicPartition, Optional<Throwable>> sorted =
        new TreeMap<>(
            java.util.Comparator.comparing(TopicPartition::topic)
                .thenComparingInt(TopicPartition::partition));
    sorted.putAll(results);
    return sorted;
  }

  private void print(TopicPartition partition, String outcome) {
    if (json.wanted()) {
      console.json(
          Json.object(
              "topic", partition.topic(), "partition", partition.partition(), "result", outcome));
    } else {
      console.line(partition + "  " + outcome);
    }
  }
}
