package io.millrace.server.api.controller;

import io.millrace.config.NodeConfig;
import io.millrace.management.review.MetadataFacts;
import io.millrace.metadata.config.LinkSupport;
import io.millrace.metadata.controller.LocalController;
import io.millrace.metadata.controller.Reassignments;
import io.millrace.network.quota.ClientQuotas;
import io.millrace.network.request.ErrorResponses;
import io.millrace.network.request.Request;
import io.millrace.runtime.Clock;
import io.millrace.security.Authorization;
import io.millrace.server.api.config.BrokerLoggers;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizerNotReadyException;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.AllocateProducerIdsRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AssignReplicasToDirsRequestData;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerHeartbeatResponseData;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.message.BrokerRegistrationResponseData;
import org.apache.kafka.common.message.ControllerRegistrationRequestData;
import org.apache.kafka.common.message.ControllerRegistrationResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UnregisterControllerResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.AlterClientQuotasResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.security.auth.KafkaPrincipalSerde;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.controller.ControllerRequestContext;
import org.apache.kafka.controller.EligibleLeaders;
import org.apache.kafka.controller.LimitChecks;
import org.apache.kafka.controller.RestoredUsers;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistrationReply;
import org.apache.kafka.server.config.ServerConfigs;
import org.jspecify.annotations.Nullable;

/// All that a controller does for others, by API. Immutable; any thread.
public final class ControllerCalls {

  private final Controller controller;
  private final Registrations registrations;
  private final Heartbeats heartbeats;
  private final Reassignments reassignments;
  private final @Nullable LimitChecks limits;
  private final ControllerContexts contexts;
  private final Authorization authorization;
  private final Supplier<MetadataFacts> facts;
  private final QuorumAuthorization quorumAuthorization;
  private final NodeConfig config;
  private final QuorumRequests raft;
  private final Map<ApiKeys, ControllerCall<ApiMessage>> calls = new EnumMap<>(ApiKeys.class);

  /// Registers a broker; the host of the controller knows more of it than the controller.
  @FunctionalInterface
  public interface Registrations {
    CompletionStage<BrokerRegistrationReply> register(
        ControllerRequestContext context, BrokerRegistrationRequestData request);
  }

  /// How heartbeats of brokers reach the controller.
  @FunctionalInterface
  public interface Heartbeats {
    CompletionStage<BrokerHeartbeatResponseData> take(
        ControllerRequestContext context, BrokerHeartbeatRequestData request);
  }

  /// @param limits null unless the controller is a `QuorumController`
  /// @param clock the controller's own
  public ControllerCalls(
      Controller controller,
      Registrations registrations,
      Heartbeats heartbeats,
      Reassignments reassignments,
      @Nullable LimitChecks limits,
      QuorumRequests raft,
      Clock clock,
      ClientQuotas quotas,
      Authorization authorization,
      Supplier<MetadataImage> images,
      BrokerLoggers loggers,
      NodeConfig config) {
    this.controller = controller;
    this.registrations = registrations;
    this.heartbeats = heartbeats;
    this.reassignments = reassignments;
    this.limits = limits;
    this.raft = raft;
    this.contexts = new ControllerContexts(clock, quotas);
    this.authorization = authorization;
    this.facts = () -> new MetadataFacts(images.get(), config);
    this.quorumAuthorization = new QuorumAuthorization(authorization);
    this.config = config;
    topics();
    configs(loggers);
    rights();
    brokers();
    quorum();
  }

  private void topics() {
    boolean deletion = config.values().getBoolean(ServerConfigs.DELETE_TOPIC_ENABLE_CONFIG);
    put(ApiKeys.CREATE_TOPICS, new CreateTopicsCall(controller, limits, contexts, authorization));

    put(
        ApiKeys.DELETE_TOPICS,
        new DeleteTopicsCall(controller, contexts, authorization, deletion, config.values()));
    put(
        ApiKeys.CREATE_PARTITIONS,
        new CreatePartitionsCall(reassignments, contexts, authorization, facts));
    this.<ElectLeadersRequestData>put(
        ApiKeys.ELECT_LEADERS,
        (request, body, _) -> {
          authorization.requireOnCluster(request.caller(), AclOperation.ALTER);
          return EligibleLeaders.elect(controller, contexts.of(request, body.timeoutMs()), body);
        });
    this.<AlterPartitionReassignmentsRequestData>put(
        ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
        (request, body, forwarded) -> {
          authorization.requireOnCluster(request.caller(), AclOperation.ALTER);
          var context = contexts.of(request, body.timeoutMs());
          boolean limited = ControllerCall.isFromClient(request, forwarded, authorization);
          return reassignments.alter(
              limited ? new LimitChecks.ClientContext(context) : context, body);
        });
    this.<ListPartitionReassignmentsRequestData>put(
        ApiKeys.LIST_PARTITION_REASSIGNMENTS,
        (request, body, _) -> {
          authorization.requireOnCluster(request.caller(), AclOperation.DESCRIBE);
          return controller.listPartitionReassignments(contexts.of(request), body);
        });
  }

