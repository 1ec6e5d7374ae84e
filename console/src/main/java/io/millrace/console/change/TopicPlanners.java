package io.millrace.console.change;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.plan.Plan;
import io.millrace.admin.plan.Plan.Row;
import io.millrace.admin.plan.PlannedChange;
import io.millrace.admin.report.LedPartition;
import io.millrace.admin.text.ShellWords;
import io.millrace.console.access.UserRequests;
import io.millrace.console.call.Routes;
import io.millrace.console.call.Visitor;
import io.millrace.console.report.Reports;
import io.millrace.server.NodeView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// Plans to create and delete topics, and to change their settings. The node's own APIs try each
/// plan with the visitor's rights, and do it by them.
public final class TopicPlanners {

  private static final int TIMEOUT_MS = 20_000;

  private final NodeView node;
  private final Reports reports;
  private final UserRequests requests;

  private TopicPlanners(NodeView node, Reports reports) {
    this.node = node;
    this.reports = reports;
    this.requests = new UserRequests(node);
  }

  public static void addTo(Routes routes, NodeView node, Reports reports) {
    TopicPlanners planners = new TopicPlanners(node, reports);
    routes
        .plan("create-topic", planners::create)
        .plan("delete-topic", planners::delete)
        .plan("set", planners::set);
  }

  private PlannedChange create(Visitor visitor, JsonNode wish) throws InterruptedException {
    String name = wish.path("name").asText();
    int partitions = wish.path("partitions").asInt(-1);
    int replicas = wish.path("replicas").asInt(-1);
    List<String> command = new ArrayList<>(List.of("millrace", "topic", "create", name));
    command.addAll(List.of("--partitions", "" + partitions));
    if (replicas > 0) {
      command.addAll(List.of("--replication-factor", "" + replicas));
    }
    var topic =
        new CreateTopicsRequestData.CreatableTopic()
            .setName(name)
            .setNumPartitions(partitions)
            .setReplicationFactor((short) replicas);
    List<Row> rows = new ArrayList<>();
    rows.add(
        new Row(
            name,
            null,
            partitions
                + " partitions, "
                + (replicas > 0 ? "" + replicas : "the default number of")
                + " replicas",
            null,
            null));
    wish.path("settings")
        .properties()
        .forEach(setting -> {
          String value = setting.getValue().asText();
          topic
              .configs()
              .add(
                  new CreateTopicsRequestData.CreatableTopicConfig()
                      .setName(setting.getKey())
                      .setValue(value));
          command.addAll(List.of("--config", setting.getKey() + "=" + value));
          rows.add(new Row(setting.getKey(), null, value, null, null));
        });
    String refused = tried(() -> requests.create(visitor, request(topic, true)));
    return new Plan("Create topic " + name, rows, ShellWords.of(command), null, refused)
        .with(_ -> {
          requests.create(visitor, request(topic, false));
          return new Plan.Done(
              "Created topic " + name, ShellWords.of(List.of("millrace", "topic", "delete", name)));
        });
  }

