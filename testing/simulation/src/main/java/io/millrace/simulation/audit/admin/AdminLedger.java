package io.millrace.simulation.audit.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// What administrators were told of the topics that they made, for [AcknowledgedChangeStays] and
/// [IdsAreUnique].
public final class AdminLedger {

  enum Presence {
    THERE,
    DOUBTFUL,
    GONE
  }

  private final Map<String, Topic> topics = new TreeMap<>();
  private final IdsAreUnique ids = new IdsAreUnique();
  private long changes;

  static final class Topic {
    Presence presence = Presence.DOUBTFUL;
    Uuid id = Uuid.ZERO_UUID;

    final Due<Integer> partitions = new Due<>();
    final Due<String> setting = new Due<>();
  }

  /// A topic as a broker shows it.
  ///
  /// @param setting the value that [#setting] changes, null where it has the default
  public record Shown(Uuid id, int partitions, @Nullable String setting) {}

  private Topic of(String name) {
    return topics.computeIfAbsent(name, _ -> new Topic());
  }

  /// A change is asked for: from now on it may be there.
  public void creating(String name, int partitions) {
    of(name).partitions.asked(partitions);
  }

  public void deleting(String name) {
    of(name).presence = Presence.DOUBTFUL;
  }

  public void growing(String name, int partitions) {
    of(name).partitions.asked(partitions);
  }

  public void setting(String name, String value) {
    of(name).setting.asked(value);
  }

  /// A change is acknowledged: it must be there.
  public void created(String name, int partitions, Uuid id) {
    changes++;
    Topic topic = of(name);
    topic.presence = Presence.THERE;
    topic.id = id;
    topic.partitions.acknowledged(partitions);
    ids.created(name, id);
  }

  public void deleted(String name) {
    changes++;
    of(name).presence = Presence.GONE;
  }

  public void grown(String name, int partitions) {
    changes++;
    Due<Integer> due = of(name).partitions;
    due.acknowledged(partitions);
    // Topics do not shrink: what asked for fewer comes to nothing now.
    due.forgetDoubts(fewer -> fewer < partitions);
  }

  public void set(String name, String value) {
    changes++;
    of(name).setting.acknowledged(value);
  }

  /// A change is refused for good: this request will never bring it.
  public void notGrown(String name, int partitions) {
    of(name).partitions.refused(partitions);
  }

  /// Acknowledged changes.
  public long changes() {
    return changes;
  }

  /// The topics that may be worked with: those that are there for certain.
  public List<String> there() {
    List<String> names = new ArrayList<>();
    topics.forEach((name, topic) -> {
      if (topic.presence == Presence.THERE) {
        names.add(name);
      }
    });
    return names;
  }

  /// All names that were ever asked for.
  public List<String> names() {
    return List.copyOf(topics.keySet());
  }

  /// What is wrong with what a broker shows, null when nothing is. A broker may be a moment behind.
  public @Nullable String difference(Map<String, Shown> shown) {
    for (Map.Entry<String, Topic> entry : topics.entrySet()) {
      String wrong =
          AcknowledgedChangeStays.difference(entry.getValue(), shown.get(entry.getKey()));
      if (wrong != null) {
        return entry.getKey() + " " + wrong;
      }
    }
    return null;
  }
}
