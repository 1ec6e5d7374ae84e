package io.millrace.simulation.audit;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/// Jepsen's *lost write*: what was acknowledged, and what anybody has read, is at its offset, with
/// its bytes. Judged when the auditor has read every partition to its end.
public final class AcknowledgedStays {

  private AcknowledgedStays() {}

  /// A leader says that an offset is out of range up to which somebody has read.
  public static InvariantBroken outOfRange(
      String reader, TopicPartition partition, long offset, int epoch) {
    return new InvariantBroken(
            AcknowledgedStays.class,
            String.format(
                "%s read %s up to %d and is told that this is out of range (epoch %d)",
                reader, partition, offset, epoch))
        .at(partition, offset - 1);
  }

  public static void check(Ledger ledger) {
    ledger
        .partitions()
        .forEach((partition, records) -> {
          long begins = ledger.deletions().begins(partition);
          check(
              partition,
              records.acknowledged.tailMap(begins, true),
              "was acknowledged",
              records.stored);
          check(partition, records.read.tailMap(begins, true), "was read", records.stored);
        });
  }

  private static void check(
      TopicPartition partition,
      SortedMap<Long, Written> promised,
      String how,
      TreeMap<Long, Written> stored) {
    for (Map.Entry<Long, Written> entry : promised.entrySet()) {
      Written found = stored.get(entry.getKey());
      if (!entry.getValue().equals(found)) {
        throw new InvariantBroken(
                AcknowledgedStays.class,
                String.format(
                    "%s %s at offset %d of %s, where there is %s; the last offset is %s",
                    entry.getValue(),
                    how,
                    entry.getKey(),
                    partition,
                    found,
                    stored.isEmpty() ? "none" : stored.lastKey()))
            .at(partition, entry.getKey());
      }
    }
  }
}
