package io.millrace.trash.feature;

import io.millrace.admin.api.ApiJson;
import io.millrace.trash.NoteFile;
import io.millrace.trash.feature.SavedOffsets.Origin;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/// The saved offsets of one broker, within their limits. An entry never evicts one with a higher
/// [Origin], so routine commits cannot displace an operator's reset. Within an origin, the copies
/// of other brokers' entries go first. Not thread-safe.
final class OffsetEntries {
  static final int MAX_PER_GROUP_AND_ORIGIN = 20;

  /// @param json only decoded for a survey or a copy
  /// @param copy whether another broker has saved it
  record Stored(
      String id,
      String subject,
      Origin origin,
      int partitions,
      long timeMs,
      String json,
      boolean copy) {
    static Stored of(SavedOffsets saved, boolean copy) {
      return new Stored(
          saved.id(),
          saved.subject(),
          Objects.requireNonNullElse(saved.origin(), Origin.ADMIN_CLIENT),
          saved.offsets().size(),
          saved.timeMs(),
          ApiJson.write(saved),
          copy);
    }

    static Stored parse(NoteFile.Line line) {
      return new Stored(
          line.text("id"),
          line.text("subject"),
          line.text("origin").isEmpty() ? Origin.ADMIN_CLIENT : Origin.valueOf(line.text("origin")),
          (int) line.number("partitions"),
          line.number("time-ms"),
          line.text("json"),
          line.flag("copy"));
    }

    Map<String, ?> fields() {
      return Map.of(
          "id",
          id,
          "subject",
          subject,
          "origin",
          origin,
          "partitions",
          partitions,
          "time-ms",
          timeMs,
          "json",
          json,
          "copy",
          copy);
    }

    SavedOffsets decode() {
      return ApiJson.read(SavedOffsets.class, json);
    }
  }

  private final long maxCharacters;

  /// The oldest first.
  private final List<Stored> entries;

  private long characters;

  OffsetEntries(long maxCharacters, List<Stored> loaded) {
    this.maxCharacters = maxCharacters;
    this.entries = new ArrayList<>(loaded);
    this.characters = loaded.stream().mapToLong(it -> it.json.length()).sum();
  }

  List<Stored> all() {
    return List.copyOf(entries);
  }

  /// @return the entries that were evicted for lack of space
  List<Stored> add(SavedOffsets saved, boolean copy) {
    Stored added = Stored.of(saved, copy);
    if (added.json.length() > maxCharacters) {
      return List.of(added);
    }
    int index = entries.size();
    while (copy && index > 0 && entries.get(index - 1).timeMs > added.timeMs) {
      index--;
    }
    entries.add(index, added);
    characters += added.json.length();
    List<Stored> series =
        entries.stream()
            .filter(it -> it.origin == added.origin && it.subject.equals(added.subject))
            .toList();
    if (saved.cause() != SavedOffsets.Cause.TOPIC_DELETION
        && series.size() > MAX_PER_GROUP_AND_ORIGIN) {
      // The first one has the offsets from before the whole series.
      remove(
          Collections.min(
              series.subList(1, series.size() - 1), Comparator.comparingInt(Stored::partitions)));
    }
    List<Stored> evicted = new ArrayList<>();
    while (characters > maxCharacters) {
      evicted.add(
          Collections.min(
              entries, Comparator.comparing(Stored::origin).thenComparing(it -> !it.copy)));
      remove(evicted.getLast());
    }
    return evicted;
  }

  /// Ignores the ids of entries that have been removed.
  void replace(Map<String, Stored> byId) {
    entries.replaceAll(it -> byId.getOrDefault(it.id, it));
    characters = entries.stream().mapToLong(it -> it.json.length()).sum();
  }

  private void remove(Stored entry) {
    entries.remove(entry);
    characters -= entry.json.length();
  }

  boolean removeIf(Predicate<Stored> which) {
    characters -= entries.stream().filter(which).mapToLong(it -> it.json.length()).sum();
    return entries.removeIf(which);
  }
}
