package io.millrace.console.cluster;

import io.millrace.admin.records.view.KeyQuery;
import io.millrace.console.call.Call;
import io.millrace.console.call.CallHandler;
import io.millrace.console.call.Coverage;
import io.millrace.console.figures.Cluster;
import io.millrace.console.group.GroupCalls;
import io.millrace.console.group.GroupRow;
import io.millrace.server.NodeView;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.storage.internals.log.LogConfig;

/// The call `find`, for the search field: topics, groups, settings, and keys of the busiest topic.
record FindCall(NodeView node, Cluster cluster, GroupCalls groups) implements CallHandler {

  private static final int OF_EACH = 5;
  private static final int MOST_CHARACTERS = 200;

  record Hit(String kind, String name, String where) {}

  record Hits(List<Hit> hits, Coverage coverage) {}

  @Override
  public void handle(Call call) throws IOException, InterruptedException {
    String asked = call.parameter("q");
    String words = asked == null ? "" : asked.strip();
    if (words.isEmpty() || words.length() > MOST_CHARACTERS) {
      call.answer(
          new Hits(
              List.of(),
              Coverage.failed("A search has at most " + MOST_CHARACTERS + " characters.")
                  .when(!words.isEmpty())));
      return;
    }
    Sight sight = Sight.of(call.visitor(), node);
    List<String> topics = cluster.topics().names().stream().filter(sight::topic).toList();
    List<String> ordinary =
        topics.stream().filter(name -> !Topic.isInternal(name)).limit(OF_EACH).toList();
    List<List<Hit>> kinds =
        List.of(
            matches(topics.stream(), words)
                .map(it -> new Hit("topic", it, "/topics/" + encoded(it) + "/messages"))
                .toList(),
            matches(groups.visible(call.visitor()).stream().map(GroupRow::id), words)
                .map(it -> new Hit("group", it, "/groups?g=" + encoded(it)))
                .toList(),
            matches(
                    ordinary.isEmpty() ? Stream.empty() : LogConfig.configNames().stream().sorted(),
                    words)
                .map(it ->
                    new Hit(
                        "setting",
                        it + " of " + ordinary.getFirst(),
                        "/topics/" + encoded(ordinary.getFirst()) + "/settings?q=" + encoded(it)))
                .toList(),
            brokerSettings(sight, words));
    List<Hit> hits = new ArrayList<>();
    kinds.forEach(kind -> kind.stream().limit(OF_EACH).forEach(hits::add));
    Coverage coverage =
        Coverage.first(hits.size(), kinds.stream().mapToInt(List::size).sum())
            .and(groups.coverage(call.visitor()))
            .and(Coverage.visibleTo(call.visitor(), ResourceType.TOPIC));
    String query = Objects.requireNonNull(KeyQuery.of(words.getBytes(StandardCharsets.UTF_8)));
    ordinary.forEach(topic ->
        hits.add(
            new Hit(
                "key",
                words + " in " + topic,
                "/topics/" + encoded(topic) + "/messages?q=" + encoded(query))));
    // The page opens the first hit on Enter.
    hits.sort(
        Comparator.comparing(hit ->
            !(hit.kind.equals("setting") ? hit.name.split(" ", 2)[0] : hit.name)
                .equalsIgnoreCase(words)));
    call.answer(new Hits(hits, coverage));
  }

  private List<Hit> brokerSettings(Sight sight, String words) {
    int id = node.config().nodeId();
    return !sight.cluster() || !node.config().roles().broker()
        ? List.of()
        : matches(AbstractKafkaConfig.CONFIG_DEF.names().stream().sorted(), words)
            .map(it ->
                new Hit(
                    "setting",
                    it + " of broker " + id,
                    "/brokers?settings=" + id + "&q=" + encoded(it)))
            .toList();
  }

  /// The shortest names first: they are the nearest to what was typed.
  private static Stream<String> matches(Stream<String> names, String words) {
    String lower = words.toLowerCase(Locale.ROOT);
    return names
        .filter(name -> name.toLowerCase(Locale.ROOT).contains(lower))
        .sorted(Comparator.comparingInt(String::length));
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
