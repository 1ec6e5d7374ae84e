package io.millrace.toolkit.load;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.load.client.LoadShape;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DeleteConsumerGroupsOptions;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/// The consumer groups of one load, which are named after its topic.
final class LoadGroups {
  private static final int DELETE_TIMEOUT_MS = 5_000;

  private final Admin admin;
  private final String topic;
  private final List<String> ids;

  LoadGroups(Admin admin, String topic, int count) {
    this.admin = admin;
    this.topic = topic;
    ids = IntStream.range(0, count).mapToObj(group -> LoadShape.groupId(topic, group)).toList();
  }

  /// Fails unless each group's coordinator returns at least these offsets.
  void requireCommitted(long[] offsets) {
    for (String id : ids) {
      var stored =
          Failures.await(
              "group " + id, admin.listConsumerGroupOffsets(id).partitionsToOffsetAndMetadata());
      for (int partition = 0; partition < offsets.length; partition++) {
        var found = stored.get(new TopicPartition(topic, partition));
        if ((found == null ? 0 : found.offset()) < offsets[partition]) {
          throw CommandFailure.failed(
              "group %s has lost the committed offset %d of partition %d"
                  .formatted(id, offsets[partition], partition),
              "");
        }
      }
    }
  }

  /// Call it after the topic is deleted. The groups then have no offsets, so the cluster expires
  /// any that this fails to delete.
  void delete() {
    var members = new RemoveMembersFromConsumerGroupOptions().timeoutMs(DELETE_TIMEOUT_MS);
    var groups = new DeleteConsumerGroupsOptions().timeoutMs(DELETE_TIMEOUT_MS);
    try {
      for (String id : ids) {
        Failures.await(id, admin.removeMembersFromConsumerGroup(id, members).all());
        Failures.await(id, admin.deleteConsumerGroups(List.of(id), groups).all());
      }
    } catch (CommandFailure | KafkaException _) {
      // It has not formed, its coordinator is down, or the user may not delete it.
    }
  }
}
