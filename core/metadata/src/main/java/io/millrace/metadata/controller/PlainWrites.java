package io.millrace.metadata.controller;

import io.millrace.peer.WireTags;
import java.time.Duration;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// Reports in a broker's heartbeats that it has recently received writes without idempotence, as an
/// empty tagged field. The controller then gives it Kafka's session. Replacing a leader that is
/// only paused can lose, duplicate, reorder or fail such writes, where Kafka would merely delay
/// them.
public final class PlainWrites {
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
      request.unknownTaggedFields().add(new RawTaggedField(WireTags.PLAIN_WRITES, new byte[0]));
    }
  }

  static boolean areReported(BrokerHeartbeatRequestData request) {
    return request.unknownTaggedFields().stream()
        .anyMatch(field -> field.tag() == WireTags.PLAIN_WRITES);
  }
}
