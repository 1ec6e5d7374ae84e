package io.millrace.trash.feature;

import io.millrace.admin.trash.UndoReference;
import io.millrace.runtime.World;
import io.millrace.spi.BrokerContext;
import io.millrace.trash.feature.OffsetEntries.Stored;
import io.millrace.trash.feature.SavedOffsets.Origin;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The group offsets that this broker has overwritten or deleted as a coordinator. A monitor that
/// never blocks.
///
/// The entry of a request is prepared and synced before the request runs, and settled once its
/// effect is known. A prepared entry is in the file, so a restart lists it. Until then it is not
/// listed, and evicts nothing.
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
  private final Map<String, Stored> prepared = new LinkedHashMap<>();
  final StateFile<?> file;

  /// Blocks.
  OffsetTrash(BrokerContext broker) {
    this.world = broker.world();
    this.file = new StateFile<>(broker, ".millrace_trash_offsets", this::content, Stored::fields);
    this.entries =
        new OffsetEntries(MAX_CHARACTERS, file.read().stream().map(Stored::parse).toList());
  }

  private synchronized List<Stored> stored() {
    return entries.all();
  }

  private synchronized List<Stored> content() {
    return Stream.concat(entries.all().stream(), prepared.values().stream()).toList();
  }

  List<SavedOffsets> all() {
    return stored().stream().map(Stored::decode).toList();
  }

  /// @return see [StateFile#sync]
  synchronized CompletableFuture<Void> save(
      SavedOffsets.Cause cause, Origin origin, String subject, List<SavedOffsets.Offset> offsets) {
    if (!isWorthSaving(offsets)) {
      return CompletableFuture.completedFuture(null);
    }
    add(newEntry(cause, origin, subject, offsets));
    file.onChange();
    return file.sync();
  }

  /// Prepares an entry for each group.
  synchronized List<SavedOffsets> prepare(
      SavedOffsets.Cause cause, Origin origin, List<SavedOffsets.Offset> offsets) {
    List<SavedOffsets> result = new ArrayList<>();
    offsets.stream()
        .collect(
            Collectors.groupingBy(SavedOffsets.Offset::group, TreeMap::new, Collectors.toList()))
        .forEach((group, its) -> {
          if (isWorthSaving(its)) {
            SavedOffsets entry = newEntry(cause, origin, group, its);
            result.add(entry);
            prepared.put(entry.id(), Stored.of(entry));
            file.onChange();
          }
        });
    return result;
  }

  /// Lists prepared entries, with only the offsets that their request has changed.
  ///
  /// @return see [StateFile#sync]
  synchronized CompletableFuture<Void> settle(
      List<SavedOffsets> candidates, Predicate<SavedOffsets.Offset> changed) {
    boolean narrowed = false;
    for (SavedOffsets entry : candidates) {
      prepared.remove(entry.id());
      List<SavedOffsets.Offset> offsets = entry.offsets().stream().filter(changed).toList();
      narrowed |= offsets.size() < entry.offsets().size();
      if (isWorthSaving(offsets)) {
        add(entry.withOffsets(offsets));
      }
      // The entry may have evicted others.
      file.onChange();
    }
    return narrowed ? file.sync() : CompletableFuture.completedFuture(null);
  }

  private static boolean isWorthSaving(List<SavedOffsets.Offset> offsets) {
    return !offsets.stream().allMatch(SavedOffsets.Offset::isAbsent);
  }

  private SavedOffsets newEntry(
      SavedOffsets.Cause cause, Origin origin, String subject, List<SavedOffsets.Offset> offsets) {
    return new SavedOffsets(
        UndoReference.digest(world.entropy().uuid().toString()),
        cause,
        origin,
        subject,
        world.clock().wallMs(),
        offsets);
  }

  private void add(SavedOffsets entry) {
    entries
        .add(entry)
        .forEach(it ->
            LOG.warn("The trash of group offsets is full: entry {} leaves it early", it.id()));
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
    }
  }

  void purge(Set<String> ids) {
    remove(it -> ids.contains(it.id()));
  }

  void expireBefore(long timeMs) {
    remove(it -> it.timeMs() < timeMs);
  }

  private synchronized void remove(Predicate<Stored> which) {
    prepared.values().removeIf(which);
    if (entries.removeIf(which)) {
      file.onChange();
    }
  }
}
