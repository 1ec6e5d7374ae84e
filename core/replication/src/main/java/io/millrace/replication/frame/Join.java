package io.millrace.replication.frame;

import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;

/// A follower's request to replicate a partition in frames.
///
/// @param lastEpoch the leader epoch of the last record, or -1
/// @param acknowledgedOffset below the log end offset while the follower syncs
/// @param logStartOffset the one that survives a crash
/// @param syncs whether the follower acknowledges by its synced offset instead of by frame
public record Join(
    Uuid topicId,
    int partition,
    int leaderEpoch,
    long logEndOffset,
    int lastEpoch,
    long acknowledgedOffset,
    long logStartOffset,
    boolean syncs) {

  static final int BYTES = 5 * Long.BYTES + 3 * Integer.BYTES + 1;

  void write(ByteBuffer out) {
    out.putLong(topicId.getMostSignificantBits()).putLong(topicId.getLeastSignificantBits());
    out.putInt(partition).putInt(leaderEpoch).putLong(logEndOffset).putInt(lastEpoch);
    out.putLong(acknowledgedOffset).putLong(logStartOffset).put((byte) (syncs ? 1 : 0));
  }

  static Join read(ByteBuffer in) {
    return new Join(
        new Uuid(in.getLong(), in.getLong()),
        in.getInt(),
        in.getInt(),
        in.getLong(),
        in.getInt(),
        in.getLong(),
        in.getLong(),
        in.get() != 0);
  }
}
