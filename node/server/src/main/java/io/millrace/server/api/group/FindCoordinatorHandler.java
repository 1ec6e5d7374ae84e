package io.millrace.server.api.group;

import io.millrace.coordination.share.ShareCoordinatorHost;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.server.api.TopicCreation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.share.SharePartitionKey;
import org.jspecify.annotations.Nullable;

/// FindCoordinator: which broker serves a group or a transactional id, as the leader of its
/// partition of the coordinators' topic. Where there is no such topic yet, it is made, and the
/// client asks again.
///
/// One key a request up to version 3, a list of them from 4 on; share coordinators from 6 on.
///
/// @param transactions the partition that a transactional id belongs to
record FindCoordinatorHandler(
    Groups groups, TopicCreation creation, Function<String, TopicPartition> transactions)
    implements ApiHandler<FindCoordinatorRequestData> {

  private static final int FIRST_WITH_KEY_LIST = 4;
  private static final int FIRST_WITH_SHARE = 6;

  @Override
  public void handle(Request request, FindCoordinatorRequestData body, Responder out) {
    CoordinatorType type = type(body.keyType());
    FindCoordinatorResponseData response = new FindCoordinatorResponseData();
    if (request.version() < FIRST_WITH_KEY_LIST) {
      Found found = find(request, type, body.key());
      if (found.error != Errors.NONE) {
        out.fail(found.error.exception());
        return;
      }
      response
          .setErrorCode(found.error.code())
          .setErrorMessage(found.error.message())
          .setNodeId(found.node.id())
          .setHost(found.node.host())
          .setPort(found.node.port());
    } else {
      List<Coordinator> coordinators = new ArrayList<>(body.coordinatorKeys().size());
      for (String key : body.coordinatorKeys()) {
        Found found = find(request, type, key);
        coordinators.add(
            new Coordinator()
                .setKey(key)
                .setErrorCode(found.error.code())
                .setErrorMessage("")
                .setNodeId(found.node.id())
                .setHost(found.node.host())
                .setPort(found.node.port()));
      }
      response.setCoordinators(coordinators);
    }
    out.respond(response);
  }

  private static CoordinatorType type(byte id) {
    try {
      return CoordinatorType.forId(id);
    } catch (IllegalArgumentException e) {
      throw new InvalidRequestException("Unknown coordinator type " + id, e);
    }
  }

  private Found find(Request request, CoordinatorType type, String key) {
    return switch (type) {
      case GROUP ->
          groups.allows(request, AclOperation.DESCRIBE, key)
              ? findGroup(request, key)
              : Found.not(Errors.GROUP_AUTHORIZATION_FAILED);
      case TRANSACTION ->
          groups
                  .authorization()
                  .allows(
                      request.caller(), AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, key)
              ? findLeader(request, transactions.apply(key))
              : Found.not(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
      case SHARE -> {
        if (request.version() < FIRST_WITH_SHARE) {
          yield Found.not(Errors.INVALID_REQUEST);
        }
        groups.authorization().requireOnCluster(request.caller(), AclOperation.CLUSTER_ACTION);
        yield findShare(request, key);
      }
    };
  }

  private Found findGroup(Request request, String group) {
    int partition;
    try {
      partition = groups.coordinator().partitionFor(group);
    } catch (ApiException e) {
      return Found.not(Errors.forException(e));
    }
    return findLeader(request, new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, partition));
  }

  private Found findShare(Request request, String key) {
    SharePartitionKey parsed;
    try {
      parsed = SharePartitionKey.getInstance(key);
    } catch (IllegalArgumentException _) {
      return Found.not(Errors.INVALID_REQUEST);
    }
    return findLeader(request, ShareCoordinatorHost.shardOf(parsed, groups.cluster().image()));
  }

  private Found findLeader(Request request, TopicPartition shard) {
    TopicImage topic = groups.cluster().image().topics().getTopic(shard.topic());
    if (topic == null) {
      creation.createInternal(request, shard.topic());
      return Found.not(Errors.COORDINATOR_NOT_AVAILABLE);
    }
    @Nullable PartitionRegistration registration = topic.partitions().get(shard.partition());
    if (registration == null) {
      return Found.not(Errors.COORDINATOR_NOT_AVAILABLE);
    }
    return groups
        .cluster()
        .cache()
        .getAliveBrokerNode(registration.leader, request.listenerName())
        .map(node -> new Found(Errors.NONE, node))
        .orElse(Found.not(Errors.COORDINATOR_NOT_AVAILABLE));
  }

  private record Found(Errors error, Node node) {
    static Found not(Errors error) {
      return new Found(error, Node.noNode());
    }
  }
}
