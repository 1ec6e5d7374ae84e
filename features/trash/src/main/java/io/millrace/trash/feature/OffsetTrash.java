package io.millrace.trash.feature;

import io.millrace.admin.trash.UndoReference;
import io.millrace.runtime.World;
import io.millrace.spi.BrokerContext;
import io.millrace.trash.feature.OffsetEntries.Stored;
import io.millrace.trash.feature.SavedOffsets.Origin;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The group offsets that this broker has overwritten or deleted as a coordinator, and the
/// [copies][OffsetCopies] of other brokers' entries. A monitor that never blocks.
///
/// The entry of a request is prepared and synced before the request runs, and settled once its
/// effect is known. A prepared entry is in the file, so a restart lists it. Until then it is not
/// listed, and evicts nothing.
final class OffsetTrash {
  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.server.feature.trash.OffsetTrash");

  private static final long MAX_CHARACTERS = 8 << 20;

  private static final int REMEMBERED_PURGES = 10_000;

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

  /// The ids of the last purges, whose copies may still be under way.
  private final SequencedSet<String> purged = new LinkedHashSet<>();

  final StateFile<?> file;
  final OffsetCopies copies;

  /// Blocks.
  OffsetTrash(BrokerContext broker) {
    this.world = broker.world();
    this.file = new StateFile<>(broker, ".millrace_trash_offsets", this::content, Stored::fields);
    this.entries =
        new OffsetEntries(MAX_CHARACTERS, file.read().stream().map(Stored::parse).toList());
    this.copies = new OffsetCopies(broker, this::stored);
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

  /// @return see [StateFile#sync] and [OffsetCopies#send]
  synchronized CompletableFuture<Void> save(
      SavedOffsets.Cause cause, Origin origin, String subject, List<SavedOffsets.Offset> offsets) {
    if (!isWorthSaving(offsets)) {
      return CompletableFuture.completedFuture(null);
    }
    SavedOffsets entry = newEntry(cause, origin, subject, offsets);
    add(entry, false);
    return CompletableFuture.allOf(file.sync(), copies.send(entry));
  }

  /// Adds the entries of another broker, unless they are known or purged.
  ///
  /// @return see [StateFile#sync]
  CompletableFuture<Void> addCopies(List<SavedOffsets> received, Predicate<String> isPurged) {
    Set<String> known =
        stored().stream().map(Stored::id).collect(Collectors.toCollection(HashSet::new));
    for (SavedOffsets entry : received) {
      synchronized (this) {
        if (known.add(entry.id())
            && !purged.contains(entry.id())
            && !isPurged.test(entry.id())
            && isWorthSaving(entry.offsets())) {
          add(entry, true);
        }
      }
    }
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
            prepared.put(entry.id(), Stored.of(entry, false));
            file.onChange();
          }
        });
    return result;
  }

  /// Lists prepared entries, with only the offsets that their request has changed.
  ///
  /// @return see [StateFile#sync] and [OffsetCopies#send]
  synchronized CompletableFuture<Void> settle(
      List<SavedOffsets> candidates, Predicate<SavedOffsets.Offset> changed) {
    boolean narrowed = false;
    List<CompletableFuture<Void>> stored = new ArrayList<>();
    for (SavedOffsets entry : candidates) {
      prepared.remove(entry.id());
      List<SavedOffsets.Offset> offsets = entry.offsets().stream().filter(changed).toList();
      narrowed |= offsets.size() < entry.offsets().size();
      if (isWorthSaving(offsets)) {
        add(entry.withOffsets(offsets), false);
        stored.add(copies.send(entry));
      }
      file.onChange();
    }
    if (narrowed) {
      stored.add(file.sync());
    }
    return TrashCalls.all(stored.stream());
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
        offsets,
        0);
  }

  private void add(SavedOffsets entry, boolean copy) {
    file.onChange();
    entries
        .add(entry, copy)
        .forEach(it ->
            LOG.warn("The trash of group offsets is full: entry {} leaves it early", it.id()));
  }

  void replaceTopicId(NewTopicId change) {
    Map<String, Stored> changed =
        stored().stream()
            .filter(it -> it.json().contains(change.former) && change.appliesTo(it.decode()))
            .map(it -> Stored.of(it.decode().withTopicId(change.former, change.id), it.copy()))
            .collect(Collectors.toMap(Stored::id, it -> it, (first, _) -> first));
    synchronized (this) {
      entries.replace(changed);
      file.onChange();
    }
  }

  synchronized void purge(Set<String> ids) {
    purged.addAll(ids);
    while (purged.size() > REMEMBERED_PURGES) {
      purged.removeFirst();
    }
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
