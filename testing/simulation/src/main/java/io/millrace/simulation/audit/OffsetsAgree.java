package io.millrace.simulation.audit;

import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Jepsen's *inconsistent offsets*, `ConsistentReadProperty` in TLA+: any two reads of an offset
/// agree, and the acknowledgement of a record that stays agrees with them; checksums hold.
public final class OffsetsAgree {

  private OffsetsAgree() {}

  /// A client was sent a batch that is damaged.
  ///
  /// @param cause what its checksum or format tells
  public static InvariantBroken damaged(String reader, TopicPartition partition, Object cause) {
    return new InvariantBroken(
        OffsetsAgree.class, reader + " was sent a damaged batch of " + partition + ": " + cause);
  }

  /// @param before what is known of the offset, null for nothing
  /// @param how the record was seen there
  static void check(
      TopicPartition partition, long offset, @Nullable Written before, Written record, String how) {
    if (before != null && !before.equals(record)) {
      throw new InvariantBroken(
              OffsetsAgree.class,
              String.format(
                  "%s %s at %d of %s, where %s was", record, how, offset, partition, before))
          .at(partition, offset);
    }
  }
}