  private static CreateTopicsRequestData request(
      CreateTopicsRequestData.CreatableTopic topic, boolean validateOnly) {
    CreateTopicsRequestData request =
        new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS).setValidateOnly(validateOnly);
    request.topics().add(topic.duplicate());
    return request;
  }

  /// A request that is only tried; null where it would be done.
  @FunctionalInterface
  private interface Trial {
    void run() throws CallFailure, InterruptedException;
  }

  private static @Nullable String tried(Trial trial) throws InterruptedException {
    try {
      trial.run();
      return null;
    } catch (CallFailure e) {
      return e.getMessage();
    }
  }

  private void requireTopic(Visitor visitor, String name) throws CallFailure {
    if (!visitor.may(AclOperation.DESCRIBE, ResourceType.TOPIC, name)
        || node.image().topics().getTopic(name) == null) {
      throw CallFailure.notFound("This topic");
    }
  }

  private PlannedChange delete(Visitor visitor, JsonNode wish)
      throws CallFailure, InterruptedException {
    String name = wish.path("name").asText();
    requireTopic(visitor, name);
    visitor.require(AclOperation.DELETE, ResourceType.TOPIC, name);
    String all = records(name);
    var request =
        new DeleteTopicsRequestData()
            .setTimeoutMs(TIMEOUT_MS)
            .setTopics(List.of(new DeleteTopicsRequestData.DeleteTopicState().setName(name)));
    return new Plan(
            "Delete topic " + name,
            List.of(new Row(name, all, "gone", "Its records cannot be had back", all)),
            ShellWords.of(List.of("millrace", "topic", "delete", name)),
            name,
            null)
        .with(_ -> {
          requests.delete(visitor, request);
          return new Plan.Done("Deleted topic " + name, null);
        });
  }

  /// As the leaders tell.
  private String records(String topic) throws InterruptedException {
    Map<TopicPartition, Long> told = new HashMap<>();
    for (List<LedPartition> led : reports.partitions(List.of(topic)).values()) {
      led.forEach(partition -> told.put(partition.id(), partition.end() - partition.start()));
    }
    TopicImage known = node.image().topics().getTopic(topic);
    return String.format(
        Locale.ROOT,
        "%s%,d records",
        known != null && known.partitions().size() == told.size() ? "" : "at least ",
        told.values().stream().mapToLong(Long::longValue).sum());
  }

  private PlannedChange set(Visitor visitor, JsonNode wish)
      throws CallFailure, InterruptedException {
    String topic = wish.path("topic").asText();
    String key = wish.path("key").asText();
    String value = wish.path("value").isTextual() ? wish.path("value").asText() : null;
    requireTopic(visitor, topic);
    visitor.require(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, topic);
    String before =
        node.image()
            .configs()
            .configProperties(new ConfigResource(ConfigResource.Type.TOPIC, topic))
            .getProperty(key);
    String otherwise = byDefault(key);
    String lost =
        RecordLoss.of(key, before == null ? otherwise : before, value == null ? otherwise : value);
    String refused = tried(() -> requests.alter(visitor, request(topic, key, value, true)));
    return new Plan(
            (value == null ? "Unset " : "Set ") + key + " of topic " + topic,
            List.of(
                new Row(
                    key,
                    before == null ? "as the brokers have it" : before,
                    value == null ? "as the brokers have it" : value,
                    null,
                    lost)),
            command(topic, key, value),
            lost == null ? null : topic,
            refused)
        .with(_ -> {
          requests.alter(visitor, request(topic, key, value, false));
          return new Plan.Done(
              (value == null ? "Unset " : "Set ") + key + " of topic " + topic,
              command(topic, key, before));
        });
  }

  private String byDefault(String key) {
    Object value = node.settings().values().topicDefaults().get(key);
    return value instanceof List<?> several
        ? several.stream().map(String::valueOf).collect(Collectors.joining(","))
        : String.valueOf(value);
  }

  private static String command(String topic, String key, @Nullable String value) {
    return ShellWords.of(
        value == null
            ? List.of("millrace", "config", "unset", "topic", topic, key)
            : List.of("millrace", "config", "set", "topic", topic, key + "=" + value));
  }

  private static IncrementalAlterConfigsRequestData request(
      String topic, String key, @Nullable String value, boolean validateOnly) {
    var change =
        new IncrementalAlterConfigsRequestData.AlterableConfig()
            .setName(key)
            .setValue(value)
            .setConfigOperation((value == null ? OpType.DELETE : OpType.SET).id());
    var resource =
        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(ConfigResource.Type.TOPIC.id())
            .setResourceName(topic);
    resource.configs().add(change);
    var request = new IncrementalAlterConfigsRequestData().setValidateOnly(validateOnly);
    request.resources().add(resource);
    return request;
  }
}
