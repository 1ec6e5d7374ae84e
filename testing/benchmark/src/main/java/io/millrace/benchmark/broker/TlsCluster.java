package io.millrace.benchmark.broker;

import java.io.IOException;
import java.nio.file.Files;

/// A cluster with TLS on every connection: those of clients, followers and controllers.
public final class TlsCluster {
  private static final String LISTENERS =
      """
      listeners=SSL://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}
      advertised.listeners=SSL://127.0.0.1:${port}
      listener.security.protocol.map=SSL:SSL,CONTROLLER:SSL
      inter.broker.listener.name=SSL
      """;

  private TlsCluster() {}

  /// Configures and formats nodes of the same product as `broker`. Does not start them.
  public static BrokerCluster of(BrokerUnderTest broker, String name, int nodes)
      throws IOException {
    var certificate =
        new NodeCertificate(
            Files.createTempDirectory(broker.logDirectory().resolveSibling(""), name));
    return broker
        .cluster(name, nodes, LISTENERS + certificate.shown() + certificate.trusted())
        .withClientSecurity(certificate.clientSettings());
  }
}
