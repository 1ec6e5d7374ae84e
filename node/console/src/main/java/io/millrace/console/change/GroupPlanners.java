package io.millrace.console.change;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.change.Change.DeleteGroup;
import io.millrace.admin.change.Change.ResetOffsets;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.client.ClusterClients;
import io.millrace.admin.group.GroupDeletion;
import io.millrace.admin.group.GroupReader;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.OffsetReset;
import io.millrace.admin.plan.Plan;
import io.millrace.admin.plan.PlannedChange;
import io.millrace.admin.topic.OffsetTarget;
import io.millrace.admin.topic.TargetOffsets;
import io.millrace.console.call.Fields;
import io.millrace.console.call.Visitor;
import io.millrace.console.group.GroupWatch;
import io.millrace.server.NodeView;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;

/// Plans `reset-group` and `delete-group`.
final class GroupPlanners {
  private final ClusterClients clients;
  private final ReviewedChanges changes;
  private final GroupWatch watch;

  GroupPlanners(NodeView node, ClusterClients clients, GroupWatch watch) {
    this.clients = clients;
    this.changes = new ReviewedChanges(node);
    this.watch = watch;
  }

  PlannedChange delete(Visitor visitor, JsonNode request) throws CallFailure, InterruptedException {
    GroupSnapshot group = find(visitor, request, AclOperation.DELETE);
    String id = group.id();
    return changes.plan(
        visitor,
        new DeleteGroup(id),
        new GroupDeletion(group).plan(),
        accept -> {
          changes.apply(visitor, new DeleteGroup(id), accept, ApiKeys.DELETE_GROUPS, "");
          watch.forget();
          return new Plan.Done("Deleted group " + id, null);
        });
  }

  PlannedChange reset(Visitor visitor, JsonNode request) throws CallFailure, InterruptedException {
    GroupSnapshot group = find(visitor, request, AclOperation.READ);
    List<TopicPartition> partitions = partitions(visitor, group, request);
    OffsetTarget target = target(request);
    if (target instanceof OffsetTarget.Shift && partitions.size() != 1) {
      throw CallFailure.badRequest("One record can be skipped in one partition only");
    }
    OffsetReset reset =
        OffsetReset.of(group, TargetOffsets.read(clients.admin(), partitions, target));
    ResetOffsets change = ResetOffsets.of(reset);
    return changes.plan(
        visitor,
        change,
        reset.plan(),
        accept -> {
          String detail = "offsets " + change.offsets();
          changes.apply(visitor, change, accept, ApiKeys.OFFSET_COMMIT, detail);
          watch.forget();
          return new Plan.Done("Reset the offsets of group " + group.id(), reset.undo());
        });
  }

  private GroupSnapshot find(Visitor visitor, JsonNode request, AclOperation operation)
      throws CallFailure {
    String id = request.path("group").asText();
    if (!visitor.may(AclOperation.DESCRIBE, ResourceType.GROUP, id)) {
      throw CallFailure.notFound("This group");
    }
    visitor.require(operation, ResourceType.GROUP, id);
    try {
      return new GroupReader(clients.admin()).read(id);
    } catch (GroupIdNotFoundException _) {
      throw CallFailure.notFound("This group");
    }
  }

  /// The committed partitions that the request selects and the user may read.
  private static List<TopicPartition> partitions(
      Visitor visitor, GroupSnapshot group, JsonNode request) throws CallFailure {
    String topic = request.path("topic").asText("");
    Set<Integer> numbers = new HashSet<>();
    request.path("partitions").forEach(it -> numbers.add(it.asInt(-1)));
    List<TopicPartition> partitions =
        group.committed().keySet().stream()
            .filter(it -> topic.isEmpty() || topic.equals(it.topic()))
            .filter(it -> numbers.isEmpty() || numbers.contains(it.partition()))
            .filter(it -> visitor.may(AclOperation.READ, ResourceType.TOPIC, it.topic()))
            .toList();
    if (partitions.isEmpty()) {
      throw CallFailure.badRequest(
          "The group has no committed offsets there that you are authorized to read");
    }
    return partitions;
  }

  private static OffsetTarget target(JsonNode request) throws CallFailure {
    return switch (request.path("to").asText()) {
      case "start" -> new OffsetTarget.Earliest();
      case "end" -> new OffsetTarget.Latest();
      case "time" -> new OffsetTarget.Time(Instant.ofEpochMilli(number(request, "time")));
      case "offset" -> new OffsetTarget.Offset(number(request, "offset"));
      case "skip" -> new OffsetTarget.Shift(1);
      default ->
          throw CallFailure.badRequest("The parameter to must be start, end, time, offset or skip");
    };
  }

  private static long number(JsonNode request, String field) throws CallFailure {
    Long number = Fields.number(request, field, Long.MAX_VALUE);
    if (number == null) {
      throw CallFailure.badRequest("The " + field + " must be a non-negative number");
    }
    return number;
  }
}
