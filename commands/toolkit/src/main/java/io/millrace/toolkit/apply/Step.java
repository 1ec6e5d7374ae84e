package io.millrace.toolkit.apply;

import io.millrace.admin.recovery.BackupItem;
import io.millrace.admin.recovery.ItemState;
import io.millrace.admin.text.Counts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// One difference between the files and the cluster.
///
/// @param item as it is wanted; as it exists if it is not wanted
/// @param before what a change replaces
/// @param reason why an item is kept; otherwise empty
public record Step(Action action, BackupItem item, @Nullable BackupItem before, String reason) {
  public enum Action {
    CREATE,
    CHANGE,
    DELETE,
    /// The item is drift that this run does not remove.
    KEEP
  }

  Step(Action action, BackupItem item) {
    this(action, item, null, "");
  }

  /// The values, without passwords.
  public List<String> details() {
    Map<String, String> now = before == null ? Map.of() : values(before);
    Map<String, String> then = values(item);
    if (before == null) {
      return then.entrySet().stream().map(it -> it.getKey() + ": " + it.getValue()).toList();
    }
    if (item instanceof BackupItem.User) {
      return List.of("new password");
    }
    Set<String> keys = new TreeSet<>(ItemState.differences(then, now).keySet());
    now.keySet().stream().filter(key -> !then.containsKey(key)).forEach(keys::add);
    return keys.stream()
        .map(key ->
            key + ": " + now.getOrDefault(key, "unset") + " -> " + then.getOrDefault(key, "unset"))
        .toList();
  }

  private static Map<String, String> values(BackupItem item) {
    Map<String, String> values = new LinkedHashMap<>();
    switch (item) {
      case BackupItem.Topic topic -> {
        values.put("partitions", String.valueOf(topic.partitions()));
        values.put("replicas", String.valueOf(topic.replicas()));
        values.values().removeIf("0"::equals);
        values.putAll(topic.settings());
      }
      case BackupItem.Limit limit -> {
        values.put("maxPartitions", String.valueOf(limit.maxPartitions()));
        values.put("minReplicas", String.valueOf(limit.minReplicas()));
        values.put("maxDiskBytes", String.valueOf(limit.maxDiskBytes()));
        values.values().removeIf("null"::equals);
      }
      case BackupItem.Quota quota -> values.put("value", Counts.plain(quota.value()));
      case BackupItem.Setting setting -> values.put("value", setting.value());
      case BackupItem.User _, BackupItem.Acl _, BackupItem.Offset _, BackupItem.Revocation _ -> {}
    }
    return values;
  }
}
