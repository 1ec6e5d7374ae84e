package io.millrace.cli.broker;

import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.client.BrokerClient;
import io.millrace.admin.report.NodeVersion;
import io.millrace.cli.client.AdminCommand;
import io.millrace.spi.management.BrokerFanOut;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.health.ClusterHealth;
import io.millrace.toolkit.reassign.ObservedCluster;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import picocli.CommandLine.Command;

/// `millrace broker list`.
@Command(
    name = "list",
    description = "Show the registered brokers: state, leaders, replicas, bytes, version.")
public final class BrokerList extends AdminCommand {
  private static final int VERSION_TIMEOUT_MS = 5_000;

  public BrokerList(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    ObservedCluster cluster = ObservedCluster.of(admin);
    Map<Node, DescribeConfigsResponse> responses = askVersions(cluster);
    for (ClusterHealth.Broker broker : ClusterHealth.brokersOf(cluster, true)) {
      Node node = Objects.requireNonNull(cluster.brokers().get(broker.id()));
      String version = null;
      String otherwise = "unknown";
      if (responses.get(node) instanceof DescribeConfigsResponse response) {
        try {
          version = KafkaTransport.response(NodeVersion.OPERATION, response.data()).version();
        } catch (ApiException e) {
          otherwise = BrokerFanOut.isUnsupported(e) ? "before 0.9, or Kafka" : otherwise;
        }
      }
      if (json.wanted()) {
        console.json(
            Json.object(
                "id",
                broker.id(),
                "host",
                node.host(),
                "port",
                node.port(),
                "rack",
                broker.rack(),
                "state",
                broker.state(),
                "leaders",
                broker.leaders(),
                "replicas",
                broker.replicas(),
                "in_sync",
                broker.inSync(),
                "bytes",
                broker.bytes(),
                "version",
                version));
      } else {
        console.line(broker.line() + "  version " + Objects.requireNonNullElse(version, otherwise));
      }
    }
    return ExitCode.OK;
  }

  /// Asks only the brokers that have just responded, so that a silent one delays the list once.
  private Map<Node, DescribeConfigsResponse> askVersions(ObservedCluster cluster) {
    var request =
        new DescribeConfigsRequest.Builder(
            KafkaTransport.read(NodeVersion.OPERATION, new Operation.NoParameters()));
    Map<Node, DescribeConfigsRequest.Builder> requests =
        cluster.brokers().values().stream()
            .filter(node -> cluster.directories().containsKey(node.id()))
            .collect(Collectors.toMap(node -> node, _ -> request));
    try (var brokers = new BrokerClient(clientConfig, VERSION_TIMEOUT_MS)) {
      return brokers.ask(requests, DescribeConfigsResponse.class);
    } catch (IOException e) {
      console.note("warning: the versions are unknown: " + e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return Map.of();
  }
}