  private void configs(BrokerLoggers loggers) {
    AlterConfigsCalls alter =
        new AlterConfigsCalls(controller, limits, contexts, authorization, facts, loggers);
    put(ApiKeys.ALTER_CONFIGS, alter::alter);
    put(ApiKeys.INCREMENTAL_ALTER_CONFIGS, alter::alterIncrementally);
    this.<UpdateFeaturesRequestData>put(
        ApiKeys.UPDATE_FEATURES,
        (request, body, _) -> {
          authorization.requireOnCluster(request.caller(), AclOperation.ALTER);
          return controller.updateFeatures(contexts.of(request), body);
        });
  }

  private void rights() {
    AclCalls acls = new AclCalls(authorization);
    put(ApiKeys.CREATE_ACLS, acls::create);
    put(ApiKeys.DELETE_ACLS, acls::delete);
    this.<AlterUserScramCredentialsRequestData>put(
        ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
        (request, body, _) -> {
          authorization.requireOnCluster(request.caller(), AclOperation.ALTER);
          if (RestoredUsers.isIn(body)) {
            // Only brokers send it, after they have audited the restore.
            authorization.requireOnCluster(request.caller(), AclOperation.CLUSTER_ACTION);
            return RestoredUsers.write(controller, contexts.of(request), body);
          }
          return controller.alterUserScramCredentials(contexts.of(request), body);
        });
    this.<AlterClientQuotasRequestData>put(
        ApiKeys.ALTER_CLIENT_QUOTAS,
        (request, body, _) -> {
          authorization.requireOnCluster(request.caller(), AclOperation.ALTER_CONFIGS);
          AlterClientQuotasRequest wanted =
              new AlterClientQuotasRequest(body, request.header().apiVersion());
          return controller
              .alterClientQuotas(contexts.of(request), wanted.entries(), body.validateOnly())
              .thenApply(results -> AlterClientQuotasResponse.fromQuotaEntities(results, 0).data());
        });
    TokenCalls tokens = new TokenCalls(controller, contexts, authorization);
    put(ApiKeys.CREATE_DELEGATION_TOKEN, tokens::create);
    put(ApiKeys.RENEW_DELEGATION_TOKEN, tokens::renew);
    put(ApiKeys.EXPIRE_DELEGATION_TOKEN, tokens::expire);
  }

  private void brokers() {
    put(ApiKeys.BROKER_REGISTRATION, this::register);
    put(ApiKeys.BROKER_HEARTBEAT, this::heartbeat);
    this.<UnregisterBrokerRequestData>put(
        ApiKeys.UNREGISTER_BROKER,
        (request, body, _) -> {
          authorization.requireOnCluster(request.caller(), AclOperation.ALTER);
          return controller
              .unregisterBroker(contexts.of(request), body.brokerId())
              .thenApply(_ -> new UnregisterBrokerResponseData());
        });
    this.<AlterPartitionRequestData>put(
        ApiKeys.ALTER_PARTITION,
        (request, body, _) -> {
          authorization.requireOnCluster(request.caller(), AclOperation.CLUSTER_ACTION);
          return controller.alterPartition(contexts.of(request), body);
        });
    this.<AllocateProducerIdsRequestData>put(
        ApiKeys.ALLOCATE_PRODUCER_IDS,
        (request, body, _) -> {
          authorization.requireOnCluster(request.caller(), AclOperation.CLUSTER_ACTION);
          return controller.allocateProducerIds(contexts.of(request), body);
        });
    this.<AssignReplicasToDirsRequestData>put(
        ApiKeys.ASSIGN_REPLICAS_TO_DIRS,
        (request, body, _) -> {
          authorization.requireOnCluster(request.caller(), AclOperation.CLUSTER_ACTION);
          return controller.assignReplicasToDirs(contexts.of(request), body);
        });
    this.<ControllerRegistrationRequestData>put(
        ApiKeys.CONTROLLER_REGISTRATION,
        (request, body, _) -> {
          authorization.requireOnCluster(request.caller(), AclOperation.CLUSTER_ACTION);
          return controller
              .registerController(contexts.of(request), body)
              .thenApply(_ -> new ControllerRegistrationResponseData());
        });
    this.<UnregisterControllerRequestData>put(
        ApiKeys.UNREGISTER_CONTROLLER,
        (request, body, _) -> {
          authorization.requireOnCluster(request.caller(), AclOperation.ALTER);
          return controller
              .unregisterController(contexts.of(request), body.controllerId())
              .thenApply(_ -> new UnregisterControllerResponseData());
        });
  }

