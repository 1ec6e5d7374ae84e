package io.millrace.tiering.backup;

import static io.millrace.tiering.backup.BackupHost.check;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.recovery.BackupItem.Offset;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/// Reads group offsets from their coordinators. It fails rather than omit a group.
record OffsetReader(BackupHost host) {
  record Group(String id, boolean share) {
    static Group of(Offset offset) {
      return new Group(offset.group(), offset.share());
    }
  }

  private static final int GROUPS_PER_REQUEST = 500;

  CompletableFuture<List<Offset>> readAll() {
    return host.retry(() -> {
      List<Integer> coordinators = coordinators();
      List<Group> groups = new ArrayList<>();
      return host.forEach(new TreeSet<>(coordinators), broker -> list(broker, groups))
          .thenCompose(_ -> {
            if (!coordinators.equals(coordinators())) {
              throw Errors.NOT_COORDINATOR.exception("A group coordinator has moved.");
            }
            return read(groups);
          });
    });
  }

  CompletableFuture<List<Offset>> read(List<Group> groups) {
    List<Integer> coordinators = coordinators();
    List<Offset> offsets = new ArrayList<>();
    if (coordinators.isEmpty()) {
      return completedFuture(offsets);
    }
    var byBroker =
        groups.stream()
            .collect(
                Collectors.groupingBy(
                    group -> coordinators.get(Utils.abs(group.id.hashCode()) % coordinators.size()),
                    TreeMap::new,
                    Collectors.toList()));
    return host.forEach(
            byBroker.entrySet(),
            broker ->
                host.forEach(
                        batches(broker.getValue(), false),
                        ids -> fetch(broker.getKey(), ids, offsets))
                    .thenCompose(_ ->
                        host.forEach(
                            batches(broker.getValue(), true),
                            ids -> fetchShared(broker.getKey(), ids, offsets))))
        .thenApply(_ -> offsets);
  }

  private static List<List<String>> batches(List<Group> groups, boolean share) {
    return groups.stream()
        .filter(group -> group.share == share)
        .map(Group::id)
        .gather(Gatherers.windowFixed(GROUPS_PER_REQUEST))
        .toList();
  }

  /// By partition of the offsets topic.
  private List<Integer> coordinators() {
    return host.image().get().topics().getTopic(Topic.GROUP_METADATA_TOPIC_NAME)
            instanceof TopicImage topic
        ? new TreeMap<>(topic.partitions()).values().stream().map(it -> it.leader).toList()
        : List.of();
  }

  private CompletableFuture<?> list(int broker, List<Group> into) {
    if (broker < 0) {
      throw Errors.COORDINATOR_NOT_AVAILABLE.exception("Some groups have no coordinator.");
    }
    return host.client()
        .send(broker, new ListGroupsRequestData(), ListGroupsResponseData.class)
        .thenAccept(response -> {
          check("the groups of broker " + broker, response.errorCode(), null);
          response
              .groups()
              .forEach(group ->
                  into.add(
                      new Group(group.groupId(), group.groupType().equalsIgnoreCase("share"))));
        });
  }

  private CompletableFuture<?> fetch(int broker, List<String> ids, List<Offset> into) {
    var request =
        new OffsetFetchRequestData()
            .setGroups(
                ids.stream()
                    .map(id -> new OffsetFetchRequestGroup().setGroupId(id).setTopics(null))
                    .toList());
    return host.client()
        .send(broker, request, OffsetFetchResponseData.class)
        .thenAccept(response -> {
          for (var group : response.groups()) {
            checkGroup(group.errorCode());
            for (var topic : group.topics()) {
              TopicsImage topics = host.image().get().topics();
              TopicImage known =
                  topic.name().isEmpty()
                      ? topics.getTopic(topic.topicId())
                      : topics.getTopic(topic.name());
              for (var partition : topic.partitions()) {
                checkGroup(partition.errorCode());
                add(
                    into,
                    new Group(group.groupId(), false),
                    known,
                    partition.partitionIndex(),
                    partition.committedOffset(),
                    Objects.requireNonNullElse(partition.metadata(), ""));
              }
            }
          }
        });
  }

  private CompletableFuture<?> fetchShared(int broker, List<String> ids, List<Offset> into) {
    var request =
        new DescribeShareGroupOffsetsRequestData()
            .setGroups(
                ids.stream()
                    .map(id ->
                        new DescribeShareGroupOffsetsRequestGroup().setGroupId(id).setTopics(null))
                    .toList());
    return host.client()
        .send(broker, request, DescribeShareGroupOffsetsResponseData.class)
        .thenAccept(response -> {
          for (var group : response.groups()) {
            checkGroup(group.errorCode());
            for (var topic : group.topics()) {
              for (var partition : topic.partitions()) {
                checkGroup(partition.errorCode());
                add(
                    into,
                    new Group(group.groupId(), true),
                    host.image().get().topics().getTopic(topic.topicId()),
                    partition.partitionIndex(),
                    partition.startOffset(),
                    "");
              }
            }
          }
        });
  }

  private static void checkGroup(short code) {
    if (code != Errors.GROUP_ID_NOT_FOUND.code()) {
      check("the offsets of a group", code, null);
    }
  }

  private static void add(
      List<Offset> into,
      Group group,
      @Nullable TopicImage topic,
      int index,
      long offset,
      String metadata) {
    if (offset >= 0
        && topic != null
        && topic.partitions().get(index) instanceof PartitionRegistration partition) {
      into.add(
          new Offset(
              group.id,
              group.share,
              new TopicPartition(topic.name(), index),
              topic.id().toString(),
              partition.leaderEpoch,
              offset,
              metadata));
    }
  }
}
