package io.millrace.benchmark.floor;

import io.millrace.log.format.BatchHeader;
import io.millrace.toolkit.load.wire.Wire;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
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

  /// For a request that needs no response.
  static void apply(ByteBuf frame, NodeState state) throws IOException {
    append(frame, state, null, List.of());
  }

  /// A request with the same batch for each partition.
  static ByteBuf request(List<Replica> partitions, ByteBuffer batch) {
    Response request = Response.request(ApiKeys.PRODUCE).putLength(-1);
    ByteBuf out = request.bytes().writeShort(-1).writeInt(0); // acks, time-out
    request.putLength(partitions.size());
    for (Replica partition : partitions) {
      request.putTopic(partition.topicId(), 1);
      out.writeInt(partition.index());
      request.putLength(batch.remaining());
      out.writeBytes(batch.duplicate());
      request.putNoTags();
      request.putNoTags();
    }
    return request.end();
  }

  /// The partitions that a request adds to its producer's transaction.
  record Joining(long producerId, List<Replica> partitions) {}

  /// Returns null if there are none. A partition is returned only once per transaction.
  static @Nullable Joining join(ByteBuf frame, NodeState state) {
    ByteBuffer in = Request.body(frame, WIRE);
    int transactionalIdBytes = WIRE.length();
    if (transactionalIdBytes == 0) {
      return null;
    }
    WIRE.skip(transactionalIdBytes + Short.BYTES + Integer.BYTES);
    List<Replica> partitions = new ArrayList<>();
    long producerId = -1;
    for (int topics = WIRE.length(); topics > 0; topics--) {
      var topicId = new Uuid(in.getLong(), in.getLong());
      for (int left = WIRE.length(); left > 0; left--) {
        Replica replica = state.replica(topicId, in.getInt());
        int length = WIRE.length();
        producerId = BatchHeader.producerId(in, in.position());
        if (replica.join(BatchHeader.producerEpoch(in, in.position()))) {
          partitions.add(replica);
        }
        WIRE.skip(length).skipTags();
      }
      WIRE.skipTags();
    }
    return partitions.isEmpty() ? null : new Joining(producerId, partitions);
  }

  private static void append(
      ByteBuf frame, NodeState state, @Nullable Response response, List<Replica> appended)
      throws IOException {
    ByteBuffer in = Request.body(frame, WIRE);
    WIRE.skipString(); // transactional id
    boolean isSynced = in.getShort() == -1; // acks
    WIRE.skip(Integer.BYTES); // time-out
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
        ByteBuffer batch = in.slice(in.position(), length);
        long offset = replica.append(batch);
        if (isSynced) {
          state.journal().add(replica, batch.rewind());
        }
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
