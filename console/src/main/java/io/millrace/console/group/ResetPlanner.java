package io.millrace.console.group;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.client.ClusterClients;
import io.millrace.admin.plan.Plan;
import io.millrace.admin.plan.Plan.Row;
import io.millrace.admin.plan.PlannedChange;
import io.millrace.admin.text.ShellWords;
import io.millrace.console.access.AuditNotes;
import io.millrace.console.call.Planner;
import io.millrace.console.call.Visitor;
import io.millrace.console.group.Ends.Extent;
import io.millrace.server.NodeView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Plans to move a group: to the start, the end, a time, an offset, or past one record. A group
/// with members cannot be moved.
public final class ResetPlanner implements Planner {

  private static final int MOST_ROWS = 1_000;

  private final NodeView node;
  private final ClusterClients clients;
  private final GroupQuestions questions;
  private final Ends ends;
  private final GroupWatch watch;

  public ResetPlanner(NodeView node, ClusterClients clients, GroupWatch watch) {
    this.node = node;
    this.clients = clients;
    this.questions = new GroupQuestions(clients);
    this.ends = new Ends(node, clients);
    this.watch = watch;
  }

  @Override
  public PlannedChange plan(Visitor visitor, JsonNode wish)
      throws CallFailure, InterruptedException {
    String id = wish.path("group").asText();
    if (!visitor.may(AclOperation.DESCRIBE, ResourceType.GROUP, id)) {
      throw CallFailure.notFound("This group");
    }
    visitor.require(AclOperation.READ, ResourceType.GROUP, id);
    GroupFacts group =
        questions.of(List.of(id)).stream()
            .findFirst()
            .orElseThrow(() -> CallFailure.notFound("This group"));
    Map<TopicPartition, Long> now = chosen(visitor, group, wish);
    Map<TopicPartition, Extent> extents = ends.extents(now.keySet());
    Map<TopicPartition, Long> then = targets(wish, now, extents);
    List<Row> rows = new ArrayList<>();
    long lost = 0;
    for (Map.Entry<TopicPartition, Long> each : then.entrySet()) {
      long by = each.getValue() - now.getOrDefault(each.getKey(), 0L);
      lost += Math.max(0, by);
      if (by != 0 && rows.size() < MOST_ROWS) {
        rows.add(row(each.getKey(), each.getValue(), by));
      }
    }
    int members = group.members().size();
    return new Plan(
            "Move group " + id,
            rows,
            command(id, wish, then),
            lost > 0 ? id : null,
            members > 0
                ? members
                    + (members == 1 ? " member is" : " members are")
                    + " connected. Stop them first: only an empty group can be moved"
                : rows.isEmpty() ? "It is there already" : null)
        .with(_ -> move(visitor, id, now, then));
  }

  /// Where the group is now, in the partitions that are to be moved.
  private static Map<TopicPartition, Long> chosen(Visitor visitor, GroupFacts group, JsonNode wish)
      throws CallFailure {
    String topic = wish.path("topic").asText("");
    List<Integer> partitions = new ArrayList<>();
    wish.path("partitions").forEach(it -> partitions.add(it.asInt(-1)));
    Map<TopicPartition, Long> chosen =
        new TreeMap<>(
            Comparator.comparing(TopicPartition::topic)
                .thenComparingInt(TopicPartition::partition));
    for (Map.Entry<TopicPartition, Long> each : group.committed().entrySet()) {
      TopicPartition partition = each.getKey();
      if ((topic.isEmpty() || topic.equals(partition.topic()))
          && (partitions.isEmpty() || partitions.contains(partition.partition()))
          && visitor.may(AclOperation.READ, ResourceType.TOPIC, partition.topic())) {
        chosen.put(partition, each.getValue());
      }
    }
    if (chosen.isEmpty()) {
      throw CallFailure.badRequest("The group has committed nothing there that you may read");
    }
    return chosen;
  }

