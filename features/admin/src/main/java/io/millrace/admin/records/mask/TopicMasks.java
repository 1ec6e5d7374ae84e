package io.millrace.admin.records.mask;

import io.millrace.admin.records.mask.MaskRule.Part;
import io.millrace.admin.records.value.Mask;
import io.millrace.admin.text.Glob;
import java.util.List;
import java.util.Locale;

/// What is hidden of the records of one topic.
public final class TopicMasks {

  public static final TopicMasks NONE = new TopicMasks(List.of());

  private final List<MaskRule> rules;
  private final Mask key;
  private final Mask value;

  TopicMasks(List<MaskRule> rules) {
    this.rules = rules;
    this.key = PartMask.of(of(Part.KEY));
    this.value = PartMask.of(of(Part.VALUE));
  }

  private List<MaskRule> of(Part part) {
    return rules.stream().filter(rule -> rule.part() == part).toList();
  }

  public boolean isNone() {
    return rules.isEmpty();
  }

  public Mask key() {
    return key;
  }

  public Mask value() {
    return value;
  }

  public Mask header(String name) {
    return PartMask.of(
        of(Part.HEADER).stream()
            .filter(rule -> rule.isForAll() || rule.name().matches(name.toLowerCase(Locale.ROOT)))
            .map(rule -> new MaskRule(rule.topic(), rule.part(), new Glob(""), rule.kind()))
            .toList());
  }

  /// Whether records from here show no more in the other topic.
  public boolean holdIn(TopicMasks other) {
    List<MaskRule> there = other.rules.stream().map(TopicMasks::anywhere).toList();
    return rules.stream().map(TopicMasks::anywhere).allMatch(there::contains);
  }

  private static MaskRule anywhere(MaskRule rule) {
    return new MaskRule(new Glob("*"), rule.part(), rule.name(), rule.kind());
  }
}
