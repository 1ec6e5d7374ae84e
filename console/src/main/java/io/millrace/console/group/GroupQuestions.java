package io.millrace.console.group;

import io.millrace.admin.client.ClusterClients;
import io.millrace.admin.report.CoordinatedGroup;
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

  /// By Kafka's APIs alone, which every broker knows.
  List<GroupFacts> all() throws InterruptedException {
    List<String> names =
        listed().stream().filter(GroupQuestions::consumes).map(GroupListing::groupId).toList();
    return inPortions(names, Map.of());
  }

  /// Adds the members to what the brokers have reported. Empty groups take no request.
  List<GroupFacts> complete(Map<String, CoordinatedGroup> reported) throws InterruptedException {
    List<GroupFacts> found = new ArrayList<>();
    List<String> withMembers = new ArrayList<>();
    for (CoordinatedGroup group : reported.values()) {
      if (group.state() == GroupState.EMPTY) {
        found.add(
            new GroupFacts(
                group.id(), group.state(), kind(group.type()), List.of(), group.committed()));
      } else {
        withMembers.add(group.id());
      }
    }
    found.addAll(inPortions(withMembers, reported));
    return found;
  }

  private List<GroupFacts> inPortions(List<String> names, Map<String, CoordinatedGroup> reported)
      throws InterruptedException {
    List<GroupFacts> found = new ArrayList<>();
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
    int from = 0;
    // A coordinator that has died must not cost a timeout for each request.
    while (from + AT_A_TIME < names.size() && deadlineNanos - System.nanoTime() > 0) {
      found.addAll(ask(names.subList(from, from + AT_A_TIME), reported));
      from += AT_A_TIME;
    }
    found.addAll(ask(names.subList(from, names.size()), reported));
    return found;
  }

  private static boolean consumes(GroupListing group) {
    return CoordinatedGroup.consumes(group.type().orElse(GroupType.UNKNOWN), group.protocol());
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

  /// Groups that are gone, or whose coordinator does not answer, are missing.
  List<GroupFacts> of(List<String> names) throws InterruptedException {
    return ask(names, Map.of());
  }

  /// @param reported the groups whose offsets are known
  private List<GroupFacts> ask(List<String> names, Map<String, CoordinatedGroup> reported)
      throws InterruptedException {
    List<GroupFacts> found = new ArrayList<>();
    if (names.isEmpty()) {
      return found;
    }
    Map<String, KafkaFuture<ConsumerGroupDescription>> described =
        clients
            .admin()
            .describeConsumerGroups(
                names, new DescribeConsumerGroupsOptions().timeoutMs(TIMEOUT_MS))
            .describedGroups();
    Map<String, ListConsumerGroupOffsetsSpec> specs = new HashMap<>();
    names.stream()
        .filter(name -> !reported.containsKey(name))
        .forEach(name -> specs.put(name, new ListConsumerGroupOffsetsSpec()));
    var offsets =
        clients
            .admin()
            .listConsumerGroupOffsets(
                specs, new ListConsumerGroupOffsetsOptions().timeoutMs(TIMEOUT_MS));
    for (String name : names) {
      try {
        CoordinatedGroup known = reported.get(name);
        var committed =
            known == null
                ? committed(offsets.partitionsToOffsetAndMetadata(name).get())
                : known.committed();
        found.add(facts(Objects.requireNonNull(described.get(name)).get(), committed));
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
