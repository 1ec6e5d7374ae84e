package io.millrace.coordination.shard;

import io.millrace.peer.WireTags;
import io.millrace.runtime.Application;
import io.millrace.runtime.budget.Budget;
import io.millrace.runtime.budget.Charge;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.apache.kafka.timeline.TimelineLong;
import org.jspecify.annotations.Nullable;

/// Charges each group or transactional id of a shard to the application that created it. Confined
/// to the shard's loop.
///
/// The records of a large owner carry its name as UTF-8 in a tagged field, so it gets no new
/// allowance from a restart or a failover. Other loaded entries belong to their next user.
public final class ShardCharges {
  /// An owner is large from this part of the budget.
  private static final int RECORDED_PART = 64;

  private static final String UNKNOWN = Application.UNKNOWN.toString();

  private final CoordinatorBudget coordinator;
  private final Budget budget;
  private final SnapshotRegistry snapshots;
  private final ToLongFunction<String> heapBytes;
  private final Map<String, Charge> charges = new HashMap<>();

  /// The entries that have changed since the last append, which ended at [#writtenOffset].
  private final Set<String> unwritten = new LinkedHashSet<>();

  private long writtenOffset = -1;

  /// Falls behind [#changes] when a failed append rolls the shard back.
  private final TimelineLong keptChanges;

  private long changes;

  /// The entry that was admitted last. Its operation may have failed without creating it.
  private @Nullable String admitted;

  private boolean loaded;
  private boolean closed;

  /// @param heapBytes the current size of an entry; 0 if it does not exist
  public ShardCharges(
      CoordinatorBudget coordinator, SnapshotRegistry snapshots, ToLongFunction<String> heapBytes) {
    this.coordinator = coordinator;
    this.budget = coordinator.budget;
    this.snapshots = snapshots;
    this.heapBytes = heapBytes;
    this.keptChanges = new TimelineLong(snapshots);
  }

  /// A group shard is also told this after a failed append.
  public void onLoaded() {
    followRollback();
    if (!loaded && !closed) {
      loaded = true;
      coordinator.countLoaded(1);
    }
  }

  public boolean hasOwner(String id) {
    return charges.get(id) instanceof Charge charge
        && charge.amount() > 0
        && !charge.owner().equals(UNKNOWN);
  }

  /// Makes the application the owner of an entry that has none, or that it is about to create.
  public void claim(String id, Application application) {
    followRollback();
    if (admitted != null && charges.get(admitted) instanceof Charge last && last.amount() == 0) {
      charge(admitted, heapBytes.applyAsLong(admitted));
    }
    admitted = id;
    if (!hasOwner(id)) {
      transfer(id, budget.open(application));
    }
  }

  private void transfer(String id, Charge next) {
    if (charges.put(id, next) instanceof Charge previous) {
      next.set(previous.amount());
      previous.close();
    }
  }

  /// Whether an existing or just claimed entry may grow by so many bytes. Counts a refusal.
  public boolean admits(String id, long growth) {
    followRollback();
    if (charges.get(id) instanceof Charge charge && !charge.admits(growth)) {
      budget.recordRefusal();
      return false;
    }
    return true;
  }

  /// Measures an entry that may have changed.
  public void update(String id) {
    set(id, heapBytes.applyAsLong(id));
  }

  /// Like [#update] for a known change, where measuring would take long.
  public void add(String id, long growth) {
    long before = charged(id);
    if (before == 0 || keptChanges.get() != changes) {
      update(id);
    } else {
      set(id, before + growth);
    }
  }

  private long charged(String id) {
    return charges.get(id) instanceof Charge charge ? charge.amount() : 0;
  }

  private void set(String id, long bytes) {
    if (closed || (bytes == charged(id) && keptChanges.get() == changes)) {
      return;
    }
    followRollback();
    List<Long> offsets = snapshots.epochsList();
    if (!offsets.isEmpty() && offsets.getLast() != writtenOffset) {
      writtenOffset = offsets.getLast();
      unwritten.clear();
    }
    unwritten.add(id);
    keptChanges.set(++changes);
    charge(id, bytes);
  }

  private void charge(String id, long bytes) {
    if (bytes > 0) {
      charges.computeIfAbsent(id, _ -> budget.open(UNKNOWN)).set(bytes);
    } else if (charges.remove(id) instanceof Charge removed) {
      removed.close();
    }
  }

  private void followRollback() {
    if (keptChanges.get() != changes) {
      changes = keptChanges.get();
      unwritten.forEach(id -> charge(id, heapBytes.applyAsLong(id)));
      unwritten.clear();
    }
  }

  /// Adds the entry's owner to a record's value, if that owner is large.
  ///
  /// @param value of a version with tagged fields
  public void writeOwner(String id, ApiMessage value) {
    if (charges.get(id) instanceof Charge charge
        && !charge.owner().equals(UNKNOWN)
        && charge.ownerAmount() > budget.limit() / RECORDED_PART
        && !carriesOwner(value)) {
      byte[] name = charge.owner().getBytes(StandardCharsets.UTF_8);
      value.unknownTaggedFields().add(new RawTaggedField(WireTags.STATE_OWNER, name));
    }
  }

  /// Takes the owner out of a replayed value, which the shard may retain. The runtime has
  /// serialized a new record by then.
  public void readOwner(String id, ApiMessage value) {
    if (carriesOwner(value)) {
      byte[] name = value.unknownTaggedFields().removeLast().data();
      if (charged(id) > 0 && !hasOwner(id)) {
        transfer(id, budget.open(new String(name, StandardCharsets.UTF_8)));
      }
    }
  }

  private static boolean carriesOwner(ApiMessage value) {
    List<RawTaggedField> fields = value.unknownTaggedFields();
    return !fields.isEmpty() && fields.getLast().tag() == WireTags.STATE_OWNER;
  }

  /// The shard is unloaded. An abandoned load may still replay records.
  public void close() {
    if (loaded && !closed) {
      coordinator.countLoaded(-1);
    }
    closed = true;
    charges.values().forEach(Charge::close);
    charges.clear();
    unwritten.clear();
  }
}
