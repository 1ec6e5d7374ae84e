package io.millrace.linking.sync;

import io.millrace.admin.plan.Risk;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.BrokerOperations.GroupOffset;
import io.millrace.linking.state.Link;
import io.millrace.metadata.peer.PeerRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Reads the committed offsets of a link's topics at the source.
public record SourceGroups(LinkHost host, Link link, RemoteMetadata source) {
  private static final int GROUPS_PER_REQUEST = 500;

  /// The version of OffsetFetch that has several groups, and topics by name.
  private static final short BATCHED = 8;

  /// @param stable whether to fail while a transaction has pending offsets
  /// @param denied gets the groups that the link may not describe
  CompletableFuture<List<GroupOffset>> fetch(boolean stable, Set<String> denied) {
    Map<String, String> localNames = localNames();
    List<GroupOffset> offsets = new ArrayList<>();
    return Requests.forAll(
            source.brokers().values(),
            broker ->
                list(broker, false)
                    .thenCompose(groups ->
                        Requests.inChunks(
                                groups,
                                GROUPS_PER_REQUEST,
                                chunk ->
                                    offsets(broker, chunk, stable)
                                        .thenAccept(response ->
                                            response.forEach(group ->
                                                collect(group, localNames, offsets, denied))))
                            .thenApply(_ -> broker)))
        .thenApply(_ -> offsets);
  }

  /// The start offsets of the selected share groups.
  CompletableFuture<Map<String, Map<TopicPartition, Long>>> shareStartOffsets(Set<String> denied) {
    Map<String, Map<TopicPartition, Long>> starts = new TreeMap<>();
    return Requests.forAll(
            source.brokers().values(),
            broker ->
                list(broker, true)
                    .thenCompose(groups ->
                        Requests.inChunks(
                                groups,
                                GROUPS_PER_REQUEST,
                                chunk -> describeShares(broker, chunk, starts, denied))
                            .thenApply(_ -> broker)))
        .thenApply(_ -> starts);
  }

  private CompletableFuture<?> describeShares(
      Node broker,
      List<String> groups,
      Map<String, Map<TopicPartition, Long>> into,
      Set<String> denied) {
    Map<String, String> localNames = localNames();
    var request =
        new DescribeShareGroupOffsetsRequestData()
            .setGroups(
                groups.stream()
                    .map(id ->
                        new DescribeShareGroupOffsetsRequestData
                                .DescribeShareGroupOffsetsRequestGroup()
                            .setGroupId(id)
                            .setTopics(null))
                    .toList());
    return host.remote(link)
        .send(broker, request)
        .thenAccept(response -> {
          for (var group : ((DescribeShareGroupOffsetsResponseData) response).groups()) {
            String action = "read the offsets of share group " + group.groupId();
            if (group.errorCode() == Errors.GROUP_AUTHORIZATION_FAILED.code()) {
              denied.add(group.groupId());
            } else {
              Requests.check(group.errorCode(), action);
            }
            Map<TopicPartition, Long> starts =
                into.computeIfAbsent(group.groupId(), _ -> new LinkedHashMap<>());
            for (var topic : group.topics()) {
              if (localNames.get(topic.topicName()) instanceof String name) {
                for (var partition : topic.partitions()) {
                  Requests.check(partition.errorCode(), action);
                  starts.put(
                      new TopicPartition(name, partition.partitionIndex()),
                      partition.startOffset());
                }
              }
            }
            starts.values().removeIf(start -> start < 0);
          }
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
  /// filters that have offsets of its topics.
  CompletableFuture<List<Risk>> missing() {
    Map<String, String> localNames = localNames();
    List<GroupOffset> offsets = new ArrayList<>();
    Set<String> denied = new TreeSet<>();
    return Requests.forAll(
            source.brokers().values(),
            broker ->
                list(broker, _ -> true, _ -> true)
                    .thenCompose(groups ->
                        Requests.inChunks(
                                groups,
                                GROUPS_PER_REQUEST,
                                chunk ->
                                    offsets(broker, chunk, false)
                                        .thenAccept(response ->
                                            response.forEach(group ->
                                                collect(group, localNames, offsets, denied))))
                            .thenApply(_ -> broker)))
        .thenApply(_ ->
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
                        .map(group -> missing(group, "the link's filters exclude it")))
                .toList());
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

  public CompletableFuture<List<OffsetFetchResponseGroup>> offsets(
      Node broker, List<String> groups, boolean stable) {
    var request =
        new OffsetFetchRequestData()
            .setRequireStable(stable)
            .setGroups(
                groups.stream()
                    .map(group -> new OffsetFetchRequestGroup().setGroupId(group).setTopics(null))
                    .toList());
    return host.remote(link)
        .send(broker, new PeerRequest(ApiKeys.OFFSET_FETCH, BATCHED, BATCHED, _ -> request))
        .thenApply(response -> ((OffsetFetchResponseData) response).groups());
  }

  private static void collect(
      OffsetFetchResponseGroup group,
      Map<String, String> localNames,
      List<GroupOffset> into,
      Set<String> denied) {
    // With DESCRIBE on the cluster, the list also has groups that the link may not describe.
    if (group.errorCode() == Errors.GROUP_AUTHORIZATION_FAILED.code()) {
      denied.add(group.groupId());
      return;
    }
    if (group.errorCode() == Errors.GROUP_ID_NOT_FOUND.code()) {
      return;
    }
    String action = "read the offsets of group " + group.groupId();
    Requests.check(group.errorCode(), action);
    for (var topic : group.topics()) {
      if (localNames.get(topic.name()) instanceof String name) {
        for (var partition : topic.partitions()) {
          Requests.check(partition.errorCode(), action);
          if (partition.committedOffset() >= 0) {
            into.add(
                new GroupOffset(
                    group.groupId(),
                    new TopicPartition(name, partition.partitionIndex()),
                    partition.committedOffset(),
                    partition.committedLeaderEpoch(),
                    Objects.requireNonNullElse(partition.metadata(), ""),
                    -1));
          }
        }
      }
    }
  }
}
