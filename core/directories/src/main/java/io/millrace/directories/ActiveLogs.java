package io.millrace.directories;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// The logs of one directory that are in use, so that frequent tasks skip the idle ones. A monitor,
/// which is entered under logs' guards.
final class ActiveLogs {
  private final Set<LogEntry> active = new LinkedHashSet<>();

  /// For each subscriber, the logs that have become idle since its last call.
  private final List<Set<LogEntry>> unseen = new ArrayList<>();

  synchronized void add(LogEntry entry) {
    active.add(entry);
  }

  synchronized void remove(LogEntry entry) {
    if (active.remove(entry)) {
      unseen.forEach(logs -> logs.add(entry));
    }
  }

  synchronized int size() {
    return active.size();
  }

  synchronized List<LogEntry> list() {
    return List.copyOf(active);
  }

  /// @return supplies the logs that were active at any time since its last call
  synchronized Supplier<List<LogEntry>> subscribe() {
    Set<LogEntry> logs = new LinkedHashSet<>();
    unseen.add(logs);
    return () -> drain(logs);
  }

  private synchronized List<LogEntry> drain(Set<LogEntry> logs) {
    logs.addAll(active);
    List<LogEntry> changed = List.copyOf(logs);
    logs.clear();
    return changed;
  }
}
