package io.millrace.management.review;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.change.Change;
import io.millrace.admin.change.Change.DeleteGroup;
import io.millrace.admin.change.Change.DeleteTopic;
import io.millrace.admin.change.Change.ElectUnclean;
import io.millrace.admin.change.Change.Reassign;
import io.millrace.admin.change.Change.RemoveBroker;
import io.millrace.admin.change.Change.ResetOffsets;
import io.millrace.admin.change.Change.Trim;
import io.millrace.admin.change.ChangePlan;
import io.millrace.admin.change.ChangeRequest;
import io.millrace.admin.change.ClientConsent;
import io.millrace.admin.change.Facts;
import io.millrace.admin.plan.Review;
import io.millrace.spi.management.ChangeHandler;
import io.millrace.spi.management.OperationContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/// Serves `change`, and applies the changes of this node's console.
public record ChangeOperation(Reviewer reviewer, ChangeSender sender)
    implements ChangeHandler<ChangeRequest, ChangePlan> {

  /// Covers the move of a leader or a coordinator. Clients of the API retry by themselves.
  private static final int CONSOLE_RETRY_MS = 8_000;

  @Override
  public CompletionStage<ChangePlan> plan(OperationContext context, ChangeRequest request) {
    Change change = request.parse();
    var access = new ChangeAccess(context);
    access.requireReview(change);
    return reviewer
        .usage(context, List.of(change))
        .thenApply(usage -> {
          MetadataFacts facts = reviewer.facts();
          requirePartitions(change, facts);
          Review review = access.visible(change, Reviewer.review(change, facts, usage));
          if (change.resource().type() != ConfigResource.Type.TOPIC) {
            return new ChangePlan(request, review);
          }
          String id = ChangeSender.topic(facts.image(), request.name()).id().toString();
          return request.topicId() == null || request.topicId().equals(id)
              ? new ChangePlan(request.withTopicId(id), review)
              : new ChangePlan(
                  request,
                  Review.refused(
                      "The topic was recreated after this plan was made. Plan the change again."));
        });
  }

  /// A mistyped partition must not leave a change half applied.
  private static void requirePartitions(Change change, Facts facts) {
    if (change instanceof ResetOffsets reset) {
      reset.offsets().keySet().forEach(it -> requirePartition(it.topic(), it.partition(), facts));
    } else if (change instanceof Trim trim) {
      trim.offsets().keySet().forEach(index -> requirePartition(trim.topic(), index, facts));
    } else if (change instanceof Reassign move) {
      move.replicas().keySet().forEach(index -> requirePartition(move.topic(), index, facts));
    } else if (change instanceof ElectUnclean election) {
      election.partitions().forEach(index -> requirePartition(election.topic(), index, facts));
    }
  }

  private static void requirePartition(String topic, int index, Facts facts) {
    if (!facts.partitions(topic).containsKey(index)) {
      throw new UnknownTopicOrPartitionException(
          "Unknown partition " + RequestParser.quote(topic + "-" + index) + ".");
    }
  }

  @Override
  public CompletionStage<?> apply(OperationContext context, String id, ChangePlan plan) {
    ChangeRequest request = plan.change();
    Change change = request.parse();
    new ChangeAccess(context).requireApply(change);
    if (request.value().isEmpty()
        && request.unset().isEmpty()
        && !(change instanceof DeleteTopic
            || change instanceof DeleteGroup
            || change instanceof RemoveBroker)) {
      throw new InvalidRequestException("Missing parameter 'value'.");
    }
    return sender.send(context.caller(), request.accept(), change, reviewer.images().get());
  }

  /// Applies a change that the caller has just reviewed. Any thread.
  ///
  /// @throws org.apache.kafka.common.errors.AuthorizationException before anything is sent
  public CompletableFuture<?> applyReviewed(
      OperationContext context, Change change, List<String> accept) {
    return send(
        context,
        change,
        accept,
        via -> via.send(context.caller(), accept, change, reviewer.images().get()));
  }

  /// The dry run of [#applyReviewed].
  public CompletableFuture<?> validate(
      OperationContext context, Change.Configure change, List<String> accept) {
    return send(context, change, accept, via -> via.validate(context.caller(), accept, change));
  }

  private CompletableFuture<?> send(
      OperationContext context,
      Change change,
      List<String> accept,
      Function<ChangeSender, CompletableFuture<?>> request) {
    if (!sender.sendsAsNode(change)) {
      return request.apply(sender);
    }
    new ChangeAccess(context).requireApply(change);
    // The receiving broker's audit log names the console and the consent.
    var brokers =
        sender
            .brokers()
            .withClientId(ClientConsent.accepting("console-" + sender.brokers().nodeId(), accept));
    var console = new ChangeSender(sender.local(), brokers);
    return brokers
        .client()
        .retry(CONSOLE_RETRY_MS, () -> request.apply(console).thenApply(_ -> change))
        .whenComplete((_, _) -> brokers.close());
  }

  /// Omits the values of broker settings, which may be secrets.
  @Override
  public AuditEntry auditEntry(ChangeRequest request) {
    ResourceType type;
    try {
      type = ChangeAccess.type(request.parse().resource());
    } catch (InvalidRequestException _) {
      return new AuditEntry(ResourceType.CLUSTER, Resource.CLUSTER_NAME, "invalid change");
    }
    List<String> words = new ArrayList<>(List.of(request.action()));
    request
        .value()
        .forEach(it -> words.add(type == ResourceType.CLUSTER ? it.split("=", 2)[0] : it));
    words.addAll(request.unset());
    return new AuditEntry(
        type, request.name(), ClientConsent.accepting(String.join(" ", words), request.accept()));
  }
}
