package io.millrace.linking.operation;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.ClusterIdentity;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.state.Link;
import io.millrace.linking.sync.AclSync;
import io.millrace.linking.sync.QuotaSync;
import io.millrace.linking.sync.SyncOperations;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// Checks that this cluster could mirror the cluster that now mirrors it.
public record WayBackCheck(LinkHost host, SyncOperations.WayBack request) {

  /// Fails with the reason.
  public CompletableFuture<?> run() {
    var cluster = ClusterIdentity.of(request.clusterId());
    String clusterId = cluster.clusterId();
    return host.findRemote(cluster)
        .thenCompose(remote -> {
          LinkSpec spec = request.spec().withRemote(remote.name());
          var link = new Link(spec, clusterId, true, LinkState.MIRRORING, 0, 0);
          return CompletableFuture.allOf(
              new Preflight(host, spec).checkBrokers(clusterId),
              remote
                  .metadata(
                      new MetadataRequestData()
                          .setTopics(null)
                          .setIncludeTopicAuthorizedOperations(true),
                      cluster)
                  .thenAccept(this::checkTopics),
              Boolean.TRUE.equals(spec.acls())
                  ? new AclSync(host, link).check()
                  : completedFuture(null),
              Boolean.TRUE.equals(spec.quotas())
                  ? new QuotaSync(host, link).check()
                  : completedFuture(null));
        });
  }

  private void checkTopics(RemoteMetadata metadata) {
    Map<String, MetadataResponseTopic> visible = new HashMap<>();
    metadata.topics().values().forEach(topic -> visible.put(topic.name(), topic));
    Preflight.checkTopicPermissions(
        request.topics().stream()
            .map(name ->
                visible.getOrDefault(
                    name,
                    new MetadataResponseTopic().setName(name).setTopicAuthorizedOperations(0)))
            .toList());
  }
}
