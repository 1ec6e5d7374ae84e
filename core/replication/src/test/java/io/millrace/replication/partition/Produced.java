package io.millrace.replication.partition;

import io.millrace.log.append.AppendOrigin;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;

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
}
