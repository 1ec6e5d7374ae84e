package io.millrace.toolkit.apply;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.log.config.SystemTopics;
import io.millrace.toolkit.manifest.Manifest;
import io.millrace.toolkit.manifest.Scope;
import io.millrace.toolkit.manifest.Subject.Kind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The definitions that a caller can see. Its scope has only the kinds that the caller sees
/// completely, so that nobody takes the others for absent.
///
/// @param omitted for people
public record Export(Scope scope, List<BackupItem> items, List<String> omitted) {

  /// @param prefix limits it to the topics and groups with this prefix; null for everything
  public static Export read(ManagementClient management, @Nullable String prefix) {
    String pattern = Objects.toString(prefix, "") + "*";
    Map<Kind, List<String>> patterns = new EnumMap<>(Kind.class);
    for (Kind kind : prefix == null ? List.of(Kind.values()) : List.of(Kind.TOPICS, Kind.GROUPS)) {
      patterns.put(kind, List.of(pattern));
    }
    var view =
        new ClusterView(
            management, Manifest.of(new Scope("", List.of(), patterns, List.of())), null);
    List<String> omitted = new ArrayList<>();
    for (Kind kind : List.copyOf(patterns.keySet())) {
      if (!view.lists(kind, pattern) || view.hidden.stream().anyMatch(it -> it.kind() == kind)) {
        patterns.remove(kind);
        omitted.add("the " + kind.key() + " that you may not see");
      }
    }
    List<BackupItem> items = new ArrayList<>();
    Set<String> mirrors = new TreeSet<>();
    for (BackupItem item : view.items.values()) {
      if (item instanceof BackupItem.Topic topic && view.isMirror(topic.name())) {
        mirrors.add(topic.name());
      } else if (!(item instanceof BackupItem.Topic it && SystemTopics.contains(it.name()))) {
        items.add(item);
      }
    }
    if (!mirrors.isEmpty()) {
      omitted.add("the mirrors " + Plan.some(mirrors));
    }
    return new Export(new Scope("", List.of(view.clusterId), patterns, List.of()), items, omitted);
  }
}
