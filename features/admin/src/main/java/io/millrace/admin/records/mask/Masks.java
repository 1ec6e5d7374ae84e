package io.millrace.admin.records.mask;

import io.millrace.admin.link.LinkReport;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// All masking rules of a node.
public final class Masks {

  private final List<MaskRule> rules;

  private Masks(List<MaskRule> rules) {
    this.rules = rules;
  }

  /// @param text rules with commas between; empty for none
  /// @throws IllegalArgumentException saying which one is none
  public static Masks of(String text) {
    return new Masks(
        Arrays.stream(text.split(","))
            .map(String::strip)
            .filter(rule -> !rule.isEmpty())
            .map(MaskRule::of)
            .flatMap(rule -> Stream.of(rule, rule.withPlainPath()))
            .flatMap(rule -> Stream.of(rule, rule.nested()))
            .distinct()
            .toList());
  }

  public boolean isEmpty() {
    return rules.isEmpty();
  }

  public TopicMasks in(String topic) {
    // A link's side topic holds records of the topic that it is named after.
    String suffix = LinkReport.SIDE_TOPIC_SUFFIX;
    String origin =
        topic.endsWith(suffix) ? topic.substring(0, topic.length() - suffix.length()) : topic;
    return new TopicMasks(
        rules.stream()
            .filter(rule -> rule.topic().matches(topic) || rule.topic().matches(origin))
            .toList());
  }
}
