package io.millrace.replication.waiting;

import org.apache.kafka.common.protocol.Errors;

/// The pending acknowledgements of one partition, lowest offset first. Used under its guard.
public final class AckQueue {

  private final AckList onHighWatermark = new AckList();
  private final AckList onSync = new AckList();

  /// @param all whether it waits for the high watermark, or is an `acks=1` append
  public void add(PendingAck ack, long endOffset, boolean all) {
    ack.endOffset = endOffset;
    (all ? onHighWatermark : onSync).addInOrder(ack);
  }

  public int size() {
    return onHighWatermark.size() + onSync.size();
  }

  /// Whether an `acks=all` append ends at or below this offset.
  public boolean hasCommitted(long highWatermark) {
    return onHighWatermark.startsAtOrBelow(highWatermark);
  }

  public boolean hasAcksOne() {
    return onSync.size() > 0;
  }

  public void takeReached(long highWatermark, long synced, AckList completed) {
    onHighWatermark.moveUpTo(highWatermark, Errors.NONE, completed);
    onSync.moveUpTo(synced, Errors.NONE, completed);
  }

  public void takeAll(Errors error, AckList completed) {
    onHighWatermark.moveUpTo(Long.MAX_VALUE, error, completed);
    onSync.moveUpTo(Long.MAX_VALUE, error, completed);
  }

  /// @return false if it has left the queue already
  public boolean remove(PendingAck ack) {
    return onHighWatermark.remove(ack) || onSync.remove(ack);
  }
}
