package io.millrace.benchmark.broker;

import io.millrace.toolkit.process.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A node of its own with three listeners for clients: a plain one, one with TLS, and one where
/// users sign in with SCRAM. Both makes get the same settings, and the same cipher suite.
public final class SecuredNode {
  private final BrokerCluster cluster;
  private final int tlsPort;
  private final int usersPort;

  private SecuredNode(BrokerCluster cluster, int tlsPort, int usersPort) {
    this.cluster = cluster;
    this.tlsPort = tlsPort;
    this.usersPort = usersPort;
  }

  /// Makes a certificate, configures and formats the node. Does not start it.
  ///
  /// @param make the broker whose make it has and below whose directory it lives
  /// @param settings more lines of `server.properties`
  public static SecuredNode of(BrokerUnderTest make, String name, String settings)
      throws IOException {
    Path home = Files.createTempDirectory(make.logDirectory().resolveSibling(""), name);
    NodeCertificate certificate = new NodeCertificate(home);
    List<Integer> ports = FreePorts.choose(2);
    String listeners =
        """

        listeners=CONTROLLER://127.0.0.1:${controllerPort},%1$s
        advertised.listeners=%1$s
        listener.security.protocol.map=\
        CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,TLS:SSL,USERS:SASL_PLAINTEXT
        %2$s\
        listener.name.users.sasl.enabled.mechanisms=SCRAM-SHA-256
        listener.name.users.scram-sha-256.sasl.jaas.config=\
        org.apache.kafka.common.security.scram.ScramLoginModule required;
        """
            .formatted(
                "PLAINTEXT://127.0.0.1:${port},TLS://127.0.0.1:%d,USERS://127.0.0.1:%d"
                    .formatted(ports.get(0), ports.get(1)),
                certificate.shown());
    return new SecuredNode(
        make.cluster(name, 1, new ClusterSettings(listeners + settings, List.of())),
        ports.get(0),
        ports.get(1));
  }

  /// Its address is that of the plain listener.
  public BrokerCluster cluster() {
    return cluster;
  }

  /// Where connections are encrypted.
  public InetSocketAddress tls() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), tlsPort);
  }

  /// Where users sign in.
  public InetSocketAddress users() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), usersPort);
  }
}