  private Map<TopicPartition, Long> targets(
      JsonNode wish, Map<TopicPartition, Long> now, Map<TopicPartition, Extent> extents)
      throws CallFailure, InterruptedException {
    String to = wish.path("to").asText();
    Map<TopicPartition, Long> atTime = new HashMap<>();
    if (to.equals("time")) {
      long timeMs = wish.path("time").asLong(-1);
      if (timeMs < 0) {
        throw CallFailure.badRequest("The time must be in milliseconds since 1970");
      }
      Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
      now.keySet().forEach(it -> asked.put(it, OffsetSpec.forTimestamp(timeMs)));
      atTime = ends.ask(asked, IsolationLevel.READ_UNCOMMITTED);
    }
    long offset = wish.path("offset").asLong(-1);
    if (to.equals("offset") && offset < 0) {
      throw CallFailure.badRequest("The offset must be a number");
    }
    if (to.equals("skip") && now.size() != 1) {
      throw CallFailure.badRequest("One record can be skipped in one partition only");
    }
    Map<TopicPartition, Long> then =
        new TreeMap<>(
            Comparator.comparing(TopicPartition::topic)
                .thenComparingInt(TopicPartition::partition));
    for (Map.Entry<TopicPartition, Long> each : now.entrySet()) {
      Extent extent = extents.get(each.getKey());
      if (extent == null || (to.equals("time") && !atTime.containsKey(each.getKey()))) {
        throw CallFailure.unanswered(each.getKey().topic(), each.getKey().partition());
      }
      long first = atTime.getOrDefault(each.getKey(), -1L);
      long target =
          switch (to) {
            case "start" -> extent.start();
            case "end" -> extent.end();
            case "time" -> first < 0 ? extent.end() : first;
            case "offset" -> offset;
            case "skip" -> each.getValue() + 1;
            default -> throw CallFailure.badRequest("to is start, end, time, offset or skip");
          };
      then.put(each.getKey(), Math.clamp(target, extent.start(), extent.end()));
    }
    return then;
  }

  private static Row row(TopicPartition partition, long then, long by) {
    String count = String.format(Locale.ROOT, "%,d", Math.abs(by));
    String records = count + (Math.abs(by) == 1 ? " record" : " records");
    return new Row(
        partition.topic() + " " + partition.partition(),
        String.valueOf(then - by),
        String.valueOf(then),
        records + (by > 0 ? " never read" : " read again"),
        by > 0 ? records : null);
  }

  private static String command(String id, JsonNode wish, Map<TopicPartition, Long> then) {
    List<String> words = new ArrayList<>(List.of("millrace", "group", "reset-offsets", id));
    String topic = wish.path("topic").asText("");
    if (wish.path("partitions").isEmpty()) {
      words.addAll(topic.isEmpty() ? List.of() : List.of("-t", topic));
    } else {
      then.keySet().forEach(it -> words.addAll(List.of("-t", it.topic() + ":" + it.partition())));
    }
    words.addAll(
        switch (wish.path("to").asText()) {
          case "start" -> List.of("--to-earliest");
          case "end" -> List.of("--to-latest");
          case "time" ->
              List.of("--to-time", Instant.ofEpochMilli(wish.path("time").asLong()).toString());
          case "skip" -> List.of("--shift-by", "1");
          default -> List.of("--to-offset", wish.path("offset").asText());
        });
    return ShellWords.of(words);
  }

  private Plan.Done move(
      Visitor visitor, String id, Map<TopicPartition, Long> now, Map<TopicPartition, Long> then)
      throws CallFailure, InterruptedException {
    visitor.require(AclOperation.READ, ResourceType.GROUP, id);
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (Map.Entry<TopicPartition, Long> each : then.entrySet()) {
      visitor.require(AclOperation.READ, ResourceType.TOPIC, each.getKey().topic());
      offsets.put(each.getKey(), new OffsetAndMetadata(each.getValue()));
    }
    try {
      clients.admin().alterConsumerGroupOffsets(id, offsets).all().get();
    } catch (ExecutionException e) {
      throw new CallFailure(409, "The group was not moved: " + e.getMessage());
    }
    watch.forget();
    AuditNotes.of(node, visitor, ApiKeys.OFFSET_COMMIT, "GROUP", id, "offsets " + then);
    return new Plan.Done("Moved group " + id, undo(id, now, then));
  }

  /// Null where it would take several commands.
  private static @Nullable String undo(
      String id, Map<TopicPartition, Long> now, Map<TopicPartition, Long> then) {
    if (then.size() != 1) {
      return null;
    }
    TopicPartition one = then.keySet().iterator().next();
    return ShellWords.of(
        List.of(
            "millrace",
            "group",
            "reset-offsets",
            id,
            "-t",
            one.topic() + ":" + one.partition(),
            "--to-offset",
            String.valueOf(now.get(one))));
  }
}
