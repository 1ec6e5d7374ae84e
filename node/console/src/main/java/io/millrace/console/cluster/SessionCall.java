package io.millrace.console.cluster;

import io.millrace.console.call.Call;
import io.millrace.console.call.CallHandler;
import io.millrace.server.NodeView;
import java.io.IOException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// Who looks at which cluster, through which node.
///
/// @param signIn how one signs in here
public record SessionCall(NodeView node, String version, String signIn) implements CallHandler {

  record Cluster(String id, String name) {}

  record Session(
      Cluster cluster,
      int node,
      String version,
      @Nullable String user,
      String signIn,
      boolean readOnly,
      long now) {}

  @Override
  public void handle(Call call) throws IOException {
    String id = node.clusterId();
    KafkaPrincipal principal = call.visitor().principal();
    call.answer(
        new Session(
            new Cluster(id, node.config().console().clusterName().orElse(id)),
            node.config().nodeId(),
            version,
            principal.equals(KafkaPrincipal.ANONYMOUS) ? null : principal.getName(),
            signIn,
            call.visitor().readOnly(),
            System.currentTimeMillis()));
  }
}
