package io.millrace.management.review;

import io.millrace.admin.change.Change;
import io.millrace.admin.change.ClientConsent;
import io.millrace.admin.change.Usage;
import io.millrace.admin.plan.Review;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.ErrorResponses;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.network.request.message.ApiDescriptor;
import io.millrace.network.request.message.Interceptor;
import io.millrace.security.Authorization;
import io.millrace.spi.management.OperationContext;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Rejects a whole Kafka request if one of its changes lacks the consent that its review requires.
/// Missing ACLs and failed preconditions are left to the regular handler, which reports them with
/// Kafka's error codes.
public record ConsentCheck(Reviewer reviewer, Authorization authorization) {

  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.server.review.ConsentCheck");

  /// A response repeats the message for each resource.
  private static final int MAX_CHANGES_WITH_MESSAGE = 1_000;

  boolean appliesTo(Request request, ApiMessage body) {
    return !isConsumerCommit(request, body)
        && ApiDescriptor.of(request.api()).interceptors().contains(Interceptor.REVIEW)
        && !isFromBroker(request, body);
  }

  /// Passes the request to `regular`, or rejects it.
  void check(
      Request request,
      ApiMessage body,
      Responder out,
      List<Change> changes,
      MetadataFacts facts,
      ApiHandler<ApiMessage> regular) {
    List<String> accept = ClientConsent.accepted(clientId(request));
    var access = new ChangeAccess(new OperationContext(request.caller(), authorization, Set.of()));
    List<Change> undecided =
        changes.stream()
            .filter(it -> !Reviewer.review(it, facts, Usage.UNKNOWN).unaccepted(accept).isEmpty())
            .filter(access::mayApply)
            .toList();
    if (undecided.isEmpty()) {
      regular.handle(request, body, out);
      return;
    }
    var _ =
        reviewer
            .usage(access.context(), undecided)
            .thenApplyAsync(
                usage -> refusal(undecided, usage, access, accept), reviewer.dispatcher().loop())
            .thenAcceptAsync(
                refusal ->
                    refusal.ifPresentOrElse(
                        message -> reject(request, body, out, message, changes.size()),
                        () -> regular.handle(request, body, out)),
                request.connection().loop())
            .whenComplete((_, failure) -> {
              if (failure != null) {
                out.fail(ErrorResponses.unwrap(failure));
              }
            });
  }

  /// A reset is the same request as the commit of a consumer with manual assignment. Refusing that
  /// would stop an application, so this is false in case of doubt.
  private static boolean isFromAdminTool(Request request) {
    return request.connection().identity().isGroupAdmin()
        || ClientConsent.isAdminTool(clientId(request));
  }

  /// Whether this is the commit of a consumer, and no reset by a tool or the management API.
  static boolean isRoutineCommit(Request request, ApiMessage body) {
    return isConsumerCommit(request, body) && !ClientConsent.isBroker(clientId(request));
  }

  private static boolean isConsumerCommit(Request request, ApiMessage body) {
    return body instanceof OffsetCommitRequestData commit
        && (commit.generationIdOrMemberEpoch() >= 0 || !isFromAdminTool(request));
  }

  private boolean isFromBroker(Request request, ApiMessage body) {
    return request.caller().isNode()
        || (request.listener() == Request.ListenerRole.CONTROLLER
            && body instanceof IncrementalAlterConfigsRequestData update
            && LinkUpdate.isIn(update))
        || (ClientConsent.isBroker(clientId(request))
            && authorization.allowsOnCluster(
                request.caller(), AclOperation.CLUSTER_ACTION, Authorization.Refusal.QUIET));
  }

  private static String clientId(Request request) {
    return Objects.requireNonNullElse(request.clientId(), "");
  }

  private Optional<String> refusal(
      List<Change> changes, Usage usage, ChangeAccess access, List<String> accept) {
    MetadataFacts facts = reviewer.facts();
    Review review =
        Review.of(
            changes.stream()
                .flatMap(
                    it -> access.visible(it, Reviewer.review(it, facts, usage)).risks().stream())
                .toList());
    try {
      review.requireAccepted(accept);
      return Optional.empty();
    } catch (PolicyViolationException e) {
      if (changes.stream()
          .anyMatch(it -> it instanceof Change.OfGroup group && !usage.knows(group.group()))) {
        // Clients retry this. The change may have no risk once the coordinator has loaded.
        throw new CoordinatorNotAvailableException(
            "The group's offsets cannot be reviewed yet.", e);
      }
      return Optional.of(
          e.getMessage()
              + ", or with the Kafka client property client.id="
              + ClientConsent.accepting("", review.requiredConsent()));
    }
  }

  /// Logs the reason, since the responses about records and groups have no field for it.
  private static void reject(
      Request request, ApiMessage body, Responder out, String reason, int changes) {
    LOG.info(
        "Refused {} of {}: {}",
        request.api().name,
        request.principal(),
        reason.replaceAll("\\p{Cntrl}", " "));
    var error =
        new PolicyViolationException(
            changes > MAX_CHANGES_WITH_MESSAGE
                ? "The change requires consent. See the broker's log."
                : reason);
    if (body instanceof DeleteTopicsRequestData
        && ErrorResponses.of(request.api(), request.version(), body, error)
            instanceof DeleteTopicsResponseData response) {
      // Kafka's error response omits the message.
      response.responses().forEach(it -> it.setErrorMessage(error.getMessage()));
      out.respond(response);
    } else {
      out.fail(error);
    }
  }
}
