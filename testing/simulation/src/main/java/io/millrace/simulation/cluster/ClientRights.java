package io.millrace.simulation.cluster;

import io.millrace.server.NodeAssembly;
import io.millrace.simulation.client.SignIn;
import io.millrace.simulation.client.rights.AppliedRights;
import io.millrace.simulation.client.rights.RightsClients;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;

/// What each broker knows of a client's rights, in a cluster whose nodes have Kafka's authorizer.
record ClientRights(List<SimulatedNode> nodes, String client) implements AppliedRights {

  /// Of a node with a listener where clients sign in. At the others everybody may do everything.
  ///
  /// @param controls whether the node is a controller, too
  static Map<String, String> settings(String host, boolean controls) {
    String listeners =
        String.format(
            "PLAINTEXT://%s:%d,CLIENTS://%s:%d",
            host, SimulatedCluster.BROKER_PORT, host, SignIn.PORT);
    return Map.of(
        "listeners",
        controls
            ? listeners + ",CONTROLLER://" + host + ":" + SimulatedCluster.CONTROLLER_PORT
            : listeners,
        "listener.security.protocol.map",
        "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CLIENTS:SASL_PLAINTEXT",
        "listener.name.clients.sasl.enabled.mechanisms",
        "PLAIN",
        "listener.name.clients.plain.sasl.jaas.config",
        SignIn.jaas(
            List.of(
                SignIn.MEMBER, SignIn.CONTRACTOR, RightsClients.VISITOR, RightsClients.STRANGER)),
        "authorizer.class.name",
        StandardAuthorizer.class.getName(),
        "super.users",
        "User:ANONYMOUS");
  }

  @Override
  public Map<Integer, Boolean> now() {
    Map<Integer, Boolean> now = new TreeMap<>();
    for (SimulatedNode node : nodes) {
      NodeAssembly assembly = node.assembly();
      if (assembly != null && assembly.image() != null && node.isReady()) {
        now.put(
            node.id(),
            assembly.image().acls().acls().values().stream()
                .anyMatch(acl -> acl.principal().equals("User:" + client)));
      }
    }
    return now;
  }

  @Override
  public boolean areComplete() {
    return nodes.stream().allMatch(SimulatedNode::isReady);
  }
}
