package io.millrace.sharing.window;

import java.util.List;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;

/// An acknowledgement batch as a client sent it.
///
/// @param types one for all offsets, or one per offset
public record Acknowledgement(long first, long last, List<Byte> types) {
  /// The offset has no record.
  public static final byte GAP = 0;

  public static final byte ACCEPT = 1;
  public static final byte RELEASE = 2;
  public static final byte REJECT = 3;
  public static final byte RENEW = 4;

  /// A release by `consume --exec`. Not a type of the protocol.
  static final byte SHELL_RELEASE = 5;

  public static Acknowledgement of(ShareFetchRequestData.AcknowledgementBatch batch) {
    return new Acknowledgement(batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes());
  }

  public static Acknowledgement of(ShareAcknowledgeRequestData.AcknowledgementBatch batch) {
    return new Acknowledgement(batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes());
  }

  /// Whether the batches ascend without overlaps, and have a known type for each offset.
  ///
  /// @param renewal whether the request is marked as containing renewals
  public static boolean areWellFormed(List<Acknowledgement> batches, boolean renewal) {
    long previous = -1;
    for (Acknowledgement batch : batches) {
      int types = batch.types.size();
      if (batch.first <= previous
          || batch.last < batch.first
          || (types != 1 && types - 1 != batch.last - batch.first)) {
        return false;
      }
      for (byte type : batch.types) {
        if (type < GAP || type > (renewal ? RENEW : REJECT)) {
          return false;
        }
      }
      previous = batch.last;
    }
    return true;
  }

  /// This batch with the default back-off of `consume --exec` for its releases.
  public Acknowledgement fromShell() {
    return new Acknowledgement(
        first, last, types.stream().map(it -> it == RELEASE ? SHELL_RELEASE : it).toList());
  }

  byte typeAt(long offset) {
    return types.get(types.size() == 1 ? 0 : (int) (offset - first));
  }

  /// The last of the consecutive offsets that have the same type as `offset`.
  long endOfRun(long offset) {
    long end = types.size() == 1 ? last : offset;
    while (end < last && typeAt(end + 1) == typeAt(offset)) {
      end++;
    }
    return end;
  }
}
