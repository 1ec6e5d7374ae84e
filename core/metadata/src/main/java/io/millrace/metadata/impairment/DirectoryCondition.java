package io.millrace.metadata.impairment;

import io.millrace.peer.WireTags;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// The condition of one log directory, in a tagged field of BrokerHeartbeat. A healthy broker omits
/// the field. The response repeats it with the controller's decision. Kafka and earlier releases
/// ignore it.
///
/// @param unavailable it hangs or is nearly full
/// @param exhausted it is unavailable, and has no space for the appends of followers
/// @param slow the controller's latest decision
/// @param sustainedMs its latency if that has been high for several seconds; otherwise 0
/// @param recentMs its current latency if that is unusual; otherwise 0
public record DirectoryCondition(
    Uuid id, boolean unavailable, boolean exhausted, boolean slow, int sustainedMs, int recentMs) {
  private static final int BYTES = 26;
  private static final int UNAVAILABLE = 1;
  private static final int EXHAUSTED = 2;

  public boolean isImpaired() {
    return unavailable || slow;
  }

  DirectoryCondition withSlow(boolean decision) {
    return new DirectoryCondition(id, unavailable, exhausted, decision, sustainedMs, recentMs);
  }

  public static void attach(List<DirectoryCondition> conditions, ApiMessage message) {
    if (conditions.stream()
        .noneMatch(it -> it.isImpaired() || it.sustainedMs > 0 || it.recentMs > 0)) {
      return;
    }
    ByteBuffer out = ByteBuffer.allocate(BYTES * conditions.size());
    for (DirectoryCondition it : conditions) {
      out.putLong(it.id.getMostSignificantBits()).putLong(it.id.getLeastSignificantBits());
      out.put((byte) (it.exhausted ? EXHAUSTED : it.unavailable ? UNAVAILABLE : 0));
      out.put((byte) (it.slow ? 1 : 0));
      out.putInt(it.sustainedMs).putInt(it.recentMs);
    }
    message
        .unknownTaggedFields()
        .add(new RawTaggedField(WireTags.DIRECTORY_CONDITION, out.array()));
  }

  public static List<DirectoryCondition> in(ApiMessage message) {
    List<DirectoryCondition> conditions = new ArrayList<>();
    for (RawTaggedField field : message.unknownTaggedFields()) {
      ByteBuffer in = ByteBuffer.wrap(field.data());
      while (field.tag() == WireTags.DIRECTORY_CONDITION && in.remaining() >= BYTES) {
        var id = new Uuid(in.getLong(), in.getLong());
        int state = in.get();
        conditions.add(
            new DirectoryCondition(
                id, state != 0, state == EXHAUSTED, in.get() != 0, in.getInt(), in.getInt()));
      }
    }
    return conditions;
  }
}
