package io.millrace.admin.change;

import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.plan.Risk;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/// The effect of changed settings on one resource. Keys are the names of topic or group settings.
///
/// @param subject the changed resource, or a topic that inherits from it
public record SettingChange(Configure change, ConfigResource subject, Facts facts) {
  SettingChange(Configure change, Facts facts) {
    this(change, change.resource(), facts);
  }

  /// The values that the operations of IncrementalAlterConfigs lead to.
  public static Configure resolve(
      ConfigResource resource, List<AlterConfigOp> operations, Facts facts) {
    var change = new Configure(resource, new TreeMap<>(), new ArrayList<>());
    for (AlterConfigOp operation : operations) {
      String key = operation.configEntry().name();
      String value = Objects.requireNonNullElse(operation.configEntry().value(), "");
      switch (operation.opType()) {
        case SET -> change.set().put(key, value);
        case DELETE -> change.unset().add(key);
        case APPEND, SUBTRACT -> {
          // Kafka starts from the definition's default, not from the inherited value.
          String initial =
              key.endsWith(TopicConfig.CLEANUP_POLICY_CONFIG)
                  ? TopicConfig.CLEANUP_POLICY_DELETE
                  : "";
          Set<String> items = items(facts.overrides(resource).getOrDefault(key, initial));
          if (operation.opType() == AlterConfigOp.OpType.APPEND) {
            items.addAll(items(value));
          } else {
            items.removeAll(items(value));
          }
          change.set().put(key, String.join(",", items));
        }
      }
    }
    return change;
  }

  private static Set<String> items(String list) {
    return Stream.of(list.split(","))
        .map(String::trim)
        .filter(it -> !it.isEmpty())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  static boolean is(@Nullable String value, boolean expected) {
    return value != null && value.trim().equalsIgnoreCase(Boolean.toString(expected));
  }

  /// True if the policy is unknown.
  static boolean includes(@Nullable String policies, String policy) {
    return policies == null || items(policies).contains(policy);
  }

  /// Empty for an invalid value, which the broker rejects later.
  static OptionalLong number(@Nullable String value) {
    try {
      return value == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(value.trim()));
    } catch (NumberFormatException _) {
      return OptionalLong.empty();
    }
  }

  boolean affects(String key) {
    String stored = Resources.storedKey(change.resource(), key);
    return (change.set().containsKey(stored) || change.unset().contains(stored))
        && (subject.equals(change.resource()) || !facts.overrides(subject).containsKey(key));
  }

  @Nullable String before(String key) {
    return facts.setting(affects(key) ? change.resource() : subject, key);
  }

  @Nullable String after(String key) {
    if (!affects(key)) {
      return before(key);
    }
    String value = change.set().get(Resources.storedKey(change.resource(), key));
    return value != null ? value : facts.inherited(change.resource(), key);
  }

  boolean becomes(String key, boolean value) {
    return affects(key) && is(after(key), value) && !is(before(key), value);
  }

  boolean lowers(String key) {
    return affects(key) && isLess(after(key), before(key));
  }

  boolean raises(String key) {
    return affects(key) && isLess(before(key), after(key));
  }

  private static boolean isLess(@Nullable String left, @Nullable String right) {
    return number(left).orElse(Long.MAX_VALUE) < number(right).orElse(Long.MIN_VALUE);
  }

  /// A broker's defaults apply to topics with either policy.
  boolean cleansBy(String policy) {
    return subject.type() == ConfigResource.Type.BROKER
        || includes(after(TopicConfig.CLEANUP_POLICY_CONFIG), policy);
  }

  Risk risk(Risk.Kind kind, String detail) {
    return Risk.of(kind, Resources.label(subject), detail);
  }
}
