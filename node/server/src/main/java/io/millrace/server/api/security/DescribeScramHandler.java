package io.millrace.server.api.security;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.security.Authorization;
import io.millrace.server.api.ClusterView;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;

/// DescribeUserScramCredentials: which users may sign in by SCRAM. Nobody is told their secrets.
public record DescribeScramHandler(ClusterView cluster, Authorization authorization)
    implements ApiHandler<DescribeUserScramCredentialsRequestData> {

  @Override
  public void handle(Request request, DescribeUserScramCredentialsRequestData body, Responder out) {
    if (authorization.allowsOnCluster(request.caller(), AclOperation.DESCRIBE)) {
      out.respond(cluster.image().scram().describe(body));
    } else if (body.users() != null) {
      out.respond(
          new DescribeUserScramCredentialsRequest.Builder(body)
              .build()
              .getErrorResponse(Errors.CLUSTER_AUTHORIZATION_FAILED.exception())
              .data());
    } else { // For which Kafka fails to make an answer, and so gives none.
      out.respond(
          new DescribeUserScramCredentialsResponseData()
              .setErrorCode(Errors.CLUSTER_AUTHORIZATION_FAILED.code())
              .setErrorMessage(Errors.CLUSTER_AUTHORIZATION_FAILED.message()));
    }
  }
}
