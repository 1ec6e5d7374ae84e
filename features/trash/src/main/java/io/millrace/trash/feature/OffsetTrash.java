package io.millrace.trash.feature;

import io.millrace.admin.trash.UndoReference;
import io.millrace.runtime.World;
import io.millrace.spi.BrokerContext;
import io.millrace.trash.feature.OffsetEntries.Stored;
import io.millrace.trash.feature.SavedOffsets.Origin;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The group offsets that this broker has overwritten or deleted as a coordinator. A monitor that
/// never blocks.
final class OffsetTrash {
  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.server.feature.trash.OffsetTrash");

  private static final long MAX_CHARACTERS = 8 << 20;

  /// A deleted topic has returned with another id.
  record NewTopicId(String former, String id) {
    /// Offsets that were saved at the deletion belong to the topic's entry, which has its old id.
    boolean appliesTo(SavedOffsets saved) {
      return saved.cause() != SavedOffsets.Cause.TOPIC_DELETION
          && saved.offsets().stream().anyMatch(it -> it.topicId().equals(former));
    }
  }

  private final World world;
  private final OffsetEntries entries;
  final StateFile<?> file;

  /// Blocks.
  OffsetTrash(BrokerContext broker) {
    this.world = broker.world();
    this.file = new StateFile<>(broker, ".millrace_trash_offsets", this::stored, Stored::fields);
    this.entries =
        new OffsetEntries(MAX_CHARACTERS, file.read().stream().map(Stored::parse).toList());
  }

  private synchronized List<Stored> stored() {
    return entries.all();
  }

  List<SavedOffsets> all() {
    return stored().stream().map(Stored::decode).toList();
  }

  synchronized void save(
      SavedOffsets.Cause cause, Origin origin, String subject, List<SavedOffsets.Offset> offsets) {
    if (offsets.stream().allMatch(SavedOffsets.Offset::isAbsent)) {
      return;
    }
    var entry =
        new SavedOffsets(
            UndoReference.digest(world.entropy().uuid().toString()),
            cause,
            origin,
            subject,
            world.clock().wallMs(),
            offsets);
    entries
        .add(entry)
        .forEach(it ->
            LOG.warn("The trash of group offsets is full: entry {} leaves it early", it.id()));
    file.onChange();
    file.flush();
  }

  void replaceTopicId(NewTopicId change) {
    Map<String, Stored> changed =
        all().stream()
            .filter(change::appliesTo)
            .map(it -> Stored.of(it.withTopicId(change.former, change.id)))
            .collect(Collectors.toMap(Stored::id, it -> it, (first, _) -> first));
    synchronized (this) {
      entries.replace(changed);
      file.onChange();
      file.flush();
    }
  }

  void purge(Set<String> ids) {
    remove(it -> ids.contains(it.id()));
  }

  void expireBefore(long timeMs) {
    remove(it -> it.timeMs() < timeMs);
  }

  private synchronized void remove(Predicate<Stored> which) {
    if (entries.removeIf(which)) {
      file.onChange();
    }
  }
}
