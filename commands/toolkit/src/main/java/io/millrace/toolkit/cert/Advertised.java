package io.millrace.toolkit.cert;

import io.millrace.config.InvalidConfiguration;
import io.millrace.config.NodeConfig;
import io.millrace.security.RenewableTls;
import io.millrace.security.certificate.Certificates;
import io.millrace.server.ListenerTls;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.input.NodeProperties;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/// A listener with TLS as a node's configuration describes it.
///
/// @param host what clients are told to connect to
/// @param path the certificate that they are shown there, and its issuers
/// @param problems found by the trial handshakes of a start
public record Advertised(
    String listener, String host, int port, List<X509Certificate> path, List<String> problems) {

  /// All of a node, which need not run.
  ///
  /// @throws CommandFailure if the configuration or a store cannot be read
  public static List<Advertised> by(Path file) {
    NodeConfig config;
    try {
      config = NodeConfig.parse(NodeProperties.read(file));
    } catch (InvalidConfiguration e) {
      throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), "", e);
    }
    String name = config.listeners().advertiseHostName() ? hostName() : "";
    List<Endpoint> endpoints = new ArrayList<>(config.listeners().advertisedBroker(Map.of(), name));
    endpoints.addAll(config.listeners().advertisedController(Map.of(), name));
    List<Advertised> found = new ArrayList<>();
    for (Endpoint endpoint : endpoints) {
      if (endpoint.securityProtocol() == SecurityProtocol.SSL
          || endpoint.securityProtocol() == SecurityProtocol.SASL_SSL) {
        found.add(of(config, endpoint));
      }
    }
    if (found.isEmpty()) {
      throw CommandFailure.failed(
          file + " has no listener with TLS", "check listener.security.protocol.map");
    }
    return found;
  }

  private static String hostName() {
    try {
      return InetAddress.getLocalHost().getCanonicalHostName();
    } catch (UnknownHostException e) {
      throw new CommandFailure(
          ExitCode.FAILED, "cannot determine the name of this host", "set advertised.listeners", e);
    }
  }

  private static Advertised of(NodeConfig config, Endpoint endpoint) {
    String listener = endpoint.listener();
    ListenerTls configured = new ListenerTls(config, ListenerName.normalised(listener));
    RenewableTls tls;
    try {
      tls = configured.read();
    } catch (KafkaException | IllegalArgumentException e) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "the certificate of " + listener + " cannot be read: " + RenewableTls.reason(e),
          "see ssl.keystore.location and its password",
          e);
    }
    if (tls.chain().isEmpty()) {
      throw CommandFailure.failed(
          listener + " has no certificate", "set ssl.keystore.location to it and its key");
    }
    List<String> problems = new ArrayList<>();
    try {
      configured.verify(tls);
    } catch (KafkaException e) {
      problems.add(RenewableTls.reason(e));
    }
    return new Advertised(listener, endpoint.host(), endpoint.port(), tls.path(), problems);
  }

  /// Whether clients that compare names accept the certificate.
  public boolean fits() {
    return Certificates.isValidFor(path.getFirst(), host);
  }
}
