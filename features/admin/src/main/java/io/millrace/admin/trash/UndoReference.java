package io.millrace.admin.trash;

import io.millrace.admin.plan.Risk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;

/// Names the trash entry of one change before that change is applied, for its undo command. A plain
/// name would select the newest entry, which may belong to another change.
///
/// The form is `NAME@DIGEST`. The digest covers the facts that both the review and the entry have,
/// so it needs no stored state. All releases must compute it alike.
public final class UndoReference {
  /// The former offset of a partition that had none.
  public static final long NO_OFFSET = -1;

  private static final Pattern RECORD = Pattern.compile(":(\\d{1,9}):(\\d{1,18})");

  private static final Pattern AFTER = Pattern.compile(":(\\d{1,18})");

  /// The part of a log that an entry holds.
  public enum Part {
    WHOLE,
    HEAD,
    TAIL,
    OFFSETS
  }

  private UndoReference() {}

  /// Entries with equal references restore the same offsets.
  ///
  /// @param former the offsets that the change replaces or deletes
  public static String ofOffsets(String group, Map<TopicPartition, Long> former) {
    return group
        + "@"
        + digest(
            former.entrySet().stream()
                .map(it -> it.getKey() + "=" + it.getValue())
                .sorted()
                .collect(Collectors.joining(",")));
  }

  public static String ofRecords(String topic, String topicId, Part part) {
    return topic + "@" + digest(topicId + part);
  }

  /// Appends the last record of a removed range, which distinguishes a topic's trims.
  public static String withRecord(String reference, Risk.Range removed) {
    return reference
        + ":"
        + removed.partition().partition()
        + ":"
        + Math.max(removed.from(), removed.to() - 1);
  }

  /// Excludes the topic's existing entries by their time, for a change whose records are unknown.
  public static String after(String reference, String topic, List<TrashEntry> existing) {
    return existing.stream()
        .filter(it -> !it.isGroup() && it.name().equals(topic))
        .map(TrashEntry::removedMs)
        .max(Long::compare)
        .map(newestMs -> reference + ":" + newestMs)
        .orElse(reference);
  }

  public static boolean matches(String reference, TrashEntry entry, String topicId, Part part) {
    if (!reference.startsWith(entry.name() + "@")) {
      return false;
    }
    if (entry.isGroup()) {
      Map<TopicPartition, Long> former = new HashMap<>();
      entry.partitions().forEach(it -> former.put(it.partition(), it.from()));
      return reference.equals(ofOffsets(entry.name(), former));
    }
    String prefix = ofRecords(entry.name(), topicId, part);
    return reference.equals(prefix)
        || (reference.startsWith(prefix)
            && matchesSuffix(entry, reference.substring(prefix.length())));
  }

  private static boolean matchesSuffix(TrashEntry entry, String suffix) {
    Matcher record = RECORD.matcher(suffix);
    if (!record.matches()) {
      Matcher after = AFTER.matcher(suffix);
      return after.matches() && entry.removedMs() > Long.parseLong(after.group(1));
    }
    int partition = Integer.parseInt(record.group(1));
    long offset = Long.parseLong(record.group(2));
    return entry.partitions().stream()
        .anyMatch(it ->
            it.partition().partition() == partition && it.from() <= offset && offset < it.to());
  }

  /// Twelve hexadecimal digits. Entry ids have this form too.
  public static String digest(String text) {
    return UUID.nameUUIDFromBytes(Utils.utf8(text)).toString().replace("-", "").substring(0, 12);
  }
}
