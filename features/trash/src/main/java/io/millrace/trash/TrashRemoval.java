package io.millrace.trash;

import io.millrace.log.budget.UnusedSpace;
import io.millrace.log.hosted.LogDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// Deletes the folders of the trash, as their [Verdict] says (T8). Thread-safe. Methods that throw
/// [IOException] block.
record TrashRemoval(Trash trash) {
  /// The delay of a deletion whose space must be free on return.
  static final long AT_ONCE = -1;

  private static final long RESERVE_BYTES = 2L << 30;

  /// So many items share their syncs.
  private static final int BATCH_ITEMS = 256;

  private static final Comparator<TrashItem> EVICTION_ORDER =
      Comparator.comparing((TrashItem item) -> item.note().cause())
          .thenComparingLong(item -> item.note().createdMs());

  Verdict verdict(TrashNote note) {
    TrashRules rules = trash.rules();
    Uuid topicId = note.partition().topicId();
    return Verdict.of(
        note,
        new Verdict.Facts(
            trash.world.clock().finalExpiryMs(),
            rules.retentionMs(),
            rules.deletion(topicId),
            rules.missedPurgeMs(topicId),
            note.cause() == TrashCause.STAGED && trash.staging().isAwaited(note.partition())));
  }

  /// Deletes the items that are due, and the expired parts of the others, which it then syncs.
  void expire(LogDirectory directory, BooleanSupplier stopped) throws IOException {
    long oldestMs = trash.world.clock().finalExpiryMs() - trash.rules().retentionMs();
    var batches = trash.itemsIn(directory).stream().gather(Gatherers.windowFixed(BATCH_ITEMS));
    for (List<TrashItem> batch : batches.toList()) {
      if (stopped.getAsBoolean()) {
        return;
      }
      delete(batch.stream().filter(item -> verdict(item.note()).isDue()).toList());
      for (TrashItem item : batch) {
        if (item.note().cause().isHead()) {
          item.expireBefore(oldestMs);
        }
      }
      TrashItem.sync(batch);
    }
  }

  /// Evicts items until `usableBytes` and a tenth of the volume are free. On a large volume that
  /// other data has filled, a small trash stays while 2 GiB and its own size are free.
  ///
  /// @return whether anything was deleted
  boolean reclaim(LogDirectory directory, long usableBytes) throws IOException {
    long reserveBytes = Math.max(RESERVE_BYTES, trash.reclaimableBytes(directory));
    long wanted =
        Math.max(usableBytes, Math.min(reserveBytes, trash.disk.totalBytes(directory.path()) / 10));
    if (missingBytes(directory, wanted) <= 0) {
      return false;
    }
    // These files and abandoned staged logs go first. They may be further names of items' segments.
    boolean deleted = trash.host.deleteDelayed(directory);
    List<TrashItem> evictable = new ArrayList<>();
    for (TrashItem item : trash.itemsIn(directory)) {
      Verdict verdict = verdict(item.note());
      if (verdict.isDue()
          || (verdict == Verdict.EVICTABLE && item.note().cause() == TrashCause.STAGED)) {
        deleted |= evictUnlessBusy(item);
      } else if (verdict == Verdict.EVICTABLE) {
        evictable.add(item);
      }
    }
    deleted |= trash.strays.evict(directory, wanted);
    evictable.sort(EVICTION_ORDER);
    for (TrashItem item : neededFirst(evictable, missingBytes(directory, wanted))) {
      if (missingBytes(directory, wanted) <= 0) {
        break;
      }
      deleted |= evictUnlessBusy(item);
    }
    return deleted;
  }

  private long missingBytes(LogDirectory directory, long wanted) throws IOException {
    return wanted - trash.disk.usableBytes(directory.path());
  }

  /// Keeps the order, but postpones the items that later ones make unnecessary: a small item must
  /// not be lost on the way to a large one, which frees enough alone.
  private List<TrashItem> neededFirst(List<TrashItem> items, long missingBytes) {
    List<Long> sizes = new ArrayList<>();
    long surplus = -missingBytes;
    while (sizes.size() < items.size() && surplus < 0) {
      // An item that was just loaded does not know its size.
      TrashItem item = items.get(sizes.size());
      sizes.add(item.bytes() > 0 ? item.bytes() : UnusedSpace.sizeOf(trash.disk, item.folder()));
      surplus += sizes.getLast();
    }
    var needed = new ArrayDeque<TrashItem>();
    var rest = new ArrayDeque<>(items.subList(sizes.size(), items.size()));
    for (int i = sizes.size() - 1; i >= 0; i--) {
      if (sizes.get(i) <= surplus) {
        surplus -= sizes.get(i);
        rest.addFirst(items.get(i));
      } else {
        needed.addFirst(items.get(i));
      }
    }
    return Stream.concat(needed.stream(), rest.stream()).toList();
  }

  /// The caller may hold another log's guard, which a wait for this item would not release.
  boolean evictUnlessBusy(TrashItem item) throws IOException {
    return !item.isLockedByAnother() && evict(item);
  }

  /// Frees an item's space at once, and reports it if records are lost early.
  ///
  /// @return false if the item must stay
  boolean evict(TrashItem item) throws IOException {
    TrashNote note = item.note();
    Verdict verdict = verdict(note);
    if (verdict == Verdict.KEEP) {
      return false;
    }
    if (note.cause() == TrashCause.STAGED) {
      if (verdict == Verdict.EVICTABLE && !trash.staging().abandon(item)) {
        return false;
      }
    } else if (verdict == Verdict.EVICTABLE) {
      trash.onEvicted(item.directory(), note.partition().topicPartition());
      item.markEvicted();
    }
    if (trash.take(item)) {
      delete(item.directory(), item.folder(), note.partition().topicPartition(), AT_ONCE);
    }
    return true;
  }

  /// Deletes items durably, with one sync of each directory.
  void delete(List<TrashItem> items) throws IOException {
    Map<LogDirectory, Map<Path, TopicPartition>> folders = new LinkedHashMap<>();
    for (TrashItem item : items) {
      if (trash.take(item)) {
        folders
            .computeIfAbsent(item.directory(), _ -> new LinkedHashMap<>())
            .put(item.folder(), item.note().partition().topicPartition());
      }
    }
    for (var each : folders.entrySet()) {
      trash.host.deleteLater(each.getKey(), each.getValue(), 0);
    }
  }

  void delete(LogDirectory directory, Path folder, TopicPartition partition, long delayMs)
      throws IOException {
    if (delayMs == AT_ONCE) {
      trash.host.deleteAtOnce(directory, folder, partition);
    } else {
      trash.host.deleteLater(directory, Map.of(folder, partition), delayMs);
    }
  }
}
