package io.millrace.simulation.model;

import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// The rules that a run has suspended.
final class Excuses {
  final Map<Excuse, Set<String>> subjects = new EnumMap<>(Excuse.class);

  /// Counts each subject once, if the excuse applies.
  ///
  /// @return `applies`
  boolean grant(Excuse excuse, Object subject, boolean applies) {
    if (applies) {
      subjects.computeIfAbsent(excuse, _ -> new HashSet<>()).add(subject.toString());
    }
    return applies;
  }
}
