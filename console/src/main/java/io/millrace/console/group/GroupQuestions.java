package io.millrace.console.group;

import io.millrace.console.access.ClusterClients;
import io.millrace.console.group.GroupFacts.Member;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/// Asks the coordinators for groups.
final class GroupQuestions {

  private static final int TIMEOUT_MS = 5_000;

  /// Groups in one request. A coordinator answers on a loop that producers use, too.
  private static final int AT_A_TIME = 50;

  private final ClusterClients clients;

  GroupQuestions(ClusterClients clients) {
    this.clients = clients;
  }

  List<GroupFacts> all() throws InterruptedException {
    List<GroupListing> groups = listed().stream().filter(GroupQuestions::consumes).toList();
    List<GroupFacts> found = new ArrayList<>();
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
    int from = 0;
    // A coordinator that has died must not cost a timeout for each request.
    while (from + AT_A_TIME < groups.size() && deadlineNanos - System.nanoTime() > 0) {
      found.addAll(ofListed(groups.subList(from, from + AT_A_TIME)));
      from += AT_A_TIME;
    }
    found.addAll(ofListed(groups.subList(from, groups.size())));
    return found;
  }

  private static boolean consumes(GroupListing group) {
    return group.type().filter(type -> type == GroupType.CONSUMER).isPresent()
        || group.protocol().isEmpty()
        || group.protocol().equals("consumer");
  }

  private Collection<GroupListing> listed() throws InterruptedException {
    try {
      return clients
          .admin()
          .listGroups(new ListGroupsOptions().timeoutMs(TIMEOUT_MS))
          .valid()
          .get();
    } catch (ExecutionException _) {
      return List.of();
    }
  }

  /// The list tells all that a description of an empty group would.
  private List<GroupFacts> ofListed(List<GroupListing> groups) throws InterruptedException {
    Map<String, GroupType> empty = new HashMap<>();
    for (GroupListing group : groups) {
      if (group.groupState().orElse(GroupState.UNKNOWN) == GroupState.EMPTY) {
        group.type().ifPresent(type -> empty.put(group.groupId(), type));
      }
    }
    return ask(groups.stream().map(GroupListing::groupId).toList(), empty);
  }

  /// Groups that are gone, or whose coordinator does not answer, are missing.
  List<GroupFacts> of(List<String> names) throws InterruptedException {
    return ask(names, Map.of());
  }

  /// @param empty the groups that are known to have no members
  private List<GroupFacts> ask(List<String> names, Map<String, GroupType> empty)
      throws InterruptedException {
    List<GroupFacts> found = new ArrayList<>();
    if (names.isEmpty()) {
      return found;
    }
    Map<String, KafkaFuture<ConsumerGroupDescription>> described =
        clients
            .admin()
            .describeConsumerGroups(
                names.stream().filter(name -> !empty.containsKey(name)).toList(),
                new DescribeConsumerGroupsOptions().timeoutMs(TIMEOUT_MS))
            .describedGroups();
    Map<String, ListConsumerGroupOffsetsSpec> specs = new HashMap<>();
    names.forEach(name -> specs.put(name, new ListConsumerGroupOffsetsSpec()));
    var offsets =
        clients
            .admin()
            .listConsumerGroupOffsets(
                specs, new ListConsumerGroupOffsetsOptions().timeoutMs(TIMEOUT_MS));
    for (String name : names) {
      try {
        var committed = committed(offsets.partitionsToOffsetAndMetadata(name).get());
        GroupType type = empty.get(name);
        found.add(
            type == null
                ? facts(Objects.requireNonNull(described.get(name)).get(), committed)
                : new GroupFacts(name, GroupState.EMPTY, kind(type), List.of(), committed));
      } catch (ExecutionException _) {
        // The next look finds it, if it is there.
      }
    }
    return found;
  }

  private static String kind(GroupType type) {
    return type.toString().toLowerCase(Locale.ROOT);
  }

  private static Map<TopicPartition, Long> committed(
      Map<TopicPartition, OffsetAndMetadata> offsets) {
    Map<TopicPartition, Long> committed = new HashMap<>();
    offsets.forEach((partition, offset) -> {
      if (offset != null) {
        committed.put(partition, offset.offset());
      }
    });
    return committed;
  }

  private static GroupFacts facts(
      ConsumerGroupDescription group, Map<TopicPartition, Long> committed) {
    List<Member> members = new ArrayList<>();
    group.members().stream()
        .sorted(Comparator.comparing(MemberDescription::consumerId))
        .forEach(member ->
            members.add(
                new Member(
                    members.size() + 1,
                    member.consumerId(),
                    member.clientId(),
                    member.host().startsWith("/") ? member.host().substring(1) : member.host(),
                    List.copyOf(member.assignment().topicPartitions()))));
    return new GroupFacts(
        group.groupId(), group.groupState(), kind(group.type()), members, committed);
  }
}
