package io.millrace.server.api.controller;

import io.millrace.metadata.controller.LeaderConnection;
import io.millrace.metadata.image.ImageListener;
import io.millrace.network.request.Request;
import io.millrace.peer.MalformedResponseException;
import io.millrace.peer.PeerFailure;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.ResponseHandler;
import io.millrace.runtime.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipalSerde;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;

/// The way to a controller in another process: the client's request travels inside Kafka's Envelope
/// (KIP-590), with its header, principal and address. What the node asks for on its own account
/// goes as it is: the controller knows who sends it.
///
/// The connection belongs to one loop; [#ask] may be called from any thread.
///
/// @param loop the connection's
public record EnvelopeRoute(
    EventLoop loop, LeaderConnection leader, Function<ListenerName, KafkaPrincipalSerde> principals)
    implements ControllerRoute, ImageListener {

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {}

  @Override
  public void onLeaderChange(int leaderId, int epoch) {
    loop.execute(() -> leader.onLeader(leaderId));
  }

  @Override
  public CompletionStage<Done> ask(Request request, ApiMessage body, int timeoutMs) {
    CompletableFuture<Done> answer = new CompletableFuture<>();
    PeerRequest sent =
        PeerRequest.of(
            request.caller().isNode()
                ? body
                : Envelopes.wrap(request, body, principals.apply(request.listenerName())));
    loop.execute(() ->
        leader.send(
            sent,
            timeoutMs,
            ResponseHandler.parsed(
                sent.api(),
                response -> {
                  if (response instanceof EnvelopeResponseData envelope) {
                    onAnswer(request, envelope, answer);
                  } else {
                    onOwnAnswer(response, answer);
                  }
                },
                failure -> answer.completeExceptionally(exception(failure)))));
    return answer;
  }

  private static void onOwnAnswer(ApiMessage response, CompletableFuture<Done> answer) {
    if (response instanceof CreateTopicsResponseData created
        && created.topics().stream()
            .anyMatch(topic -> topic.errorCode() == Errors.NOT_CONTROLLER.code())) {
      answer.completeExceptionally(Errors.NOT_CONTROLLER.exception());
    } else {
      answer.complete(new Done(response, -1));
    }
  }

  private static void onAnswer(
      Request request, EnvelopeResponseData envelope, CompletableFuture<Done> answer) {
    Errors error = Errors.forCode(envelope.errorCode());
    try {
      switch (error) {
        case NONE ->
            answer.complete(
                new Done(Envelopes.unwrap(request, envelope), Envelopes.committedOffset(envelope)));
        case NOT_CONTROLLER, UNSUPPORTED_VERSION -> answer.completeExceptionally(error.exception());
        default ->
            // Errors between brokers and controllers, such as CLUSTER_AUTHORIZATION_FAILED, are
            // none of the client's.
            answer.completeExceptionally(
                new UnknownServerException("The controller refused the envelope: " + error));
      }
    } catch (MalformedResponseException e) {
      answer.completeExceptionally(new UnknownServerException(e));
    }
  }

  private static RuntimeException exception(PeerFailure failure) {
    return switch (failure.kind()) {
      // The timeout can be that of the connection or of another request, long before this one's.
      case REFUSED, UNREACHABLE, CLOSED, TIMED_OUT ->
          new NotControllerException(failure.toString());
      case UNSUPPORTED -> new UnsupportedVersionException(failure.reason());
      case MALFORMED -> new UnknownServerException(failure.reason());
    };
  }
}
