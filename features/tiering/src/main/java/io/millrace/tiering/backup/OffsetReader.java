package io.millrace.tiering.backup;

import static io.millrace.tiering.backup.BackupHost.check;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.recovery.BackupItem.Offset;
import io.millrace.peer.GroupOffsets;
import io.millrace.peer.Leaders;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.PartitionRegistration;

/// Reads group offsets from their coordinators. It fails rather than omit a group.
record OffsetReader(BackupHost host) {
  record Group(String id, boolean share) {
    static Group of(Offset offset) {
      return new Group(offset.group(), offset.share());
    }
  }

  CompletableFuture<List<Offset>> readAll() {
    return host.retry(() -> {
      var coordinators = Leaders.coordinators(host.image().get());
      List<Group> groups = new ArrayList<>();
      return host.forEach(new TreeSet<>(coordinators.values()), broker -> list(broker, groups))
          .thenCompose(_ -> {
            if (!coordinators.equals(Leaders.coordinators(host.image().get()))) {
              throw Errors.NOT_COORDINATOR.exception("A group coordinator has moved.");
            }
            return read(groups);
          });
    });
  }

  CompletableFuture<List<Offset>> read(List<Group> groups) {
    MetadataImage image = host.image().get();
    List<Offset> offsets = new ArrayList<>();
    if (Leaders.coordinators(image).isEmpty()) {
      return completedFuture(offsets);
    }
    var byBroker =
        groups.stream()
            .collect(
                Collectors.groupingBy(
                    group -> Leaders.coordinator(image, group.id),
                    TreeMap::new,
                    Collectors.toList()));
    return host.forEach(
            byBroker.entrySet(),
            led ->
                host.forEach(
                    List.of(false, true),
                    share -> read(led.getKey(), led.getValue(), share, offsets)))
        .thenApply(_ -> offsets);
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

  private CompletableFuture<?> read(
      int broker, List<Group> groups, boolean share, List<Offset> into) {
    return GroupOffsets.read(
        request -> host.client().send(broker, request),
        share ? GroupOffsets.Kind.SHARE : GroupOffsets.Kind.COMMITTED,
        groups.stream().filter(group -> group.share == share).map(Group::id).toList(),
        group -> {
          checkGroup(group.error());
          for (GroupOffsets.Entry entry : group.entries()) {
            checkGroup(entry.error());
            add(into, new Group(group.group(), share), entry);
          }
        });
  }

  private static void checkGroup(Errors error) {
    if (error != Errors.GROUP_ID_NOT_FOUND) {
      check("the offsets of a group", error.code(), null);
    }
  }

  private void add(List<Offset> into, Group group, GroupOffsets.Entry entry) {
    TopicsImage topics = host.image().get().topics();
    TopicIdPartition id = entry.partition();
    TopicImage topic =
        group.share || id.topic().isEmpty()
            ? topics.getTopic(id.topicId())
            : topics.getTopic(id.topic());
    if (entry.offset() >= 0
        && topic != null
        && topic.partitions().get(id.partition()) instanceof PartitionRegistration partition) {
      into.add(
          new Offset(
              group.id,
              group.share,
              new TopicPartition(topic.name(), id.partition()),
              topic.id().toString(),
              partition.leaderEpoch,
              entry.offset(),
              entry.metadata()));
    }
  }
}
