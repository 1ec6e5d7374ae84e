package io.millrace.simulation.audit.transaction;

import io.millrace.simulation.audit.InvariantBroken;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// What members of a group read, write, and commit in the same transactions.
///
/// Of each committed record there is one committed copy, in order, whoever dies, freezes, or loses
/// its partitions. A record that is left out or read again from one committed transaction to the
/// next (Jepsen's *poll-skip*, *nonmonotonic-poll*) shows here; within one [IntPollSkip] and
/// [IntNonmonotonicPoll] judge.
public final class CopiedOnce {

  private record Reading(String application, int transaction, int partition) {}

  private final Map<Reading, List<Long>> readings = new LinkedHashMap<>();
  private final Map<Transferred, Transferred> originalOf = new LinkedHashMap<>();
  private final Map<Integer, TreeMap<Long, Transferred>> originals = new TreeMap<>();
  private final Map<Integer, TreeMap<Long, Transferred>> copies = new TreeMap<>();

  /// A transaction has read this, and writes its copy.
  public void copying(int partition, long offset, Transferred original, Transferred copy) {
    readings
        .computeIfAbsent(
            new Reading(copy.producer(), copy.transaction(), partition), _ -> new ArrayList<>())
        .add(offset);
    originalOf.put(copy, original);
  }

  /// A committed record to be copied is at this offset.
  public void original(int partition, long offset, Transferred record) {
    originals.computeIfAbsent(partition, _ -> new TreeMap<>()).put(offset, record);
  }

  /// A committed copy is at this offset of the partition with the same number.
  public void copy(int partition, long offset, Transferred record) {
    copies.computeIfAbsent(partition, _ -> new TreeMap<>()).put(offset, record);
  }

  /// When everything has been copied, and read.
  public void check() {
    readings.forEach(this::checkOrder);
    originals.forEach((partition, records) ->
        checkCopies(
            partition,
            List.copyOf(records.values()),
            copies.getOrDefault(partition, new TreeMap<>()).values().stream()
                .map(copy -> Objects.requireNonNull(originalOf.get(copy), copy::toString))
                .toList()));
  }

  private void checkOrder(Reading reading, List<Long> offsets) {
    TreeMap<Long, Transferred> records =
        originals.getOrDefault(reading.partition(), new TreeMap<>());
    for (int i = 1; i < offsets.size(); i++) {
      long before = offsets.get(i - 1);
      long offset = offsets.get(i);
      IntNonmonotonicPoll.check(reading, before, offset);
      IntPollSkip.check(reading, before, offset, records.higherKey(before));
    }
  }

  private static void checkCopies(int partition, List<Transferred> due, List<Transferred> found) {
    for (int i = 0; i < Math.max(due.size(), found.size()); i++) {
      Transferred original = i < due.size() ? due.get(i) : null;
      Transferred copied = i < found.size() ? found.get(i) : null;
      if (!Objects.equals(original, copied)) {
        throw new InvariantBroken(
            CopiedOnce.class,
            String.format(
                "of partition %d %d records were copied, %d are due; where %s is due, there is %s",
                partition, found.size(), due.size(), original, copied));
      }
    }
  }
}
