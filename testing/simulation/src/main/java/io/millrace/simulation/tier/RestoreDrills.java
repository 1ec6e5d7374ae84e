package io.millrace.simulation.tier;

import io.millrace.runtime.World;
import io.millrace.simulation.audit.tier.History;
import io.millrace.simulation.audit.tier.StoreHoldsPastState;
import io.millrace.simulation.bucket.Bucket;
import io.millrace.simulation.bucket.BucketSnapshot;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.StoreSettings;
import io.millrace.tiering.store.objects.KeyRing;
import io.millrace.tiering.store.objects.ObjectSegmentStore;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;

/// Repeatedly restores the tiered topics from a snapshot of the store, without using the cluster.
final class RestoreDrills {

  private static final long INTERVAL_NANOS = 500_000_000L;

  private final World machine;
  private final TierProbe probe;
  private final Bucket bucket;
  private final BucketSnapshot snapshot = new BucketSnapshot();
  private final ObjectSegmentStore store;
  private final Map<History, Long> restoredEnds = new HashMap<>();
  private long snapshotNanos = -1;
  private long restores;
  private boolean stopped;

  RestoreDrills(World machine, TierProbe probe, Bucket bucket) {
    this.machine = machine;
    this.probe = probe;
    this.bucket = bucket;
    this.store =
        new ObjectSegmentStore(snapshot, KeyRing.EMPTY, new StoreSettings(Map.of()), machine);
  }

  void schedule() {
    if (!stopped) {
      machine.loops().getFirst().schedule(INTERVAL_NANOS, this::begin);
    }
  }

  void stop() {
    stopped = true;
  }

  private void begin() {
    if (snapshotNanos == bucket.changedNanos()) {
      schedule();
      return;
    }
    snapshotNanos = bucket.changedNanos();
    snapshot.copy(bucket);
    restoreNext(probe.completeHistories().iterator());
  }

  private void restoreNext(Iterator<History> left) {
    if (!left.hasNext()) {
      schedule();
      return;
    }
    History history = left.next();
    Completion<Long> then =
        Completion.of(
            end -> {
              restores++;
              restoredEnds.put(history, end);
              restoreNext(left);
            },
            failure -> {
              throw StoreHoldsPastState.failed(history, "fails: " + failure);
            });
    store
        .inventory()
        .manifest(history.id())
        .start(
            Completion.of(
                manifest ->
                    new PartitionRestore(store, machine.disk(), history, manifest, then).readNext(),
                failure -> {
                  // The first manifest may not be written yet.
                  if (failure instanceof NoSuchFileException
                      && !restoredEnds.containsKey(history)) {
                    restoreNext(left);
                  } else {
                    then.onFailed(failure);
                  }
                }));
  }

  /// A partition whose last restore ended before its last remote offset.
  Optional<History> incomplete() {
    return probe.completeHistories().stream()
        .filter(it ->
            Math.max(it.startOffset(), restoredEnds.getOrDefault(it, 0L))
                < probe.catalog.copiedBelow(it))
        .findFirst();
  }

  long restores() {
    return restores;
  }
}
