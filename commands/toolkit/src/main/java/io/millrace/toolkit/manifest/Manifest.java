package io.millrace.toolkit.manifest;

import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.recovery.BackupItem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What a set of files declares. A topic's partitions or replicas are 0 if its file omits them.
public final class Manifest {
  /// By [BackupItem#describe].
  final Map<String, BackupItem> items = new LinkedHashMap<>();

  /// The subjects of which the files have all items, even if that is none.
  final Set<Subject> whole = new LinkedHashSet<>();

  final Set<Subject> unmanaged = new HashSet<>();
  final List<Scope> scopes = new ArrayList<>();
  final List<String> notes = new ArrayList<>();
  final Passwords passwords;

  /// By description; that of a topic's setting ends with its key.
  final Map<String, String> places = new HashMap<>();

  Manifest(Passwords passwords) {
    this.passwords = passwords;
  }

  /// The files of an export that has not been read yet.
  public static Manifest of(Scope scope) {
    var manifest = new Manifest(new Passwords(null, Map.of()));
    manifest.scopes.add(scope);
    return manifest;
  }

  /// Several resources may grant the same ACL.
  void add(BackupItem item, Field field) {
    String id = item.describe();
    String earlier = places.putIfAbsent(id, field.place());
    if (earlier != null && !(item instanceof BackupItem.Acl)) {
      throw field.invalid("declares " + id + " again, after " + earlier);
    }
    items.put(id, item);
  }

  public Map<String, BackupItem> items() {
    return Collections.unmodifiableMap(items);
  }

  /// Includes the subjects of single ACLs.
  public Set<Subject> subjects() {
    Set<Subject> subjects = new LinkedHashSet<>(whole);
    items.values().forEach(item -> subjects.add(Subject.of(item)));
    return subjects;
  }

  public boolean declaresWhole(Subject subject) {
    return whole.contains(subject);
  }

  /// Whether the files leave what they do not declare of this subject to others.
  public boolean ignores(Subject subject) {
    return unmanaged.contains(subject)
        || (!whole.contains(subject)
            && scopes.stream().anyMatch(it -> LinkSpec.matches(it.ignored(), subject.name())));
  }

  public List<Scope> scopes() {
    return Collections.unmodifiableList(scopes);
  }

  /// Of all scopes.
  public List<String> patterns(Subject.Kind kind) {
    return scopes.stream().flatMap(it -> it.of(kind).stream()).toList();
  }

  public boolean isInScope(Subject subject) {
    return scopes.stream().anyMatch(it -> LinkSpec.matches(it.of(subject.kind()), subject.name()));
  }

  /// The documents that were skipped.
  public List<String> notes() {
    return Collections.unmodifiableList(notes);
  }

  public Passwords passwords() {
    return passwords;
  }

  /// Begins with the item's file and line, or those of the topic setting that the problem names.
  public String locate(BackupItem item, String problem) {
    String place = places.get(item.describe());
    if (item instanceof BackupItem.Topic topic) {
      place =
          topic.settings().keySet().stream()
              .filter(problem::contains)
              .max(Comparator.comparingInt(String::length))
              .map(key -> places.get(item.describe() + " " + key))
              .orElse(place);
    }
    return (place == null ? "" : place + ": ") + item.describe() + ": " + problem;
  }
}
