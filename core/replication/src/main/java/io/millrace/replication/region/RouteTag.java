package io.millrace.replication.region;

import io.millrace.peer.WireTags;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.Nullable;

/// Tagged field 10000 of a request that may be relayed: the components in order, big-endian. Kafka
/// and earlier releases ignore it.
///
/// @param senderEpoch the sender's broker epoch
/// @param sequence increases with each request of the sender
public record RouteTag(int target, int sender, long senderEpoch, long sequence) {
  private static final int BYTES = 2 * Integer.BYTES + 2 * Long.BYTES;

  /// Null if the request has no valid tag.
  public static @Nullable RouteTag of(ApiMessage request) {
    for (RawTaggedField field : request.unknownTaggedFields()) {
      if (field.tag() == WireTags.ROUTE && field.size() == BYTES) {
        ByteBuffer in = ByteBuffer.wrap(field.data());
        return new RouteTag(in.getInt(), in.getInt(), in.getLong(), in.getLong());
      }
    }
    return null;
  }

  /// @return the same request
  public ApiMessage addTo(ApiMessage request) {
    ByteBuffer out =
        ByteBuffer.allocate(BYTES)
            .putInt(target)
            .putInt(sender)
            .putLong(senderEpoch)
            .putLong(sequence);
    request.unknownTaggedFields().add(new RawTaggedField(WireTags.ROUTE, out.array()));
    return request;
  }

  /// Whether the same process sent this request before the other one.
  public boolean precedes(RouteTag other) {
    return senderEpoch == other.senderEpoch && sequence < other.sequence;
  }
}
