package io.millrace.server.rights;

import io.millrace.server.fuzz.FuzzClient;
import io.millrace.server.fuzz.FuzzedNode;
import io.millrace.server.rights.RightsTable.Listener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;

/// Nodes in this process whose clients may lack rights ([ShortOfRights]).
final class RightsCluster extends AskedCluster {

  private final FuzzedNode controller;
  private final FuzzedNode broker;

  private RightsCluster(FuzzedNode controller, FuzzedNode broker) {
    this.controller = controller;
    this.broker = broker;
  }

  /// One node with both roles.
  static RightsCluster ofOneNode(Path dir) throws Exception {
    FuzzedNode node = new FuzzedNode(dir, 1, settings());
    return new RightsCluster(node, node);
  }

  /// A broker that forwards to its controller.
  static RightsCluster ofTwoNodes(Path dir) throws Exception {
    Map<String, String> settings = settings();
    settings.put("process.roles", "controller");
    settings.put("listeners", "CONTROLLER://127.0.0.1:0");
    FuzzedNode controller = new FuzzedNode(dir.resolve("controller"), 2, settings);
    settings.put("process.roles", "broker");
    settings.put("listeners", "PLAINTEXT://127.0.0.1:0");
    settings.put("controller.quorum.bootstrap.servers", "127.0.0.1:" + controller.controllerPort());
    return new RightsCluster(controller, new FuzzedNode(dir.resolve("broker"), 1, settings));
  }

  private static Map<String, String> settings() {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.put("authorizer.class.name", ShortOfRights.class.getName());
    settings.put("super.users", "User:ANONYMOUS");
    return settings;
  }

  @Override
  protected AbstractResponse send(
      String clientId, Listener listener, ApiKeys api, short version, ApiMessage request)
      throws IOException {
    int port = listener == Listener.BROKER ? broker.port() : controller.controllerPort();
    try (FuzzClient client = new FuzzClient(port)) {
      return client.ask(clientId, api, version, request);
    }
  }

  @Override
  public void close() throws Exception {
    broker.close();
    if (controller != broker) {
      controller.close();
    }
  }
}
