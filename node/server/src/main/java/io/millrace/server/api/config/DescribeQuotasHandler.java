package io.millrace.server.api.config;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.security.Authorization;
import io.millrace.server.api.ClusterView;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;

/// DescribeClientQuotas: the quotas that the cluster's metadata has. `kafka-configs` asks for them
/// whenever it describes a user.
public record DescribeQuotasHandler(ClusterView cluster, Authorization authorization)
    implements ApiHandler<DescribeClientQuotasRequestData> {

  @Override
  public void handle(Request request, DescribeClientQuotasRequestData body, Responder out) {
    authorization.requireOnCluster(request.caller(), AclOperation.DESCRIBE_CONFIGS);
    out.respond(cluster.image().clientQuotas().describe(body));
  }
}
