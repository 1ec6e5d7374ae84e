package io.millrace.benchmark.broker;

import io.millrace.runtime.real.proxy.DelayProxy;
import io.millrace.toolkit.process.FreePorts;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/// Puts a [DelayProxy] in front of each broker's inter-broker listener. Clients and controllers
/// connect directly.
public final class DelayedLinks implements AutoCloseable {
  private static final String LISTENERS =
      """
      listeners=%1$s,NODES://127.0.0.1:%2$s
      advertised.listeners=%1$s,NODES://127.0.0.1:%3$s
      listener.security.protocol.map=PLAINTEXT:PLAINTEXT,NODES:PLAINTEXT,CONTROLLER:PLAINTEXT
      inter.broker.listener.name=NODES
      """;

  private final List<DelayProxy> proxies = new ArrayList<>();

  private final List<String> addresses = new ArrayList<>();

  /// Reconfigures a cluster that has not started yet.
  public DelayedLinks(BrokerCluster cluster, Duration roundTrip) throws IOException {
    for (int id = 1; id <= cluster.size(); id++) {
      Path file = cluster.node(id).logDirectory().resolveSibling("server.properties");
      List<Integer> ports = FreePorts.choose(2);
      var properties = new Properties();
      properties.load(new StringReader(Files.readString(file)));
      String listeners = properties.getProperty("listeners");
      Files.writeString(
          file,
          LISTENERS.formatted(listeners, ports.get(0), ports.get(1)),
          StandardOpenOption.APPEND);
      proxies.add(new DelayProxy(ports.get(1), ports.get(0), roundTrip.dividedBy(2)));
      proxies.getLast().listen();
      addresses.add("127.0.0.1:" + ports.get(1));
    }
  }

  /// For a remote cluster, whose connections all pass through the proxies.
  public String bootstrap() {
    return String.join(",", addresses);
  }

  @Override
  public void close() throws IOException {
    for (DelayProxy proxy : proxies) {
      proxy.close();
    }
  }
}
