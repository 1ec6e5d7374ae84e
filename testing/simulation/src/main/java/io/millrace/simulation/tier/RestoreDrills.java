package io.millrace.simulation.tier;

import io.millrace.runtime.World;
import io.millrace.simulation.audit.tier.History;
import io.millrace.simulation.audit.tier.StoreHoldsPastState;
import io.millrace.simulation.audit.tier.TieredTopic;
import io.millrace.simulation.bucket.BucketSnapshot;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.StoreSettings;
import io.millrace.tiering.store.objects.KeyRing;
import io.millrace.tiering.store.objects.ObjectSegmentStore;
import java.nio.file.NoSuchFileException;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Repeatedly restores the tiered topics from a snapshot of the store, without using the cluster.
final class RestoreDrills {

  private static final long INTERVAL_NANOS = 500_000_000L;

  private final World machine;
  private final TierProbe probe;
  private final List<TieredTopic> topics;
  private final BucketSnapshot snapshot = new BucketSnapshot();
  private final ObjectSegmentStore store;
  private final Map<TieredTopic, Long> restoredEnds = new EnumMap<>(TieredTopic.class);
  private long snapshotNanos = -1;
  private long restores;

  RestoreDrills(World machine, TierProbe probe, List<TieredTopic> topics) {
    this.machine = machine;
    this.probe = probe;
    this.topics = topics;
    this.store =
        new ObjectSegmentStore(snapshot, KeyRing.EMPTY, new StoreSettings(Map.of()), machine);
  }

  void schedule() {
    machine.loops().getFirst().schedule(INTERVAL_NANOS, this::begin);
  }

  private void begin() {
    if (snapshotNanos == probe.bucket.changedNanos()) {
      schedule();
      return;
    }
    snapshotNanos = probe.bucket.changedNanos();
    snapshot.copy(probe.bucket);
    restoreNext(topics.iterator());
  }

  private void restoreNext(Iterator<TieredTopic> left) {
    if (!left.hasNext()) {
      schedule();
      return;
    }
    TieredTopic topic = left.next();
    History history = probe.history(topic);
    Completion<Long> then =
        Completion.of(
            end -> {
              restores++;
              restoredEnds.put(topic, end);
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
                  if (failure instanceof NoSuchFileException && !restoredEnds.containsKey(topic)) {
                    restoreNext(left);
                  } else {
                    then.onFailed(failure);
                  }
                }));
  }

  /// A partition whose last restore ended before its last remote offset.
  Optional<History> incomplete() {
    return topics.stream()
        .filter(topic -> restoredEnds.getOrDefault(topic, -1L) < probe.copiedBelow(topic))
        .findFirst()
        .map(probe::history);
  }

  long restores() {
    return restores;
  }
}
