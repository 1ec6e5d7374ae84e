package io.millrace.admin.change;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.change.Change.DeleteTopic;
import io.millrace.admin.client.Futures;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk.Kind;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;

/// Requests reviews from a broker, and runs the same rules locally if the broker has none. Blocks;
/// one instance serves one command.
public final class ReviewClient {
  private static final int TIMEOUT_MS = 5_000;

  /// The request travels in a protocol string.
  private static final int MAX_REQUEST_BYTES = 32_000;

  private final ManagementClient management;
  private final ClientFacts facts;
  private final Rules rules;
  private boolean timedOut;

  public ReviewClient(Admin admin, Rules rules) {
    this.rules = rules;
    management = new ManagementClient(admin, TIMEOUT_MS);
    facts = new ClientFacts(management);
  }

  /// Leaves errors such as a missing topic or ACL to the change itself, and reports an unknown
  /// risk.
  public Review review(Change change) {
    return review(change, request -> management.read(ChangePlan.OPERATION, request));
  }

  /// The same for several changes of topics or groups, in one request.
  public List<Review> reviewAll(List<Change> changes) {
    List<ChangeRequest> requests =
        changes.stream().map(ChangeRequest::of).filter(it -> !timedOut && fits(it)).toList();
    var answers = management.readAll(ChangePlan.OPERATION, requests);
    return changes.stream()
        .map(change -> review(change, request -> answers.get(requests.indexOf(request))))
        .toList();
  }

  private Review review(Change change, Function<ChangeRequest, KafkaFuture<ChangePlan>> broker) {
    ConfigResource.Type type = change.resource().type();
    if (type == ConfigResource.Type.CLIENT_METRICS || type == ConfigResource.Type.BROKER_LOGGER) {
      return Review.SAFE;
    }
    if (timedOut) {
      return unknown(change, "an earlier review timed out.");
    }
    try {
      return fromBroker(change, broker).orElseGet(() -> locally(change));
    } catch (UnknownTopicOrPartitionException | GroupIdNotFoundException _) {
      return Review.SAFE;
    } catch (TimeoutException _) {
      timedOut = true;
      return unknown(change, "the request timed out.");
    } catch (ApiException e) {
      return unknown(change, String.valueOf(e.getMessage()));
    }
  }

  public boolean hasTimedOut() {
    return timedOut;
  }

  /// The review by this process, from facts that any Kafka broker provides.
  public Review locally(Change change) {
    return rules.review(change, facts, facts.usage(change));
  }

  private static boolean fits(ChangeRequest request) {
    return Utils.utf8(ApiJson.write(request)).length <= MAX_REQUEST_BYTES;
  }

  private static Optional<Review> fromBroker(
      Change change, Function<ChangeRequest, KafkaFuture<ChangePlan>> broker) {
    ChangeRequest request = ChangeRequest.of(change);
    if (!fits(request)) {
      return Optional.empty();
    }
    try {
      return Optional.of(Futures.get(broker.apply(request)).review());
    } catch (InvalidTopicException | TopicAuthorizationException | ResourceNotFoundException _) {
      // Kafka takes the operation's path for a topic name.
      return Optional.empty();
    }
  }

  private static Review unknown(Change change, String reason) {
    Review review = Review.of(change.risk(Kind.UNKNOWN, "The review is unavailable: " + reason));
    return change instanceof DeleteTopic(String topic) && Topic.isInternal(topic)
        ? review.and(Review.of(RecordRules.coordinatorState(change)))
        : review;
  }
}
