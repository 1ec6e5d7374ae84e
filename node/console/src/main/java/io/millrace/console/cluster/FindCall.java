package io.millrace.console.cluster;

import io.millrace.console.call.Call;
import io.millrace.console.call.CallHandler;
import io.millrace.console.figures.Cluster;
import io.millrace.console.group.GroupCalls;
import io.millrace.console.group.GroupRow;
import io.millrace.server.NodeView;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.storage.internals.log.LogConfig;

/// The call `find`, for the search field: topics, groups, settings, and keys of the busiest topic.
record FindCall(NodeView node, Cluster cluster, GroupCalls groups) implements CallHandler {

  private static final int OF_EACH = 5;
  private static final int MOST_CHARACTERS = 200;

  record Hit(String kind, String name, String where) {}

  @Override
  public void handle(Call call) throws IOException, InterruptedException {
    String asked = call.parameter("q");
    String words = asked == null ? "" : asked.strip();
    List<Hit> hits = new ArrayList<>();
    if (!words.isEmpty() && words.length() <= MOST_CHARACTERS) {
      String small = words.toLowerCase(Locale.ROOT);
      Sight sight = Sight.of(call.visitor(), node);
      List<String> topics = topics(sight, small);
      topics.forEach(it -> hits.add(new Hit("topic", it, "/topics/" + encoded(it) + "/messages")));
      groups.visible(call.visitor()).stream()
          .map(GroupRow::id)
          .filter(id -> id.toLowerCase(Locale.ROOT).contains(small))
          .limit(OF_EACH)
          .forEach(id -> hits.add(new Hit("group", id, "/groups?g=" + encoded(id))));
      List<String> all = topics(sight, "");
      if (!all.isEmpty()) {
        String topic = all.getFirst();
        LogConfig.configNames().stream()
            .filter(key -> key.contains(small))
            .sorted()
            .limit(OF_EACH)
            .forEach(key ->
                hits.add(
                    new Hit(
                        "setting",
                        key,
                        "/topics/" + encoded(topic) + "/settings?q=" + encoded(key))));
      }
      for (String topic : all) {
        hits.add(
            new Hit(
                "key",
                words + " in " + topic,
                "/topics/" + encoded(topic) + "/messages?q=" + encoded(keyQuery(words))));
      }
    }
    call.answer(Map.of("hits", hits));
  }

  /// The shortest names first: they are the nearest to what was typed.
  private List<String> topics(Sight sight, String words) {
    return cluster.topics().names().stream()
        .filter(name -> name.toLowerCase(Locale.ROOT).contains(words))
        .filter(name -> !Topic.isInternal(name) || !words.isEmpty())
        .filter(sight::topic)
        .limit(OF_EACH)
        .toList();
  }

  /// A blank would end the key, and begin another word of the search.
  private static String keyQuery(String key) {
    return key.chars().anyMatch(each -> Character.isWhitespace(each) || each == '"')
        ? "key:\"" + key.replace("\\", "\\\\").replace("\"", "\\\"") + "\""
        : "key:" + key;
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
