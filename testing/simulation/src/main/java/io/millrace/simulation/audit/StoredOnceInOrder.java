package io.millrace.simulation.audit;

import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Jepsen's *duplicate* and *lost write*: the records of an idempotent producer are stored once, in
/// order and without gaps. That each is at one offset only is judged at once, the rest when
/// everything sent is acknowledged and read. Where the beginning was deleted, the order is that of
/// what is left.
public final class StoredOnceInOrder {

  private StoredOnceInOrder() {}

  /// @param place where the record was seen first, null for nowhere
  /// @param how it was seen at this offset
  static void check(
      TopicPartition partition, long offset, @Nullable Long place, Written record, String how) {
    if (place != null && place != offset) {
      throw new InvariantBroken(
              StoredOnceInOrder.class,
              String.format(
                  "%s %s at %d of %s, but is at %d", record, how, offset, partition, place))
          .at(partition, offset, place);
    }
  }

  public static void check(Ledger ledger) {
    ledger
        .partitions()
        .forEach((partition, records) -> {
          Map<String, Integer> next = new TreeMap<>();
          boolean whole = ledger.deletions().begins(partition) == 0;
          records.stored.forEach((offset, record) -> {
            if (ledger.promise(record.producer()) != ProducerPromise.EXACTLY_ONCE_IN_ORDER) {
              return;
            }
            int expected = next.getOrDefault(record.producer(), whole ? 0 : record.number());
            if (record.number() != expected) {
              throw new InvariantBroken(
                      StoredOnceInOrder.class,
                      record
                          + " is at offset "
                          + offset
                          + " of "
                          + partition
                          + ", where number "
                          + expected
                          + " is due")
                  .at(partition, offset);
            }
            next.put(record.producer(), expected + 1);
          });
          records.sent.forEach((producer, count) -> {
            boolean promised = ledger.promise(producer) == ProducerPromise.EXACTLY_ONCE_IN_ORDER;
            if (promised && next.getOrDefault(producer, whole ? 0 : count) != (int) count) {
              throw new InvariantBroken(
                  StoredOnceInOrder.class,
                  producer
                      + " wrote "
                      + count
                      + " records to "
                      + partition
                      + ", "
                      + next.getOrDefault(producer, 0)
                      + " are there");
            }
          });
        });
  }
}
