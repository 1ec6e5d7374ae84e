package io.millrace.cli.partition;

import io.millrace.admin.balance.Balancer;
import io.millrace.admin.balance.Goals;
import io.millrace.admin.balance.Plan;
import io.millrace.admin.balance.TrafficMeter;
import io.millrace.cli.reassign.DiskMark;
import io.millrace.cli.reassign.PlannedCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.reassign.ObservedCluster;
import io.millrace.toolkit.reassign.Reassignment;
import io.millrace.toolkit.reassign.TopicPolicies;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace partition balance`.
@Command(
    name = "balance",
    description = {
      "Balance replicas, bytes, leaders and write traffic across brokers and racks, and"
          + " relieve full disks.",
      "Prints the plan with reasons; --execute applies it."
    })
public final class PartitionBalance extends PlannedCommand {
  @Option(
      names = {"-t", "--topic"},
      paramLabel = "TOPIC",
      description = "Only this topic. Repeatable (default: all).")
  List<String> topics = List.of();

  @Option(names = "--leaders-only", description = "Move leaders, copy nothing.")
  boolean leadersOnly;

  @Option(
      names = "--sample",
      paramLabel = "SECONDS",
      description =
          "How long to sample write traffic; 0 ignores traffic (default: ${DEFAULT-VALUE}).")
  int sampleSeconds = 3;

  @Option(names = "--no-disk", description = "Ignore partition sizes and full disks.")
  boolean noDisk;

  @Mixin DiskMark disks = new DiskMark();

  public PartitionBalance(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    ObservedCluster cluster = ObservedCluster.of(admin);
    for (String topic : topics) {
      if (!cluster.topics().containsKey(topic)) {
        throw CommandFailure.failed("there is no topic " + topic, "see: millrace topic list");
      }
    }
    TrafficMeter traffic = new TrafficMeter();
    if (sampleSeconds > 0) {
      traffic.sample(System.nanoTime(), cluster.sizes());
      progress = "measuring write traffic";
      Reassignment.pause(TimeUnit.SECONDS.toMillis(sampleSeconds), "nothing was changed");
      cluster = ObservedCluster.of(admin);
      traffic.sample(System.nanoTime(), cluster.sizes());
    }
    Goals goals =
        (leadersOnly ? Goals.LEADERS_ONLY : noDisk ? Goals.COUNTS_ONLY : Goals.ALL)
            .withFullPercent(disks.fullPercent());
    Plan plan =
        Balancer.plan(
            TopicPolicies.describe(admin, cluster.topics().keySet())
                .applyTo(cluster.layout(Set.of(), topics, traffic)),
            goals);
    Set<TopicPartition> changed =
        plan.changes().stream().map(Plan.Change::partition).collect(Collectors.toSet());
    List<TopicPartition> strayed =
        cluster.strayed(topics).stream().filter(partition -> !changed.contains(partition)).toList();
    return finish(admin, plan, strayed);
  }
}
