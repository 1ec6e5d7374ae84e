package io.millrace.console.cluster;

import io.millrace.admin.change.Resources;
import io.millrace.admin.client.CallFailure;
import io.millrace.console.call.Call;
import io.millrace.console.call.Coverage;
import io.millrace.console.call.Routes;
import io.millrace.console.call.Visitor;
import io.millrace.console.figures.Cluster;
import io.millrace.console.figures.Flow;
import io.millrace.console.figures.PartitionWatch;
import io.millrace.console.figures.Rates;
import io.millrace.console.figures.TopicShapes;
import io.millrace.console.figures.TopicTraffic;
import io.millrace.console.figures.Traffic;
import io.millrace.console.group.GroupCalls;
import io.millrace.console.group.GroupRow;
import io.millrace.console.records.RecordCalls;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.SideTopics;
import io.millrace.server.NodeView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/// The calls `topics` and `topic`. With 10,000 topics the node filters and sorts, and gives 200.
record TopicCalls(
    NodeView node, Cluster cluster, PartitionWatch watch, GroupCalls groups, RecordCalls records) {

  private static final int PAGE = 200;
  private static final String DEAD_LETTER_SETTING = "errors.deadletterqueue.group.enable";

  void addTo(Routes routes) {
    routes.get("topics", this::list).get("topic", this::one);
  }

  record Topics(
      int total, int matching, List<TopicRow> rows, @Nullable Integer next, Coverage coverage) {}

  record Shape(int partitions, int replicas) {}

  record Partition(
      int partition,
      @Nullable Integer leader,
      List<Integer> replicas,
      List<Integer> isr,
      @Nullable String start,
      @Nullable String end,
      @Nullable Long bytes,
      @Nullable Double bytesIn) {}

  record One(
      String name,
      String id,
      boolean internal,
      @Nullable String linkRole,
      Shape config,
      @Nullable Double rate,
      @Nullable Long bytes,
      @Nullable Long bytesPerDay,
      @Nullable Long remoteBytes,
      @Nullable Flow flow,
      List<Partition> partitions,
      Coverage coverage,
      List<GroupRow> groups,
      Coverage groupsCoverage,
      boolean deadLetters) {}

  private void list(Call call) throws CallFailure, IOException, InterruptedException {
    cluster.prefetch();
    Sight sight = Sight.of(call.visitor(), node);
    String asked = call.parameter("q");
    String words = asked == null ? "" : asked.toLowerCase(Locale.ROOT);
    String only = String.valueOf(call.parameter("only"));
    Map<String, GroupRow> slowest = slowest(groups.visible(call.visitor()));
    Traffic traffic = cluster.traffic();
    Set<String> named = only.equals("trouble") ? namedByProblems(sight) : Set.of();
    int total = 0;
    List<TopicShapes.Shape> matching = new ArrayList<>();
    for (TopicShapes.Shape topic : cluster.topics().byName()) {
      if (!sight.topic(topic.name())) {
        continue;
      }
      total++;
      if (!words.isEmpty() && !topic.name().toLowerCase(Locale.ROOT).contains(words)) {
        continue;
      }
      if ((!only.equals("trouble")
              || named.contains(topic.name())
              || isInTrouble(topic, slowest.get(topic.name())))
          && (!only.equals("internal") || Topic.isInternal(topic.name()))) {
        matching.add(topic);
      }
    }
    List<TopicShapes.Shape> sorted =
        new TopicOrder(traffic, slowest)
            .sort(matching, call.parameter("by"), "1".equals(call.parameter("desc")));
    int from = Math.min(sorted.size(), after(call.parameter("after")));
    int to = Math.min(sorted.size(), from + PAGE);
    List<TopicRow> rows =
        sorted.subList(from, to).stream()
            .map(topic -> row(topic, slowest.get(topic.name()), traffic))
            .toList();
    call.answer(
        new Topics(
            total,
            sorted.size(),
            rows,
            to < sorted.size() ? to : null,
            Coverage.first(to, sorted.size())
                .and(Coverage.matching(sorted.size(), total))
                .and(Coverage.without(cluster.silentBrokers()).when(!sorted.isEmpty()))
                .and(Coverage.visibleTo(call.visitor(), ResourceType.TOPIC))
                .and(only.equals("trouble") ? groups.coverage() : Coverage.COMPLETE)));
  }

  /// The overview's troubles lead here.
  private Set<String> namedByProblems(Sight sight) throws InterruptedException {
    return cluster.diagnosis(sight::topic).problems().stream()
        .filter(sight::problem)
        .flatMap(problem -> problem.partitions().stream())
        .map(TopicPartition::topic)
        .collect(Collectors.toSet());
  }

  private static boolean isInTrouble(TopicShapes.Shape topic, @Nullable GroupRow slowest) {
    return !topic.isWhole() || (slowest != null && slowest.reason() != null);
  }

  private static int after(@Nullable String text) throws CallFailure {
    if (text == null) {
      return 0;
    }
    if (!text.matches("\\d{1,9}")) {
      throw CallFailure.badRequest("The parameter after must be a number of rows");
    }
    return Integer.parseInt(text);
  }

  private static Map<String, GroupRow> slowest(List<GroupRow> slowestFirst) {
    Map<String, GroupRow> found = new HashMap<>();
    slowestFirst.forEach(group -> group.topics().forEach(it -> found.putIfAbsent(it, group)));
    return found;
  }

  private @Nullable String linkRole(String topic) {
    if (LinkedTopic.of(node.image(), topic) instanceof LinkedTopic linked
        && linked.mode() != LinkedTopic.Mode.WRITABLE) {
      return linked.isMirror() ? "mirror" : "fenced";
    }
    return SideTopics.contains(node.image(), topic) ? "side topic" : null;
  }

  private TopicRow row(TopicShapes.Shape topic, @Nullable GroupRow slowest, Traffic traffic) {
    TopicTraffic seen = traffic.ofTopic(topic.name(), topic.partitions());
    Rates rates = seen.rates();
    Long count = traffic.recordCount(topic.name(), topic.partitions());
    return new TopicRow(
        topic.name(),
        Topic.isInternal(topic.name()),
        linkRole(topic.name()),
        topic.partitions(),
        topic.replicas(),
        count == null ? null : count.toString(),
        rates == null ? null : rates.records(),
        rates == null ? null : rates.in(),
        rates == null ? null : rates.out(),
        seen.bytes(),
        seen.bytesPerDay(),
        slowest,
        topic.notInSync());
  }

  /// The topic, where the visitor may know of it.
  static TopicImage find(NodeView node, Visitor visitor, @Nullable String name) throws CallFailure {
    TopicImage topic =
        name != null && visitor.may(AclOperation.DESCRIBE, ResourceType.TOPIC, name)
            ? node.image().topics().getTopic(name)
            : null;
    if (topic == null) {
      throw CallFailure.notFound("This topic");
    }
    return topic;
  }

  private void one(Call call) throws CallFailure, IOException, InterruptedException {
    TopicImage topic = find(node, call.visitor(), call.parameter("name"));
    String name = topic.name();
    cluster.prefetch();
    groups.prefetch();
    Map<Integer, PartitionWatch.Seen> seen = watch.of(name);
    Traffic traffic = cluster.traffic();
    TopicRow row = row(TopicShapes.Shape.of(topic), null, traffic);
    List<Partition> partitions = new ArrayList<>();
    new TreeMap<>(topic.partitions())
        .forEach(
            (index, partition) -> partitions.add(partition(index, partition, seen.get(index))));
    call.answer(
        new One(
            name,
            topic.id().toString(),
            row.internal(),
            row.linkRole(),
            new Shape(row.partitions(), row.replicas()),
            row.records(),
            row.bytes(),
            row.bytesPerDay(),
            cluster.stored().remoteBytes(name),
            traffic.flow(name),
            partitions,
            // Without a majority of controllers, the metadata keeps a dead broker in sync.
            Coverage.without(
                cluster.silentBrokers().stream()
                    .filter(id -> partitions.stream().anyMatch(it -> it.replicas().contains(id)))
                    .toList()),
            groups.visible(call.visitor()).stream()
                .filter(group -> group.topics().contains(name))
                .toList(),
            groups.coverage(call.visitor()),
            isDeadLetterTopic(call.visitor(), topic)));
  }

  private boolean isDeadLetterTopic(Visitor visitor, TopicImage topic) throws InterruptedException {
    var facts = node.changes().reviewer().facts();
    return facts.deadLetterTopics().containsValue(topic.name())
        || Boolean.parseBoolean(
            facts.overrides(Resources.topic(topic.name())).get(DEAD_LETTER_SETTING))
        || (visitor.may(AclOperation.READ, ResourceType.TOPIC, topic.name())
            && !Topic.isInternal(topic.name())
            && records.hasDeadLetters(topic));
  }

  private static Partition partition(
      int index, PartitionRegistration partition, PartitionWatch.@Nullable Seen seen) {
    return new Partition(
        index,
        partition.leader < 0 ? null : partition.leader,
        Arrays.stream(partition.replicas).boxed().toList(),
        Arrays.stream(partition.isr).boxed().toList(),
        seen == null ? null : String.valueOf(seen.log().start()),
        seen == null ? null : String.valueOf(seen.log().end()),
        seen == null ? null : seen.log().bytes(),
        seen == null ? null : seen.in());
  }
}
