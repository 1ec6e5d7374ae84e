package io.millrace.server.api.group;

import io.millrace.network.request.ErrorResponses;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.security.Authorization;
import io.millrace.security.Authorization.Refusal;
import io.millrace.server.api.ClusterView;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.coordinator.group.Group.GroupType;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.server.common.GroupVersion;
import org.apache.kafka.server.common.StreamsVersion;

/// What every handler of groups works with. Any thread.
///
/// @param coordinator decides; never waits
/// @param protocols the group types that `group.coordinator.rebalance.protocols` leaves on
record Groups(
    GroupCoordinator coordinator,
    ClusterView cluster,
    Authorization authorization,
    List<GroupType> protocols) {

  // Kafka drops the key in 5.0; until then it is obeyed.
  @SuppressWarnings("removal")
  static Groups of(
      GroupCoordinator coordinator,
      ClusterView cluster,
      Authorization authorization,
      AbstractConfig config) {
    List<GroupType> protocols =
        config.getList(GroupCoordinatorConfig.GROUP_COORDINATOR_REBALANCE_PROTOCOLS_CONFIG).stream()
            .map(name -> GroupType.valueOf(name.toUpperCase(Locale.ROOT)))
            .toList();
    return new Groups(coordinator, cluster, authorization, protocols);
  }

  /// Fails unless consumer groups (KIP-848) are on: by the configuration and by the cluster's
  /// `group.version`.
  void requireConsumerGroups() {
    if (!protocols.contains(GroupType.CONSUMER)
        || !GroupVersion.fromFeatureLevel(featureLevel(GroupVersion.FEATURE_NAME))
            .isConsumerRebalanceProtocolSupported()) {
      throw Errors.UNSUPPORTED_VERSION.exception();
    }
  }

  /// Fails unless streams groups (KIP-1071) are on: by the configuration and by the cluster's
  /// `streams.version`.
  void requireStreamsGroups() {
    if (!protocols.contains(GroupType.STREAMS)
        || !StreamsVersion.fromFeatureLevel(featureLevel(StreamsVersion.FEATURE_NAME))
            .streamsGroupSupported()) {
      throw Errors.UNSUPPORTED_VERSION.exception();
    }
  }

  private short featureLevel(String feature) {
    return cluster.features().finalizedFeatures().getOrDefault(feature, (short) 0);
  }

  boolean allows(Request request, AclOperation operation, String group) {
    return allows(request, operation, group, Refusal.LOGGED);
  }

  boolean allows(Request request, AclOperation operation, String group, Refusal refusal) {
    return authorization.allows(request.caller(), operation, ResourceType.GROUP, group, refusal);
  }

  void require(Request request, AclOperation operation, String group) {
    if (!allows(request, operation, group)) {
      throw GroupAuthorizationException.forGroupId(group);
    }
  }

  /// The distinct groups on which the operation is allowed. The others go to `onDenied`.
  List<String> allowed(
      Request request, AclOperation operation, List<String> ids, Consumer<String> onDenied) {
    List<String> allowed = new ArrayList<>();
    for (String group : new LinkedHashSet<>(ids)) {
      if (allows(request, operation, group)) {
        allowed.add(group);
      } else {
        onDenied.accept(group);
      }
    }
    return allowed;
  }

  int operations(Request request, String group) {
    return authorization.operations(request.caller(), ResourceType.GROUP, group);
  }

  boolean allowsTopic(Request request, AclOperation operation, String topic) {
    return authorization.allows(request.caller(), operation, ResourceType.TOPIC, topic);
  }

  boolean mayDescribe(Request request, Set<String> topics) {
    return authorization
        .filter(request.caller(), AclOperation.DESCRIBE, ResourceType.TOPIC, topics)
        .containsAll(topics);
  }

  /// The error for a heartbeat of the consumer or streams protocol.
  ///
  /// A member that arrives from a linked cluster finds only its group's offsets here, which form an
  /// empty classic group. GROUP_ID_NOT_FOUND would be fatal to it, while UNKNOWN_MEMBER_ID makes it
  /// rejoin at these offsets.
  CompletableFuture<Short> heartbeatError(
      Request request, String group, int memberEpoch, short error) {
    if (error != Errors.GROUP_ID_NOT_FOUND.code() || memberEpoch <= 0) {
      return CompletableFuture.completedFuture(error);
    }
    return coordinator
        .describeGroups(request.context(), List.of(group))
        .thenApply(described ->
            described.getFirst().groupState().equals(GroupState.EMPTY.toString())
                ? Errors.UNKNOWN_MEMBER_ID.code()
                : error);
  }

  /// Answers once the coordinator has: with what `toResponse` makes of its result, or as the API
  /// reports the failure of the whole request.
  static <T> void answer(
      CompletableFuture<T> result, Responder out, Function<T, ? extends ApiMessage> toResponse) {
    result.whenComplete((value, failure) -> {
      if (failure != null) {
        out.fail(ErrorResponses.unwrap(failure));
        return;
      }
      ApiMessage response;
      try {
        response = toResponse.apply(value);
      } catch (RuntimeException e) {
        out.fail(e);
        return;
      }
      out.respond(response);
    });
  }
}
