package io.millrace.benchmark.floor;

import io.millrace.toolkit.load.wire.Wire;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Writes the batches of a Produce request, which has one for each of its partitions.
final class Appends {
  private static final Wire WIRE = new Wire();

  private Appends() {}

  /// Returns the response, and adds the replicas to `appended`.
  static ByteBuf asLeader(ByteBuf frame, NodeState state, List<Replica> appended)
      throws IOException {
    var response = new Response(Request.correlationId(frame), 0);
    append(frame, state, response, appended);
    response.bytes().writeInt(0); // throttle time
    return response.end();
  }

  static void asFollower(ByteBuf frame, NodeState state) throws IOException {
    append(frame, state, null, List.of());
  }

  private static void append(
      ByteBuf frame, NodeState state, @Nullable Response response, List<Replica> appended)
      throws IOException {
    ByteBuffer in = Request.body(frame, WIRE);
    WIRE.skipString().skip(Short.BYTES + Integer.BYTES); // transactional id, acks, time-out
    int topics = WIRE.length();
    if (response != null) {
      response.putLength(topics);
    }
    for (; topics > 0; topics--) {
      var topicId = new Uuid(in.getLong(), in.getLong());
      int partitions = WIRE.length();
      if (response != null) {
        response.putTopic(topicId, partitions);
      }
      for (; partitions > 0; partitions--) {
        Replica replica = state.replica(topicId, in.getInt());
        int length = WIRE.length();
        long offset = replica.append(in.slice(in.position(), length));
        WIRE.skip(length).skipTags();
        if (response != null) {
          appended.add(replica);
          response.bytes().writeInt(replica.index()).writeShort(0).writeLong(offset);
          response.bytes().writeLong(-1).writeLong(0); // append time, log start offset
          response.putLength(0).putLength(-1).putNoTags(); // record errors, message
        }
      }
      WIRE.skipTags();
      if (response != null) {
        response.putNoTags();
      }
    }
  }
}
