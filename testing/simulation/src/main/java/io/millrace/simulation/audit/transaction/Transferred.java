package io.millrace.simulation.audit.transaction;

import io.millrace.simulation.audit.NothingInvented;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/// A record of a transaction, as it is written.
///
/// @param producer its application's name, the same for all of its processes
/// @param transaction numbered from 0
/// @param index counted over the transaction
public record Transferred(String producer, int transaction, int index) {

  @Override
  public String toString() {
    return producer + ":" + transaction + ":" + index;
  }

  /// @throws InvariantBroken when nobody wrote this
  public static Transferred of(Record stored) {
    String text = Utils.utf8(Utils.toArray(stored.value()));
    String[] parts = text.split(":", -1);
    try {
      return new Transferred(parts[0], Integer.parseInt(parts[1]), Integer.parseInt(parts[2]));
    } catch (RuntimeException e) {
      throw NothingInvented.unknown("'" + text + "' at " + stored.offset() + ": " + e);
    }
  }
}
