package io.millrace.management.hot;

import org.jspecify.annotations.Nullable;

/// What is asked of a broker about traffic: the name of a resource in DescribeConfigs, of type
/// TOPIC. No topic can have such a name, because of the slash.
///
/// | name | asks for |
/// |---|---|
/// | `flights/traffic` | the topic, from all its leaders |
/// | `/traffic` | all topics that have a hot partition |
/// | `flights/traffic/300000` | what the asked broker leads, with the keys of partitions that got more than 300000 bytes. Between brokers |
/// | `/traffic/here` | names of topics of which the asked broker leads a hot partition. Between brokers |
public sealed interface TrafficQuestion {

  /// The last part of what clients ask for.
  String SUFFIX = "/traffic";

  /// The name of [HotHere].
  String HOT_HERE = SUFFIX + "/here";

  /// A topic, from all its leaders.
  record OfTopic(String topic) implements TrafficQuestion {}

  /// All topics that have a hot partition.
  record AllHot() implements TrafficQuestion {}

  /// What the asked broker leads of a topic.
  record OfTopicHere(String topic, long evenBytes) implements TrafficQuestion {}

  /// Topics of which the asked broker leads a hot partition.
  record HotHere() implements TrafficQuestion {}

  /// The name of [OfTopicHere].
  static String here(String topic, long evenBytes) {
    return topic + SUFFIX + "/" + evenBytes;
  }

  /// The question that a resource's name is; null where it is none.
  static @Nullable TrafficQuestion of(@Nullable String name) {
    int slash = name == null ? -1 : name.indexOf('/');
    if (name == null || slash < 0 || !name.startsWith(SUFFIX, slash)) {
      return null;
    }
    String topic = name.substring(0, slash);
    String rest = name.substring(slash + SUFFIX.length());
    if (rest.isEmpty()) {
      return topic.isEmpty() ? new AllHot() : new OfTopic(topic);
    }
    if (topic.isEmpty()) {
      return name.equals(HOT_HERE) ? new HotHere() : null;
    }
    return rest.matches("/[0-9]{1,18}")
        ? new OfTopicHere(topic, Long.parseLong(rest.substring(1)))
        : null;
  }
}
