package io.millrace.console.change;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.change.Change.DeleteTopic;
import io.millrace.admin.change.Change.Trim;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.client.ClusterClients;
import io.millrace.admin.config.SettingUnits;
import io.millrace.admin.plan.Plan;
import io.millrace.admin.plan.PlannedChange;
import io.millrace.admin.text.Counts;
import io.millrace.admin.text.ShellCommand;
import io.millrace.admin.topic.OffsetTarget;
import io.millrace.admin.topic.RecordDeletion;
import io.millrace.admin.topic.TargetOffsets;
import io.millrace.admin.topic.TopicDeletion;
import io.millrace.console.access.UserRequests;
import io.millrace.console.call.Fields;
import io.millrace.console.call.Visitor;
import io.millrace.server.NodeView;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.TopicImage;

/// Plans `create-topic`, `delete-topic` and `empty-topic`.
final class TopicPlanners {
  private static final int TIMEOUT_MS = 20_000;

  /// Selects the cluster's default partition count or replication factor.
  private static final int DEFAULT = -1;

  private final NodeView node;
  private final ClusterClients clients;
  private final ReviewedChanges changes;
  private final UserRequests requests;

  TopicPlanners(NodeView node, ClusterClients clients) {
    this.node = node;
    this.clients = clients;
    this.changes = new ReviewedChanges(node);
    this.requests = new UserRequests(node);
  }

  PlannedChange create(Visitor visitor, JsonNode request) throws CallFailure, InterruptedException {
    String name = Fields.name(request, "name");
    int partitions = size(request, "partitions", Integer.MAX_VALUE);
    int replicas = size(request, "replicas", Short.MAX_VALUE);
    var command = new ShellCommand("topic create", name);
    if (partitions != DEFAULT) {
      command.option("--partitions", partitions);
    }
    if (replicas != DEFAULT) {
      command.option("--replication-factor", replicas);
    }
    var topic =
        new CreatableTopic()
            .setName(name)
            .setNumPartitions(partitions)
            .setReplicationFactor((short) replicas);
    List<Plan.Row> rows = new ArrayList<>();
    rows.add(
        new Plan.Row(
            name,
            null,
            count(partitions, "partition") + ", " + count(replicas, "replica"),
            null,
            null));
    for (var setting : request.path("settings").properties()) {
      String key = setting.getKey().strip();
      String value = SettingUnits.convert(key, setting.getValue().asText());
      topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value));
      command.option("--config", key + "=" + value);
      rows.add(new Plan.Row(key, null, value, null, null));
    }
    String error = Validation.error(() -> requests.send(visitor, creation(topic, true)));
    return new Plan("Create topic " + name, rows, command.toString(), null, error)
        .with(_ -> {
          requests.send(visitor, creation(topic, false));
          return new Plan.Done(
              "Created topic " + name, new ShellCommand("topic delete", name).toString());
        });
  }

  private static int size(JsonNode request, String field, int max) throws CallFailure {
    return request.path(field).asInt() != DEFAULT
            && Fields.number(request, field, max) instanceof Long number
        ? number.intValue()
        : DEFAULT;
  }

  private static String count(int count, String noun) {
    return count == DEFAULT ? "the default number of " + noun + "s" : Counts.of(count, noun);
  }

  private static CreateTopicsRequestData creation(CreatableTopic topic, boolean validateOnly) {
    var request =
        new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS).setValidateOnly(validateOnly);
    request.topics().add(topic.duplicate());
    return request;
  }

  PlannedChange delete(Visitor visitor, JsonNode request) throws CallFailure, InterruptedException {
    String name = request.path("name").asText();
    find(node, visitor, name, AclOperation.DELETE);
    var deletion = new DeleteTopic(name);
    return changes.plan(
        visitor,
        deletion,
        TopicDeletion.read(clients.admin(), name).plan(),
        accept -> {
          changes.apply(visitor, deletion, accept, ApiKeys.DELETE_TOPICS, "");
          return new Plan.Done("Deleted topic " + name, null);
        });
  }

  PlannedChange empty(Visitor visitor, JsonNode request) throws CallFailure, InterruptedException {
    String name = request.path("name").asText();
    TopicImage topic = find(node, visitor, name, AclOperation.DELETE);
    List<TopicPartition> partitions =
        topic.partitions().keySet().stream().map(it -> new TopicPartition(name, it)).toList();
    var deletion =
        RecordDeletion.of(
            TargetOffsets.read(clients.admin(), partitions, new OffsetTarget.Latest()));
    Trim trim = Trim.of(name, deletion);
    return changes.plan(
        visitor,
        trim,
        deletion.planToEmpty(name),
        accept -> {
          String detail = "delete " + Counts.of(deletion.records(), "record");
          changes.apply(visitor, trim, accept, ApiKeys.DELETE_RECORDS, detail);
          return new Plan.Done("Emptied topic " + name, null);
        });
  }

  /// A topic that the user may not describe is reported as missing.
  static TopicImage find(NodeView node, Visitor visitor, String name, AclOperation operation)
      throws CallFailure {
    TopicImage topic = node.image().topics().getTopic(name);
    if (!visitor.may(AclOperation.DESCRIBE, ResourceType.TOPIC, name) || topic == null) {
      throw CallFailure.notFound("This topic");
    }
    visitor.require(operation, ResourceType.TOPIC, name);
    return topic;
  }
}
