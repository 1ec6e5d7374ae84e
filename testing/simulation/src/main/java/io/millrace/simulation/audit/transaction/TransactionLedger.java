package io.millrace.simulation.audit.transaction;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.audit.StoredOnceInOrder;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/// What one application wrote in transactions, how they ended, and what readers of committed
/// records have seen of that.
///
/// [AbortedRead], [PrecommittedRead] and [AllOrNothing] judge, and [StoredOnceInOrder]: each record
/// is read at one offset, in the order of transactions; within one that is Jepsen's
/// *int-nonmonotonic-send*. Others may write between (*int-send-skip*, *G0*).
public final class TransactionLedger {

  private enum State {
    OPEN,
    /// A commit was sent, and may have been taken.
    COMMITTING,
    COMMITTED,
    ABORTED
  }

  private record Place(TopicPartition partition, long offset) {}

  private final String producer;
  private final Map<Integer, State> states = new TreeMap<>();
  private final Map<Integer, Integer> sent = new LinkedHashMap<>();
  private final Map<Transferred, Place> read = new LinkedHashMap<>();
  private final Map<Integer, Integer> seen = new LinkedHashMap<>();
  private final Map<TopicPartition, Transferred> last = new LinkedHashMap<>();
  private int begun;
  private boolean hasGroup;
  private long groupOffset = -1;

  public TransactionLedger(String producer) {
    this.producer = producer;
  }

  /// A transaction begins.
  ///
  /// @return its number, from 0 on
  public int begin() {
    states.put(begun, State.OPEN);
    return begun++;
  }

  /// A record leaves.
  public void sent(Transferred record) {
    sent.merge(record.transaction(), 1, Integer::sum);
  }

  /// A commit leaves.
  public void committing(int transaction) {
    states.put(transaction, State.COMMITTING);
  }

  /// A commit was acknowledged, or refused for good; or nobody will ask for one.
  public void ended(int transaction, boolean committed) {
    states.put(transaction, committed ? State.COMMITTED : State.ABORTED);
  }

  public long committed() {
    return states.values().stream().filter(state -> state == State.COMMITTED).count();
  }

  /// A reader of committed records has got this. Offsets may be read again.
  public void read(TopicPartition partition, long offset, Transferred record) {
    Place place = new Place(partition, offset);
    Place before = read.putIfAbsent(record, place);
    if (before != null) {
      if (!before.equals(place)) {
        throw new InvariantBroken(
            StoredOnceInOrder.class,
            producer + ": " + record + " is at " + before + " and " + place);
      }
      return;
    }
    State state = states.get(record.transaction());
    if (state == State.ABORTED) {
      throw AbortedRead.of(producer, record.transaction(), place);
    }
    if (state != State.COMMITTING && state != State.COMMITTED) {
      throw PrecommittedRead.of(producer, record, place);
    }
    Transferred previous = last.put(partition, record);
    if (previous != null
        && (previous.transaction() > record.transaction()
            || (previous.transaction() == record.transaction()
                && previous.index() > record.index()))) {
      throw new InvariantBroken(
          StoredOnceInOrder.class,
          producer + ": " + record + " follows " + previous + " at " + place);
    }
    seen.merge(record.transaction(), 1, Integer::sum);
  }

  /// What the group that offsets are committed for has at the end, −1 for nothing: the number of
  /// the last committed transaction and one. Of several processes the one that asked first may say
  /// so last.
  public void groupAt(long offset) {
    hasGroup = true;
    groupOffset = Math.max(groupOffset, offset);
  }

  /// When all is quiet and everything has been read.
  public void check() {
    long expected = -1;
    for (Map.Entry<Integer, State> end : states.entrySet()) {
      int transaction = end.getKey();
      State state = end.getValue();
      int records = sent.getOrDefault(transaction, 0);
      int found = seen.getOrDefault(transaction, 0);
      if (state == State.ABORTED && found > 0) {
        throw AbortedRead.of(producer, transaction, found + " of its records");
      }
      AllOrNothing.check(producer, transaction, records, found, state == State.COMMITTED);
      if (found == records && (state == State.COMMITTED || state == State.COMMITTING)) {
        expected = transaction + 1;
      }
    }
    if (hasGroup) {
      AllOrNothing.checkGroup(producer, groupOffset, expected);
    }
  }
}
