package io.millrace.server.api.config;

import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.server.api.Forwarder;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/// What becomes of the resources of one request to change configurations: some are decided by the
/// broker that was asked, the rest by the controller, and all are answered in the order asked.
///
/// @param <R> the request's resource, of either AlterConfigs or IncrementalAlterConfigs
final class ResourceResults<R> {

  private final Collection<R> asked;
  private final Function<R, ConfigResource> key;
  private final Map<R, ApiError> results = new IdentityHashMap<>();

  /// Refuses at once every resource that stands there twice.
  ResourceResults(Collection<R> asked, Function<R, ConfigResource> key) {
    this.asked = asked;
    this.key = key;
    Map<ConfigResource, R> seen = new LinkedHashMap<>();
    for (R resource : asked) {
      R before = seen.put(key.apply(resource), resource);
      if (before != null) {
        ApiError twice =
            new ApiError(Errors.INVALID_REQUEST, "Each resource must appear at most once.");
        decide(before, twice);
        decide(resource, twice);
      }
    }
  }

  void decide(R resource, ApiError result) {
    results.put(resource, result);
  }

  /// Checks what is not decided; what throws is refused for that reason.
  void check(Consumer<R> check) {
    for (R resource : undecided()) {
      try {
        check.accept(resource);
      } catch (RuntimeException e) {
        decide(resource, ApiError.fromThrowable(e));
      }
    }
  }

  /// What is left for the controller.
  List<R> undecided() {
    return asked.stream().filter(resource -> !results.containsKey(resource)).toList();
  }

  /// Gives every resource its result.
  ///
  /// @param decided by the controller
  void answer(Map<ConfigResource, ApiError> decided, BiConsumer<R, ApiError> answer) {
    for (R resource : asked) {
      ApiError result = results.get(resource);
      if (result == null) {
        result =
            decided.getOrDefault(key.apply(resource), new ApiError(Errors.UNKNOWN_SERVER_ERROR));
      }
      answer.accept(resource, result);
    }
  }

  /// Has the controller decide the rest, where there is any, and answers.
  ///
  /// @param rest asks for what is not decided here
  /// @param nothing the controller's answer where it is not asked
  /// @param answer makes the client's answer of the controller's
  void decideRest(
      Forwarder forwarder,
      Request request,
      ApiMessage rest,
      ApiMessage nothing,
      Responder out,
      UnaryOperator<ApiMessage> answer) {
    if (undecided().isEmpty()) {
      out.respond(answer.apply(nothing));
      return;
    }
    forwarder
        .forward(request, rest)
        .whenComplete((decided, failure) -> {
          if (failure != null) {
            out.fail(failure);
          } else {
            out.respond(answer.apply(decided));
          }
        });
  }
}
