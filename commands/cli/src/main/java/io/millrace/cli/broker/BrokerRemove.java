package io.millrace.cli.broker;

import io.millrace.admin.change.Change.RemoveBroker;
import io.millrace.cli.client.ReviewedCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.reassign.ObservedCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace broker remove`.
@Command(
    name = "remove",
    description = "Unregister a broker that is permanently stopped and has no replicas.")
public final class BrokerRemove extends ReviewedCommand {
  @Parameters(paramLabel = "ID", description = "The broker.")
  int id;

  @Option(names = "--force", description = "Even if it is running or still has replicas.")
  boolean force;

  public BrokerRemove(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    ObservedCluster cluster = ObservedCluster.withoutDirectories(admin);
    Node node = cluster.broker(id);
    long replicas =
        cluster.topics().values().stream()
            .flatMap(topic -> topic.partitions().stream())
            .filter(info -> ObservedCluster.replicas(info).contains(id))
            .count();
    if (!force && replicas > 0) {
      throw CommandFailure.failed(
          "broker " + id + " holds " + replicas + " replicas",
          "move them first: millrace broker drain " + id + " --execute");
    }
    if (!force && !node.isFenced()) {
      throw CommandFailure.failed(
          "broker " + id + " is running and would register again", "stop it first");
    }
    if (replicas > 0) {
      review(admin, new RemoveBroker(id), true);
    }
    Failures.await("broker " + id, admin.unregisterBroker(id).all());
    if (json.wanted()) {
      console.json(Json.object("id", id, "removed", true));
    } else {
      console.line("broker " + id + " is unregistered");
    }
    return ExitCode.OK;
  }
}
