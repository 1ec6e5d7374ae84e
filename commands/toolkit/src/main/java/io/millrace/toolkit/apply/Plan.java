package io.millrace.toolkit.apply;

import io.millrace.admin.change.Change;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.recovery.BackupItem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// The result of a comparison.
public final class Plan {
  public final List<Step> steps = new ArrayList<>();

  /// Why the files cannot be applied.
  public final List<String> refusals = new ArrayList<>();

  /// The rights and passwords that applying needs, and a preview does not.
  public final List<String> lacks = new ArrayList<>();

  /// What the files state and the caller may not see.
  public final Set<String> unknown = new LinkedHashSet<>();

  public final List<String> notes = new ArrayList<>();
  public final Set<Risk> risks = new LinkedHashSet<>();

  /// The reviewed form of the steps that change or delete topics and group settings, and the first
  /// item of each.
  final Map<Change, BackupItem> changes = new LinkedHashMap<>();

  public long count(Step.Action action) {
    return steps.stream().filter(it -> it.action() == action).count();
  }

  /// The items of one type with one of these actions.
  <T extends BackupItem> List<T> items(Class<T> type, Step.Action... actions) {
    List<Step.Action> wanted = List.of(actions);
    return steps.stream()
        .filter(it -> wanted.contains(it.action()) && type.isInstance(it.item()))
        .map(it -> type.cast(it.item()))
        .toList();
  }

  /// The first names of a long list.
  static String some(Collection<String> names) {
    return names.stream().limit(5).collect(Collectors.joining(", "))
        + (names.size() > 5 ? " and " + (names.size() - 5) + " more" : "");
  }
}
