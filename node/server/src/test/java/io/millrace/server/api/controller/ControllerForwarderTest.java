package io.millrace.server.api.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.config.InvalidConfiguration;
import io.millrace.config.NodeConfig;
import io.millrace.metadata.controller.ControllerHost;
import io.millrace.metadata.controller.Reassignments;
import io.millrace.network.quota.ClientQuotas;
import io.millrace.network.request.Request;
import io.millrace.network.request.connection.ApiCaller;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import io.millrace.security.PrincipalBuilders;
import io.millrace.server.api.Forwarder;
import io.millrace.server.api.config.BrokerLoggers;
import io.millrace.server.api.config.Loggers;
import io.millrace.virtual.FakeClock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizerNotReadyException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ControllerForwarderTest {

  private final ApiCaller client = ApiCaller.ofBroker();
  private final FakeController controller = new FakeController();
  private final List<Runnable> unseen = new ArrayList<>();
  private final ControllerCalls calls = calls(Authorization.ALLOW_ALL);
  private final ControllerForwarder forwarder = forwarder(new LocalRoute(calls, () -> 1));

  private ControllerForwarder forwarder(ControllerRoute route) {
    return new ControllerForwarder(
        () -> route, FakeClock.STOPPED, 1000, (_, then) -> unseen.add(then));
  }

  private ControllerCalls calls(Authorization authorization) {
    try {
      return new ControllerCalls(
          controller,
          controller::registerBroker,
          (context, heartbeat) ->
              controller
                  .processBrokerHeartbeat(context, heartbeat)
                  .thenApply(ControllerHost::toResponse),
          new Reassignments(controller, (_, _) -> CompletableFuture.completedFuture(null)),
          null,
          (_, _, _, onResponse) -> onResponse.accept(new DescribeQuorumResponseData()),
          FakeClock.STOPPED,
          ClientQuotas.usual(FakeClock.STOPPED),
          authorization,
          () -> MetadataImage.EMPTY,
          new BrokerLoggers(1, Loggers.ofThisProcess()),
          NodeConfig.parse(Map.of()));
    } catch (InvalidConfiguration e) {
      throw new AssertionError(e);
    }
  }

  private CompletionStage<ApiMessage> create() {
    return create(forwarder);
  }

  private CompletionStage<ApiMessage> create(Forwarder forwarder) {
    CreateTopicsRequestData body = new CreateTopicsRequestData();
    body.topics().mustAdd(new CreatableTopic().setName("a"));
    return forwarder.forward(client.request(ApiKeys.CREATE_TOPICS, (short) 7), body);
  }

  @Test
  void aChangeIsAnsweredWhenThisBrokerShowsIt() {
    CompletionStage<ApiMessage> answer = create();

    assertThat(controller.topics).containsKey("a");
    assertThat(answer.toCompletableFuture()).isNotDone();
    unseen.forEach(Runnable::run);
    assertThat(answer.toCompletableFuture()).isCompleted();
  }

  @Test
  void aStoppingBrokerForwardsNoNewChange() {
    var drained = new CompletableFuture<@Nullable Void>();
    var loop = client.request(ApiKeys.CREATE_TOPICS, (short) 7).connection().loop();
    forwarder.drain(loop, () -> drained.complete(null));

    CompletionStage<ApiMessage> answer = create();
    client.runSteps();

    assertThat(drained).isCompleted();
    assertThat(answer.toCompletableFuture()).isNotDone();
    assertThat(controller.topics).isEmpty();
  }

  @Test
  void aLateImageDoesNotKeepTheAnswerForEver() {
    CompletionStage<ApiMessage> answer = create();

    client.runSteps();

    assertThat(answer.toCompletableFuture()).isCompleted();
  }

  @Test
  void aRetryFindsTheTopicThatADeposedControllerHasCreatedAsInKafka() {
    controller.deposedFor = 1;

    assertThat(createdWith(forwarder)).isEqualTo(Errors.TOPIC_ALREADY_EXISTS);
    assertThat(controller.asked).hasSize(2);
  }

  @Test
  void aNewChangeDoesNotOvertakeThoseThatAwaitARetry() {
    List<ApiMessage> applied = new ArrayList<>();
    List<CompletableFuture<ControllerRoute.Done>> inFlight = new ArrayList<>();
    Forwarder ordered =
        forwarder((_, body, _) -> {
          if (inFlight.size() < 2) {
            inFlight.add(new CompletableFuture<>());
            return inFlight.getLast();
          }
          applied.add(body);
          return CompletableFuture.completedFuture(new ControllerRoute.Done(body, -1));
        });
    Request request = client.request(ApiKeys.CREATE_TOPICS, (short) 7);
    List<CreateTopicsRequestData> changes =
        Stream.of(1, 2, 3).map(it -> new CreateTopicsRequestData().setTimeoutMs(it)).toList();

    ordered.forward(request, changes.get(0));
    ordered.forward(request, changes.get(1));
    inFlight.reversed().forEach(it -> it.completeExceptionally(Errors.NOT_CONTROLLER.exception()));
    ordered.forward(request, changes.get(2));
    client.runSteps();

    assertThat(applied).containsExactlyElementsOf(changes);
  }

  @Test
  void aReadDoesNotWaitBehindAChange() {
    controller.notActiveFor = 1;
    create();

    CompletionStage<ApiMessage> answer =
        forwarder.forward(
            client.request(ApiKeys.DESCRIBE_QUORUM, (short) 2), new DescribeQuorumRequestData());

    assertThat(answer.toCompletableFuture()).isCompleted();
  }

  @Test
  void anAttemptThatCameToNothingIsMadeUpFor() {
    controller.notActiveFor = 1;

    assertThat(createdWith(forwarder)).isEqualTo(Errors.NONE);
  }

  @Test
  void aDeposedControllerTellsTheBrokerToRetry() {
    controller.deposedFor = 1;
    CreateTopicsRequestData body = new CreateTopicsRequestData();
    body.topics().mustAdd(new CreatableTopic().setName("a"));
    EnvelopeHandler handler = new EnvelopeHandler(calls, Authorization.ALLOW_ALL, () -> 1);

    ApiMessage answer =
        ApiCaller.ofController()
            .ask(
                handler,
                ApiKeys.ENVELOPE,
                0,
                Envelopes.wrap(
                    client.request(ApiKeys.CREATE_TOPICS, (short) 7),
                    body,
                    PrincipalBuilders.serde(Map.of())));

    assertThat(answer)
        .isEqualTo(new EnvelopeResponseData().setErrorCode(Errors.NOT_CONTROLLER.code()));
  }

  @Test
  void aControllerWithoutItsAclsTellsTheBrokerToRetry() {
    Authorization loading =
        new Authorization() {
          @Override
          public boolean allows(
              Caller caller,
              AclOperation operation,
              ResourceType type,
              String name,
              Refusal refusal) {
            throw new AuthorizerNotReadyException();
          }

          @Override
          public boolean allowsOnAny(Caller caller, AclOperation operation, ResourceType type) {
            throw new AuthorizerNotReadyException();
          }
        };
    // A deletion is authorized only after the controller has resolved its names.
    var body = new DeleteTopicsRequestData().setTopicNames(List.of("a"));
    Request request = client.request(ApiKeys.DELETE_TOPICS, (short) 5);

    for (Authorization ofBroker : List.of(Authorization.ALLOW_ALL, loading)) {
      ApiMessage answer =
          ApiCaller.ofController()
              .ask(
                  new EnvelopeHandler(calls(loading), ofBroker, () -> 1),
                  ApiKeys.ENVELOPE,
                  0,
                  Envelopes.wrap(request, body, PrincipalBuilders.serde(Map.of())));

      assertThat(((EnvelopeResponseData) answer).errorCode())
          .isEqualTo(Errors.NOT_CONTROLLER.code());
    }
  }

  @Test
  void aRequestThatCannotBeWrittenAgainIsRefusedAlsoWhenItIsRepeated() {
    CreateTopicsRequestData body = new CreateTopicsRequestData();
    body.unknownTaggedFields().add(new RawTaggedField(0, new byte[0]));
    body.unknownTaggedFields().add(new RawTaggedField(0, new byte[0]));
    ControllerRoute wrapping =
        (request, sent, _) ->
            CompletableFuture.completedFuture(
                new ControllerRoute.Done(
                    Envelopes.wrap(request, sent, PrincipalBuilders.serde(Map.of())), -1));
    Iterator<@Nullable ControllerRoute> routes =
        Arrays.<@Nullable ControllerRoute>asList(null, wrapping).iterator();

    CompletionStage<ApiMessage> answer =
        new ControllerForwarder(routes::next, FakeClock.STOPPED, 1000, (_, then) -> then.run())
            .forward(client.request(ApiKeys.CREATE_TOPICS, (short) 7), body);
    client.runSteps();

    assertThat(answer.toCompletableFuture().exceptionNow())
        .isInstanceOf(InvalidRequestException.class);
  }

  private Errors createdWith(Forwarder forwarder) {
    CompletionStage<ApiMessage> answer = create(forwarder);
    client.runSteps();
    assertThat(answer.toCompletableFuture()).isCompleted();
    CreateTopicsResponseData data =
        (CreateTopicsResponseData) answer.toCompletableFuture().resultNow();
    return Errors.forCode(data.topics().find("a").errorCode());
  }

  @Test
  void whatChangesNothingIsAnsweredAtOnce() {
    CompletionStage<ApiMessage> answer =
        forwarder.forward(
            client.request(ApiKeys.DESCRIBE_QUORUM, (short) 2), new DescribeQuorumRequestData());

    assertThat(answer.toCompletableFuture()).isCompleted();
    assertThat(unseen).isEmpty();
  }
}
