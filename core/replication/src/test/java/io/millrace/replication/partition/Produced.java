package io.millrace.replication.partition;

import io.millrace.log.append.AppendOrigin;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// What a leader answers to a client's batch.
public final class Produced {

  private Produced() {}

  /// With `acks=1`.
  public static AppendResult by(Partition leader, ByteBuffer batch) {
    return by(leader, batch, (short) 1);
  }

  static AppendResult by(Partition leader, ByteBuffer batch, short acks) {
    AppendResult answer = new AppendResult();
    leader
        .appends()
        .append(
            batch,
            0,
            batch.limit(),
            acks,
            AppendOrigin.CLIENT,
            ApiKeys.PRODUCE.latestVersion(),
            -1,
            answer);
    return answer;
  }

  public static ByteBuffer batch(int records, int valueBytes) {
    var all = new SimpleRecord[records];
    Arrays.fill(all, new SimpleRecord(1_000L, null, new byte[valueBytes]));
    return MemoryRecords.withRecords(Compression.NONE, all).buffer();
  }

  static ByteBuffer idempotent(long producerId, int sequence) {
    var record = new SimpleRecord(1_000L, null, new byte[] {(byte) sequence});
    return MemoryRecords.withIdempotentRecords(
            Compression.NONE, producerId, (short) 0, sequence, record)
        .buffer();
  }
}
