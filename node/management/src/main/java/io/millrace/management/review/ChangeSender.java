package io.millrace.management.review;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.change.Change;
import io.millrace.admin.change.Change.AddPartitions;
import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.change.Change.DeleteTopic;
import io.millrace.admin.change.Change.ElectUnclean;
import io.millrace.admin.change.Change.Reassign;
import io.millrace.admin.change.Change.RemoveBroker;
import io.millrace.admin.change.Change.SetFeature;
import io.millrace.admin.change.Change.Trim;
import io.millrace.admin.change.ClientConsent;
import io.millrace.peer.Leaders;
import io.millrace.security.Caller;
import io.millrace.spi.management.BrokerFanOut;
import io.millrace.spi.management.KafkaResponses;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;

/// Applies an authorized change through Kafka's APIs. Requests for the controller are sent as the
/// caller, and those for a particular broker with this node's credentials.
///
/// @param local calls this broker's own handlers
public record ChangeSender(
    BiFunction<Caller, ApiMessage, CompletableFuture<ApiMessage>> local, BrokerFanOut brokers) {
  public CompletableFuture<?> send(
      Caller user, List<String> accept, Change change, MetadataImage image) {
    Caller caller = accepting(user, accept);
    return switch (change) {
      case DeleteTopic(String name) ->
          asCaller(caller, ChangeMessages.delete(topic(image, name).id()));
      case AddPartitions it -> asCaller(caller, ChangeMessages.addPartitions(it));
      case ElectUnclean it -> asCaller(caller, ChangeMessages.elect(it));
      case Reassign it -> asCaller(caller, ChangeMessages.reassign(it));
      case SetFeature it -> asCaller(caller, ChangeMessages.setFeature(it));
      case RemoveBroker(int id) ->
          asCaller(caller, new UnregisterBrokerRequestData().setBrokerId(id));
      case Configure it -> configure(caller, it, false);
      case Trim it -> trim(it, topic(image, it.topic()));
      case Change.OfGroup it ->
          coordinator(caller, it.group(), image)
              .thenCompose(broker ->
                  isShareGroup(broker, it.group())
                      .thenCompose(share ->
                          toBroker(
                              broker,
                              ChangeMessages.offsets(it, share, name -> topic(image, name)))));
    };
  }

  /// Has the cluster check the settings without applying them.
  CompletableFuture<?> validate(Caller user, List<String> accept, Configure change) {
    return configure(accepting(user, accept), change, true);
  }

  /// Whether the receiver sees this node's principal, and so cannot authorize or audit the caller.
  public boolean sendsAsNode(Change change) {
    ConfigResource resource = change.resource();
    return change instanceof Trim
        || change instanceof Change.OfGroup
        || (change instanceof Configure
            && resource.type() == ConfigResource.Type.BROKER
            && !resource.isDefault()
            && !brokers.isSelf(Integer.parseInt(resource.name())));
  }

  /// The caller with its consent in the client id, which the audit log records.
  public static Caller accepting(Caller user, List<String> risks) {
    return user.withClientId(
        ClientConsent.accepting(Objects.requireNonNullElse(user.clientId(), ""), risks));
  }

  /// Only a broker itself can validate its settings.
  private CompletableFuture<?> configure(Caller caller, Configure change, boolean validateOnly) {
    ApiMessage request = ChangeMessages.configure(change, validateOnly);
    return sendsAsNode(change)
        ? toBroker(Integer.parseInt(change.resource().name()), request)
        : asCaller(caller, request);
  }

  static TopicImage topic(MetadataImage image, String name) {
    if (image.topics().getTopic(name) instanceof TopicImage topic) {
      return topic;
    }
    throw new UnknownTopicOrPartitionException("Unknown topic " + RequestParser.quote(name) + ".");
  }

  private CompletableFuture<?> trim(Trim change, TopicImage topic) {
    Map<Integer, Map<Integer, Long>> byLeader = new TreeMap<>();
    change
        .offsets()
        .forEach((index, offset) -> {
          if (!(topic.partitions().get(index) instanceof PartitionRegistration partition)
              || !partition.hasLeader()) {
            throw new LeaderNotAvailableException("Partition " + index + " has no leader.");
          }
          byLeader.computeIfAbsent(partition.leader, _ -> new TreeMap<>()).put(index, offset);
        });
    return CompletableFuture.allOf(
        byLeader.entrySet().stream()
            .map(it ->
                toBroker(it.getKey(), ChangeMessages.trim(new Trim(topic.name(), it.getValue()))))
            .toArray(CompletableFuture<?>[]::new));
  }

  /// FindCoordinator finds no address for an HTTP caller, but it creates a missing offsets topic.
  private CompletableFuture<Integer> coordinator(Caller caller, String group, MetadataImage image) {
    int coordinator = Leaders.coordinator(image, group);
    if (coordinator != Leaders.NONE) {
      return CompletableFuture.completedFuture(coordinator);
    }
    return asCaller(caller, new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group)))
        .thenCompose(
            _ -> CompletableFuture.failedFuture(Errors.COORDINATOR_NOT_AVAILABLE.exception()));
  }

  private CompletableFuture<Boolean> isShareGroup(int coordinator, String group) {
    return toBroker(
            coordinator,
            new ListGroupsRequestData().setTypesFilter(List.of(GroupType.SHARE.toString())))
        .thenApply(response ->
            ((ListGroupsResponseData) response)
                .groups().stream().anyMatch(it -> it.groupId().equals(group)));
  }

  private CompletableFuture<ApiMessage> asCaller(Caller caller, ApiMessage request) {
    return local
        .apply(caller.asking(ApiKeys.forId(request.apiKey())), request)
        .thenApply(KafkaResponses::requireSuccess);
  }

  private CompletableFuture<ApiMessage> toBroker(int broker, ApiMessage request) {
    return brokers.send(broker, request).thenApply(KafkaResponses::requireSuccess);
  }
}
