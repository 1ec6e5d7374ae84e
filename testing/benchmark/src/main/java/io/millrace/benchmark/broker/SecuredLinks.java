package io.millrace.benchmark.broker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A cluster whose nodes connect to each other with mutual TLS, and brokers sign in with SCRAM
/// besides. Clients have a plain listener, so that only the nodes' own connections differ from
/// those of any other cluster.
public final class SecuredLinks {
  private static final String LISTENERS =
      """

      listeners=PLAINTEXT://127.0.0.1:${port},NODES://127.0.0.1:${nodesPort},\
      CONTROLLER://127.0.0.1:${controllerPort}
      advertised.listeners=PLAINTEXT://127.0.0.1:${port},NODES://127.0.0.1:${nodesPort}
      listener.security.protocol.map=PLAINTEXT:PLAINTEXT,NODES:SASL_SSL,CONTROLLER:SSL
      inter.broker.listener.name=NODES
      listener.name.nodes.ssl.client.auth=required
      listener.name.controller.ssl.client.auth=required
      sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512
      listener.name.nodes.sasl.enabled.mechanisms=SCRAM-SHA-512
      listener.name.nodes.scram-sha-512.sasl.jaas.config=\
      org.apache.kafka.common.security.scram.ScramLoginModule required \
      username="node" password="of-nodes";
      """;

  /// Makes the user as whom all nodes sign in.
  private static final List<String> USER =
      List.of("--add-scram", "SCRAM-SHA-512=[name=node,password=of-nodes]");

  private SecuredLinks() {}

  /// Makes a certificate for all nodes, configures and formats them. Does not start them.
  ///
  /// @param make the broker whose make they have and below whose directory they live
  public static BrokerCluster cluster(BrokerUnderTest make, String name, int nodes)
      throws IOException {
    Path home = Files.createTempDirectory(make.logDirectory().resolveSibling(""), name);
    NodeCertificate certificate = new NodeCertificate(home);
    return make.cluster(
        name,
        nodes,
        new ClusterSettings(LISTENERS + certificate.shown() + certificate.trusted(), USER));
  }
}
