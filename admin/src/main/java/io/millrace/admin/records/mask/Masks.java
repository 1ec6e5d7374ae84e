package io.millrace.admin.records.mask;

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
            .distinct()
            .toList());
  }

  public boolean isEmpty() {
    return rules.isEmpty();
  }

  public TopicMasks in(String topic) {
    return new TopicMasks(rules.stream().filter(rule -> rule.topic().matches(topic)).toList());
  }
}
