package io.millrace.trash.feature;

import io.millrace.admin.api.ApiJson;
import io.millrace.runtime.World;
import io.millrace.spi.BrokerContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The group offsets that this broker has overwritten or deleted as a coordinator. A monitor that
/// never blocks.
final class OffsetTrash {
  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.server.feature.trash.OffsetTrash");
  private static final int MAX_PER_GROUP = 20;
  private static final long MAX_CHARACTERS = 8 << 20;

  /// @param json only decoded for a survey
  private record Stored(String id, String subject, long timeMs, String json) {}

  private final World world;
  private final List<Stored> saved = new ArrayList<>();
  private long characters;
  final StateFile<?> file;

  /// Blocks.
  OffsetTrash(BrokerContext broker) {
    this.world = broker.world();
    this.file =
        new StateFile<>(
            broker,
            ".millrace_trash_offsets",
            this::stored,
            it ->
                Map.of("id", it.id, "subject", it.subject, "time-ms", it.timeMs, "json", it.json));
    file.read()
        .forEach(line ->
            add(
                new Stored(
                    line.text("id"),
                    line.text("subject"),
                    line.number("time-ms"),
                    line.text("json"))));
  }

  private synchronized List<Stored> stored() {
    return List.copyOf(saved);
  }

  List<SavedOffsets> all() {
    return stored().stream().map(it -> ApiJson.read(SavedOffsets.class, it.json)).toList();
  }

  private void add(Stored entry) {
    saved.add(entry);
    characters += entry.json.length();
  }

  synchronized void save(
      SavedOffsets.Cause cause, String subject, List<SavedOffsets.Offset> offsets) {
    if (offsets.isEmpty()) {
      return;
    }
    var entry =
        new SavedOffsets(
            Survey.entryId(world.entropy().uuid().toString()),
            cause,
            subject,
            world.clock().wallMs(),
            offsets);
    add(new Stored(entry.id(), subject, entry.timeMs(), ApiJson.write(entry)));
    List<Stored> ofGroup = saved.stream().filter(it -> it.subject.equals(subject)).toList();
    if (cause != SavedOffsets.Cause.TOPIC_DELETION && ofGroup.size() > MAX_PER_GROUP) {
      // The first one has the offsets from before the whole series.
      remove(ofGroup.get(1)::equals);
    }
    while (characters > MAX_CHARACTERS) {
      LOG.warn("The trash of group offsets is full: entry {} leaves it early", saved.getFirst().id);
      characters -= saved.removeFirst().json.length();
    }
    file.onChange();
    file.flush();
  }

  void purge(Set<String> ids) {
    remove(it -> ids.contains(it.id));
  }

  void expireBefore(long timeMs) {
    remove(it -> it.timeMs < timeMs);
  }

  private synchronized void remove(Predicate<Stored> which) {
    if (saved.removeIf(which)) {
      characters = saved.stream().mapToLong(it -> it.json.length()).sum();
      file.onChange();
    }
  }
}
