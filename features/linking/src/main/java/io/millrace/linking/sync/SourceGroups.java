package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.plan.Risk;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.owner.MeshWorkers;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.BrokerOperations.GroupOffset;
import io.millrace.linking.state.Link;
import io.millrace.peer.GroupOffsets;
import io.millrace.peer.GroupOffsets.Kind;
import io.millrace.peer.PeerRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Reads the committed offsets of a link's topics at the source.
public record SourceGroups(LinkHost host, Link link, RemoteMetadata source) {

  /// The version of OffsetFetch that has several groups, and topics by name.
  private static final short BATCHED = 8;

  /// @param stable whether to fail while a transaction has pending offsets
  /// @param denied gets the groups that the link may not describe
  CompletableFuture<List<GroupOffset>> fetch(boolean stable, Set<String> denied) {
    return committed(broker -> list(broker, false), stable ? Kind.STABLE : Kind.COMMITTED, denied);
  }

  private CompletableFuture<List<GroupOffset>> committed(
      Function<Node, CompletableFuture<List<String>>> list, Kind kind, Set<String> denied) {
    Map<String, String> localNames = localNames();
    List<GroupOffset> offsets = new ArrayList<>();
    return readAll(
            list,
            kind,
            group -> {
              if (group.error() != Errors.GROUP_ID_NOT_FOUND) {
                offsets.addAll(mirrored(group, "group", localNames, denied));
              }
            })
        .thenApply(_ -> offsets);
  }

  /// The start offsets of the selected share groups.
  CompletableFuture<Map<String, Map<TopicPartition, Long>>> shareStartOffsets(Set<String> denied) {
    Map<String, String> localNames = localNames();
    Map<String, Map<TopicPartition, Long>> all = new TreeMap<>();
    return readAll(
            broker -> list(broker, true),
            Kind.SHARE,
            group -> {
              var starts = all.computeIfAbsent(group.group(), _ -> new LinkedHashMap<>());
              mirrored(group, "share group", localNames, denied)
                  .forEach(it -> starts.put(it.partition(), it.offset()));
            })
        .thenApply(_ -> all);
  }

  private CompletableFuture<?> readAll(
      Function<Node, CompletableFuture<List<String>>> list,
      Kind kind,
      Consumer<GroupOffsets> onGroup) {
    return Requests.forAll(
        source.brokers().values(),
        broker -> list.apply(broker).thenCompose(groups -> read(broker, kind, groups, onGroup)));
  }

