package io.millrace.server.api.metadata;

import io.millrace.metadata.identity.ClusterIncarnation;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Request.ListenerRole;
import io.millrace.network.request.Responder;
import io.millrace.security.Authorization;
import io.millrace.server.api.ClusterView;
import java.util.function.IntSupplier;
import org.apache.kafka.clients.admin.EndpointType;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBrokerCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/// DescribeCluster: the brokers, by a broker's listener; the controllers, by a controller's
/// (KIP-919).
public record DescribeClusterHandler(ClusterView cluster, Authorization authorization)
    implements ApiHandler<DescribeClusterRequestData> {

  @Override
  public void handle(Request request, DescribeClusterRequestData body, Responder out) {
    DescribeClusterResponseData response =
        request.listener() == ListenerRole.CONTROLLER
            ? controllers(request, body)
            : brokers(request, body);
    ClusterIncarnation.describe(body, response, cluster.image());
    out.respond(response);
  }

  private DescribeClusterResponseData brokers(Request request, DescribeClusterRequestData body) {
    DescribeClusterBrokerCollection nodes = new DescribeClusterBrokerCollection();
    cluster
        .cache()
        .getBrokerNodes(request.listenerName())
        .forEach(node -> {
          if (!node.isFenced() || body.includeFencedBrokers()) {
            nodes.mustAdd(
                new DescribeClusterBroker()
                    .setBrokerId(node.id())
                    .setHost(node.host())
                    .setPort(node.port())
                    .setRack(node.rack())
                    .setIsFenced(node.isFenced()));
          }
        });
    return answer(request, body, EndpointType.BROKER, nodes, () -> cluster.someBroker(request));
  }

  /// Needs more of the caller than on a broker: who may reach controllers directly administers.
  private DescribeClusterResponseData controllers(
      Request request, DescribeClusterRequestData body) {
    if (!cluster.features().metadataVersionOrThrow().isControllerRegistrationSupported()) {
      throw new UnsupportedVersionException(
          "Direct-to-controller communication is not supported with the current MetadataVersion.");
    }
    authorization.requireOnCluster(request.caller(), AclOperation.ALTER);
    DescribeClusterBrokerCollection nodes = new DescribeClusterBrokerCollection();
    cluster
        .image()
        .cluster()
        .controllers()
        .values()
        .forEach(controller ->
            controller
                .node(request.listenerName().value())
                .ifPresent(node ->
                    nodes.mustAdd(
                        new DescribeClusterBroker()
                            .setBrokerId(node.id())
                            .setHost(node.host())
                            .setPort(node.port()))));
    return answer(request, body, EndpointType.CONTROLLER, nodes, cluster::quorumLeader);
  }

  private DescribeClusterResponseData answer(
      Request request,
      DescribeClusterRequestData body,
      EndpointType here,
      DescribeClusterBrokerCollection nodes,
      IntSupplier controller) {
    EndpointType wanted = EndpointType.fromId(body.endpointType());
    if (wanted == EndpointType.UNKNOWN) {
      return refusal(
          request,
          Errors.UNSUPPORTED_ENDPOINT_TYPE,
          "Unsupported endpoint type " + body.endpointType());
    }
    if (wanted != here) {
      return refusal(
          request,
          Errors.MISMATCHED_ENDPOINT_TYPE,
          "The request was sent to an endpoint of type "
              + here
              + ", but we wanted an endpoint of type "
              + wanted);
    }
    int operations = Integer.MIN_VALUE;
    if (body.includeClusterAuthorizedOperations()) {
      operations =
          authorization.allowsOnCluster(request.caller(), AclOperation.DESCRIBE)
              ? authorization.operations(
                  request.caller(), ResourceType.CLUSTER, Resource.CLUSTER_NAME)
              : 0;
    }
    int controllerId = controller.getAsInt();
    return new DescribeClusterResponseData()
        .setClusterId(cluster.clusterId())
        .setControllerId(nodes.find(controllerId) == null ? -1 : controllerId)
        .setClusterAuthorizedOperations(operations)
        .setBrokers(nodes)
        .setEndpointType(here.id());
  }

  /// Version 0 knows nothing of endpoint types.
  private static DescribeClusterResponseData refusal(
      Request request, Errors error, String message) {
    Errors shown = request.version() == 0 ? Errors.INVALID_REQUEST : error;
    return new DescribeClusterResponseData().setErrorCode(shown.code()).setErrorMessage(message);
  }
}
