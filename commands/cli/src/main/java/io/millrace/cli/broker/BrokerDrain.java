package io.millrace.cli.broker;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.balance.Balancer;
import io.millrace.admin.balance.Goals;
import io.millrace.admin.balance.Plan;
import io.millrace.admin.balance.TrafficMeter;
import io.millrace.admin.client.Futures;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.cli.reassign.DiskMark;
import io.millrace.cli.reassign.PlannedCommand;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.TerminalText;
import io.millrace.toolkit.reassign.DrainRounds;
import io.millrace.toolkit.reassign.ObservedCluster;
import io.millrace.toolkit.reassign.Reassignment;
import io.millrace.toolkit.reassign.TopicPolicies;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidTopicException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace broker drain`.
@Command(
    name = "drain",
    description = {
      "Cordon a broker and move all its replicas and leaders to others.",
      "Prints the plan; --execute applies it."
    })
public final class BrokerDrain extends PlannedCommand {
  private static final int TRASH_TIMEOUT_MS = 12_000;

  @Parameters(paramLabel = "ID", description = "The broker.")
  int id;

  @Mixin DiskMark disks = new DiskMark();

  public BrokerDrain(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    ObservedCluster cluster = ObservedCluster.of(admin);
    boolean alive = !cluster.broker(id).isFenced();
    if (alive) {
      warnOfTrash(admin);
    }
    if (!execution.execute) {
      return finish(admin, plan(admin, cluster));
    }
    if (alive && !cluster.isCordoned(id)) {
      // First, so that nothing new lands there meanwhile.
      BrokerCordon.set(admin, id, true);
    }
    if (execution.noWait) {
      return finish(admin, plan(admin, ObservedCluster.of(admin)));
    }
    new DrainRounds(
            id,
            () -> plan(admin, ObservedCluster.of(admin)),
            plan -> finish(admin, plan),
            Reassignment::pause)
        .run();
    return ExitCode.OK;
  }

  /// The trash does not move with the replicas.
  private void warnOfTrash(Admin admin) {
    List<TrashEntry> entries;
    try {
      entries =
          Futures.get(
                  new ManagementClient(admin, TRASH_TIMEOUT_MS)
                      .read(TrashOperations.LIST, new NoParameters()))
              .dependentOn(id);
    } catch (InvalidTopicException _) {
      // Kafka has no trash.
      return;
    } catch (ApiException e) {
      console.note("The trash of broker " + id + " is unknown: " + e.getMessage());
      return;
    }
    if (!entries.isEmpty()) {
      console.note(
          TerminalText.oneLine(
              "Only broker %d has records or offsets of %s in the trash, such as %s. Cordoned brokers are not counted. A drain does not move them. Restore them before you remove the broker: millrace trash list"
                  .formatted(
                      id,
                      entries.size() == 1 ? "1 entry" : entries.size() + " entries",
                      entries.getFirst().resource())));
    }
  }

  private Plan plan(Admin admin, ObservedCluster cluster) {
    return plan(
        cluster,
        id,
        Goals.EVACUATE.withFullPercent(disks.fullPercent()),
        TopicPolicies.describe(admin, cluster.topics().keySet()));
  }

  /// What takes everything from a broker. What somebody is taking from it already is asked for
  /// again, which changes nothing and is waited for.
  static Plan plan(ObservedCluster cluster, int id, Goals goals, TopicPolicies policies) {
    Plan plan =
        Balancer.plan(
            policies.applyTo(cluster.layout(Set.of(id), List.of(), new TrafficMeter())), goals);
    List<Plan.Change> changes = new ArrayList<>(plan.changes());
    cluster
        .moving()
        .forEach((partition, now) -> {
          if (now.removingReplicas().contains(id)
              && changes.stream().noneMatch(change -> change.partition().equals(partition))) {
            changes.add(
                new Plan.Change(
                    partition,
                    now.replicas(),
                    cluster.replicasToBe(partition),
                    0,
                    Plan.Goal.EVACUATION,
                    List.of("leaves broker " + id + " already")));
          }
        });
    return new Plan(changes, plan.stuck(), plan.notes(), plan.before(), plan.after());
  }

  /// Where it waits, it looks again.
  @Override
  protected void onOutdated(List<TopicPartition> partitions) {
    if (execution.noWait) {
      super.onOutdated(partitions);
    }
  }
}
