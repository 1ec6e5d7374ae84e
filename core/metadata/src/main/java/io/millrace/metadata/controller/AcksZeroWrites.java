package io.millrace.metadata.controller;

import io.millrace.peer.WireTags;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// Reports in a broker's heartbeats that it has recently stored records with `acks=0`, as an empty
/// tagged field. The controller then gives it Kafka's session. Those producers never retry, so
/// fencing a paused leader would lose all that they send during the pause.
public final class AcksZeroWrites {
  /// Five minutes with the default interval.
  private static final int HEARTBEATS = 600;

  private volatile boolean written;

  /// Changed only by the loop that sends heartbeats.
  private volatile int heartbeatsLeft;

  /// Any thread.
  public void onWrite() {
    // Only the first write of an interval touches the shared cache line.
    if (!written) {
      written = true;
    }
  }

  /// Any thread.
  public boolean areRecent() {
    return heartbeatsLeft > 0;
  }

  public void attach(BrokerHeartbeatRequestData request) {
    if (written) {
      written = false;
      heartbeatsLeft = HEARTBEATS;
    }
    if (heartbeatsLeft > 0) {
      heartbeatsLeft--;
      request.unknownTaggedFields().add(new RawTaggedField(WireTags.ACKS_ZERO_WRITES, new byte[0]));
    }
  }

  static boolean areReported(BrokerHeartbeatRequestData request) {
    return request.unknownTaggedFields().stream()
        .anyMatch(field -> field.tag() == WireTags.ACKS_ZERO_WRITES);
  }
}