  private CompletionStage<? extends ApiMessage> register(
      Request request, BrokerRegistrationRequestData body, boolean forwarded) {
    authorization.requireOnCluster(request.caller(), AclOperation.CLUSTER_ACTION);
    return registrations
        .register(contexts.of(request), body)
        .handle((reply, failure) ->
            failure == null
                ? new BrokerRegistrationResponseData().setBrokerEpoch(reply.epoch())
                : new BrokerRegistrationResponseData().setErrorCode(codeOf(failure)));
  }

  private CompletionStage<? extends ApiMessage> heartbeat(
      Request request, BrokerHeartbeatRequestData body, boolean forwarded) {
    authorization.requireOnCluster(request.caller(), AclOperation.CLUSTER_ACTION);
    int timeoutMs =
        LocalController.heartbeatDeadlineMs(config.values().brokerHeartbeatIntervalMs());
    return heartbeats
        .take(contexts.of(request, timeoutMs), body)
        .handle((reply, failure) ->
            failure == null
                ? reply
                : new BrokerHeartbeatResponseData().setErrorCode(codeOf(failure)));
  }

  private static short codeOf(Throwable failure) {
    return Errors.forException(ErrorResponses.unwrap(failure)).code();
  }

  private void quorum() {
    put(ApiKeys.DESCRIBE_QUORUM, askRaft(AclOperation.DESCRIBE));
    for (ApiKeys api :
        List.of(
            ApiKeys.FETCH,
            ApiKeys.FETCH_SNAPSHOT,
            ApiKeys.VOTE,
            ApiKeys.BEGIN_QUORUM_EPOCH,
            ApiKeys.END_QUORUM_EPOCH,
            ApiKeys.UPDATE_RAFT_VOTER)) {
      put(api, askRaft(AclOperation.CLUSTER_ACTION));
    }
    put(ApiKeys.ADD_RAFT_VOTER, askRaft(AclOperation.ALTER));
    put(ApiKeys.REMOVE_RAFT_VOTER, askRaft(AclOperation.ALTER));
  }

  private ControllerCall<ApiMessage> askRaft(AclOperation operation) {
    return (request, body, forwarded) -> {
      quorumAuthorization.require(request.caller(), operation);
      if (body instanceof AddRaftVoterRequestData voter && controller.isActive()) {
        ApiError error = LinkSupport.checkVoter(facts.get().image(), voter.voterId());
        if (error.isFailure()) {
          return CompletableFuture.completedFuture(
              new AddRaftVoterResponseData()
                  .setErrorCode(error.error().code())
                  .setErrorMessage(error.message()));
        }
      }
      // The quorum knows nothing of the brokers' listeners.
      ListenerName listener =
          forwarded ? config.listeners().controllerNames().getFirst() : request.listenerName();
      CompletableFuture<ApiMessage> answer = new CompletableFuture<>();
      raft.handle(listener, request.header().data(), body, answer::complete);
      return answer;
    };
  }

  @SuppressWarnings("unchecked")
  private <Q extends ApiMessage> void put(ApiKeys api, ControllerCall<Q> call) {
    calls.put(api, (ControllerCall<ApiMessage>) call);
  }

  /// Decodes the principals of the envelopes that arrive at a listener.
  KafkaPrincipalSerde principalSerde(ListenerName listener) {
    return config.principalSerde(listener);
  }

  /// The APIs that can be asked for.
  public Set<ApiKeys> apis() {
    return Collections.unmodifiableSet(calls.keySet());
  }

  /// Does `body` for `request`; fails the stage instead of throwing.
  CompletionStage<? extends ApiMessage> apply(Request request, ApiMessage body, boolean forwarded) {
    ControllerCall<ApiMessage> call = calls.get(request.api());
    if (call == null) {
      return CompletableFuture.failedFuture(
          new IllegalArgumentException("no controller call for " + request.api()));
    }
    try {
      ConfigSizes.requireFit(body);
      return call.apply(request, body, forwarded).exceptionallyCompose(ControllerCalls::failed);
    } catch (RuntimeException e) {
      return failed(e);
    }
  }

  private static <T> CompletionStage<T> failed(Throwable failure) {
    return CompletableFuture.failedFuture(
        ErrorResponses.unwrap(failure) instanceof AuthorizerNotReadyException e
            ? withoutAcls(e)
            : failure);
  }

  /// A controller that has just started gets requests before it has read the ACLs. The broker must
  /// ask again, but Kafka has no error code for that exception.
  static NotControllerException withoutAcls(AuthorizerNotReadyException cause) {
    return new NotControllerException("The controller has not loaded the ACLs yet.", cause);
  }
}
