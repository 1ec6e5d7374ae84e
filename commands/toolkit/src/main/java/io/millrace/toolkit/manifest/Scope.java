package io.millrace.toolkit.manifest;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// The part of a cluster that the files describe completely. Whatever else exists there is drift,
/// and `--prune` deletes it.
///
/// @param clusterIds of the clusters that the files are for; empty for any
/// @param patterns names, or prefixes with a trailing `*`
/// @param ignored names of any kind that others manage, with `*` for any characters
public record Scope(
    String place,
    List<String> clusterIds,
    Map<Subject.Kind, List<String>> patterns,
    List<String> ignored) {

  static Scope read(Field spec) {
    spec.only("clusterIds", "topics", "groups", "users", "acls", "quotas", "limits", "ignore");
    Map<Subject.Kind, List<String>> patterns = new EnumMap<>(Subject.Kind.class);
    for (Subject.Kind kind : Subject.Kind.values()) {
      for (Field pattern : spec.get(kind.key()).list()) {
        if (!pattern.name().matches("[^*]*\\*?")) {
          throw pattern.invalid("must have names, or prefixes that end with *");
        }
        patterns.computeIfAbsent(kind, _ -> new ArrayList<>()).add(pattern.name());
      }
    }
    return new Scope(
        spec.place(), spec.get("clusterIds").names(), patterns, spec.get("ignore").names());
  }

  public List<String> of(Subject.Kind kind) {
    return patterns.getOrDefault(kind, List.of());
  }
}
