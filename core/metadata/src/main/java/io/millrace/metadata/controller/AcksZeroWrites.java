package io.millrace.metadata.controller;

import io.millrace.peer.WireTags;
import java.time.Duration;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// Reports in a broker's heartbeats that it has recently stored records with `acks=0`, as an empty
/// tagged field. The controller then gives it Kafka's session. Those producers never retry, so
/// fencing a paused leader would lose all that they send during the pause.
public final class AcksZeroWrites {
  private static final long RECENT_NANOS = Duration.ofMinutes(5).toNanos();

  private volatile boolean written;

  // Changed only by the loop that sends heartbeats.
  private volatile boolean recent;
  private long writtenNanos;

  /// Any thread.
  public void onWrite() {
    // Only the first write of an interval touches the shared cache line.
    if (!written) {
      written = true;
    }
  }

  /// Any thread.
  public boolean areRecent() {
    return recent;
  }

  public void attach(BrokerHeartbeatRequestData request, long nowNanos) {
    if (written) {
      written = false;
      writtenNanos = nowNanos;
      recent = true;
    } else if (nowNanos - writtenNanos > RECENT_NANOS) {
      recent = false;
    }
    if (recent) {
      request.unknownTaggedFields().add(new RawTaggedField(WireTags.ACKS_ZERO_WRITES, new byte[0]));
    }
  }

  static boolean areReported(BrokerHeartbeatRequestData request) {
    return request.unknownTaggedFields().stream()
        .anyMatch(field -> field.tag() == WireTags.ACKS_ZERO_WRITES);
  }
}
