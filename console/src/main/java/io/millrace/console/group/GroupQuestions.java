package io.millrace.console.group;

import io.millrace.console.access.ClusterClients;
import io.millrace.console.group.GroupFacts.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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
    List<String> names = new ArrayList<>();
    for (GroupListing listing : listed()) {
      boolean consumes =
          listing.type().filter(type -> type == GroupType.CONSUMER).isPresent()
              || listing.protocol().isEmpty()
              || listing.protocol().equals("consumer");
      if (consumes) {
        names.add(listing.groupId());
      }
    }
    List<GroupFacts> found = new ArrayList<>();
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
    int from = 0;
    // A coordinator that has died must not cost a timeout for each request.
    while (from + AT_A_TIME < names.size() && deadlineNanos - System.nanoTime() > 0) {
      found.addAll(of(names.subList(from, from + AT_A_TIME)));
      from += AT_A_TIME;
    }
    found.addAll(of(names.subList(from, names.size())));
    return found;
  }

  private Iterable<GroupListing> listed() throws InterruptedException {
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
    names.forEach(name -> specs.put(name, new ListConsumerGroupOffsetsSpec()));
    var offsets =
        clients
            .admin()
            .listConsumerGroupOffsets(
                specs, new ListConsumerGroupOffsetsOptions().timeoutMs(TIMEOUT_MS));
    for (Map.Entry<String, KafkaFuture<ConsumerGroupDescription>> each : described.entrySet()) {
      try {
        found.add(
            facts(
                each.getValue().get(), offsets.partitionsToOffsetAndMetadata(each.getKey()).get()));
      } catch (ExecutionException _) {
        // The next look finds it, if it is there.
      }
    }
    return found;
  }

  private static GroupFacts facts(
      ConsumerGroupDescription group, Map<TopicPartition, OffsetAndMetadata> offsets) {
    Map<TopicPartition, Long> committed = new HashMap<>();
    offsets.forEach((partition, offset) -> {
      if (offset != null) {
        committed.put(partition, offset.offset());
      }
    });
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
        group.groupId(),
        group.groupState(),
        group.type().toString().toLowerCase(Locale.ROOT),
        members,
        committed);
  }
}
