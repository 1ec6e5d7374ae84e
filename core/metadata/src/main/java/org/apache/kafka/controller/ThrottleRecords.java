package org.apache.kafka.controller;

import io.millrace.metadata.config.ReassignmentThrottles;
import io.millrace.metadata.config.ReassignmentThrottles.NewReplica;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// Removes [ReassignmentThrottles] in the same controller event that checks their reassignments.
/// Any thread.
public final class ThrottleRecords {

  private ThrottleRecords() {}

  /// Removes superseded entries, and those of the `expired` replicas that are not being added.
  public static CompletableFuture<Void> remove(
      QuorumController controller,
      ControllerRequestContext context,
      String topic,
      Set<NewReplica> expired) {
    return controller.appendWriteEvent(
        "removeReassignmentThrottles",
        context.deadlineNs(),
        () -> ControllerResult.of(records(controller, topic, expired), null));
  }

  private static List<ApiMessageAndVersion> records(
      QuorumController controller, String topic, Set<NewReplica> expired) {
    Set<NewReplica> ended = new TreeSet<>(expired);
    ended.removeIf(replica ->
        replica.isBeingAdded(
            EligibleLeaders.registration(
                controller.replicationControl(), new TopicPartition(topic, replica.partition()))));
    String stored =
        controller.configurationControl().currentTopicConfig(topic).get(ReassignmentThrottles.KEY);
    String left = ReassignmentThrottles.parse(stored).without(ended).value();
    if (Objects.equals(stored, left)) {
      return List.of();
    }
    var record =
        new ConfigRecord()
            .setResourceType(ConfigResource.Type.TOPIC.id())
            .setResourceName(topic)
            .setName(ReassignmentThrottles.KEY)
            .setValue(left);
    return List.of(new ApiMessageAndVersion(record, (short) 0));
  }
}
