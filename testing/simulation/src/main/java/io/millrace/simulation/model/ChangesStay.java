package io.millrace.simulation.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Every broker shows the last acknowledged value of each property of a topic or a broker, or a
/// value that was requested without an acknowledgement. Changes of one property do not overlap.
public final class ChangesStay {
  /// The value of a property that is not set.
  public static final String NONE = "(none)";

  private final Map<String, String> acknowledged = new TreeMap<>();
  private final Map<String, List<String>> unanswered = new TreeMap<>();

  /// @return records the acknowledgement
  public Runnable onRequest(String property, String value) {
    List<String> open = unanswered.computeIfAbsent(property, _ -> new ArrayList<>());
    open.add(value);
    return () -> {
      open.remove(value);
      acknowledged.put(property, value);
    };
  }

  /// @return the first value that breaks the rule; null if none does
  public @Nullable String difference(Map<String, String> shown) {
    for (var entry : shown.entrySet()) {
      String due = acknowledged.getOrDefault(entry.getKey(), NONE);
      List<String> open = unanswered.getOrDefault(entry.getKey(), List.of());
      if (!due.equals(entry.getValue()) && !open.contains(entry.getValue())) {
        return entry.getKey()
            + " is "
            + entry.getValue()
            + ", and not "
            + due
            + " or one of "
            + open;
      }
    }
    return null;
  }
}
