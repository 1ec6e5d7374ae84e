package io.millrace.cli.broker;

import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.health.ClusterHealth;
import io.millrace.toolkit.reassign.ObservedCluster;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import picocli.CommandLine.Command;

/// `millrace broker list`.
@Command(
    name = "list",
    description = "Show the registered brokers: state, leaders, replicas, bytes.")
public final class BrokerList extends AdminCommand {
  public BrokerList(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    ObservedCluster cluster = ObservedCluster.of(admin);
    for (ClusterHealth.Broker broker : ClusterHealth.brokersOf(cluster, true)) {
      if (json.wanted()) {
        Node node = Objects.requireNonNull(cluster.brokers().get(broker.id()));
        console.json(
            Json.object(
                "id", broker.id(),
                "host", node.host(),
                "port", node.port(),
                "rack", broker.rack(),
                "state", broker.state(),
                "leaders", broker.leaders(),
                "replicas", broker.replicas(),
                "in_sync", broker.inSync(),
                "bytes", broker.bytes()));
      } else {
        console.line(broker.line());
      }
    }
    return ExitCode.OK;
  }
}