  /// Asks the group's coordinator, because the list omits the groups of one that is unavailable.
  CompletableFuture<Boolean> hasNoOffsets(String group) {
    return host.remote(link)
        .send(new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group)))
        .thenCompose(response -> {
          var found = ((FindCoordinatorResponseData) response).coordinators().getFirst();
          if (found.errorCode() == Errors.GROUP_AUTHORIZATION_FAILED.code()) {
            return completedFuture(false);
          }
          Requests.check(
              source.brokers().containsKey(found.nodeId())
                  ? found.errorCode()
                  : Errors.COORDINATOR_NOT_AVAILABLE.code(),
              "find the coordinator of group " + group);
          Set<String> denied = new TreeSet<>();
          return committed(
                  broker ->
                      completedFuture(broker.id() == found.nodeId() ? List.of(group) : List.of()),
                  Kind.COMMITTED,
                  denied)
              .thenApply(offsets -> offsets.isEmpty() && denied.isEmpty());
        });
  }

  /// By source name.
  private Map<String, String> localNames() {
    Map<String, String> localNames = new HashMap<>();
    link.topics(host.image())
        .forEach((name, topic) -> {
          if (source.topics().containsKey(topic.topicId())) {
            localNames.put(source.name(topic.topicId()), name);
          }
        });
    return localNames;
  }

  /// The selected groups that this broker coordinates.
  public CompletableFuture<List<String>> listAllTypes(Node broker) {
    return list(broker, _ -> true, link::selectsGroup);
  }

  CompletableFuture<List<String>> list(Node broker, boolean share) {
    return list(broker, type -> type.equals("share") == share, link::selectsGroup);
  }

  /// The groups that the link does not copy: those that it may not describe, and those outside its
  /// filters that have offsets of its topics. In a mesh, views need no copy.
  CompletableFuture<List<Risk>> missing() {
    Set<String> denied = new TreeSet<>();
    return committed(broker -> list(broker, _ -> true, _ -> true), Kind.COMMITTED, denied)
        .thenApply(offsets ->
            Stream.concat(
                    denied.stream()
                        .filter(link::selectsGroup)
                        .map(
                            group -> missing(group, "the link lacks DESCRIBE on it at the source")),
                    offsets.stream()
                        .map(GroupOffset::group)
                        .filter(group -> !link.selectsGroup(group))
                        .distinct()
                        .sorted()
                        .map(group ->
                            link.isMesh()
                                ? MeshWorkers.unlisted(group)
                                : missing(group, "the link's filters exclude it")))
                .toList())
        .thenCompose(risks ->
            link.isMesh() && !risks.isEmpty()
                ? MeshWorkers.collect(host, link, true).thenApply(it -> it.withoutViews(risks))
                : completedFuture(risks));
  }

  private static Risk missing(String group, String reason) {
    return Risk.of(
        Risk.Kind.LOSES_OFFSETS,
        "group " + group,
        "The offsets of " + group + " are missing here: " + reason + ".");
  }

  private CompletableFuture<List<String>> list(
      Node broker, Predicate<String> protocolType, Predicate<String> selected) {
    return host.remote(link)
        .send(broker, new ListGroupsRequestData())
        .thenApply(message -> {
          var response = (ListGroupsResponseData) message;
          Requests.check(response.errorCode(), "list the source's groups");
          return response.groups().stream()
              .filter(group -> protocolType.test(group.protocolType()))
              .map(ListGroupsResponseData.ListedGroup::groupId)
              .filter(selected)
              .sorted()
              .toList();
        });
  }

  /// Those of these groups that the link may not describe. Any broker authorizes the request before
  /// it looks for the coordinator.
  public CompletableFuture<List<String>> denied(Node broker, List<String> groups) {
    List<String> denied = new ArrayList<>();
    return read(
            broker,
            Kind.COMMITTED,
            groups,
            group -> {
              if (group.error() == Errors.GROUP_AUTHORIZATION_FAILED) {
                denied.add(group.group());
              }
            })
        .thenApply(_ -> denied);
  }

  private CompletableFuture<Void> read(
      Node broker, Kind kind, List<String> groups, Consumer<GroupOffsets> onGroup) {
    return GroupOffsets.read(
        request ->
            host.remote(link)
                .send(
                    broker,
                    kind == Kind.SHARE
                        ? PeerRequest.of(request)
                        : new PeerRequest(ApiKeys.OFFSET_FETCH, BATCHED, BATCHED, _ -> request)),
        kind,
        groups,
        onGroup);
  }

  /// The group's offsets in the link's topics, under their local names.
  private static List<GroupOffset> mirrored(
      GroupOffsets group, String type, Map<String, String> localNames, Set<String> denied) {
    // With DESCRIBE on the cluster, the list also has groups that the link may not describe.
    if (group.error() == Errors.GROUP_AUTHORIZATION_FAILED) {
      denied.add(group.group());
      return List.of();
    }
    String action = "read the offsets of " + type + " " + group.group();
    Requests.check(group.error().code(), action);
    List<GroupOffset> offsets = new ArrayList<>();
    for (GroupOffsets.Entry it : group.entries()) {
      if (localNames.get(it.partition().topic()) instanceof String name) {
        Requests.check(it.error().code(), action);
        if (it.offset() >= 0) {
          var id = new TopicPartition(name, it.partition().partition());
          offsets.add(
              new GroupOffset(group.group(), id, it.offset(), it.leaderEpoch(), it.metadata(), -1));
        }
      }
    }
    return offsets;
  }
}
