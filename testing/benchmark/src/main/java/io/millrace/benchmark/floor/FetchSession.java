package io.millrace.benchmark.floor;

import io.millrace.toolkit.load.wire.Wire;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;

/// The partitions of one topic that a connection fetches. A commit marks its subscriptions, so no
/// fetch visits a partition without records.
final class FetchSession {
  private static final int SESSION_ID = 1;
  private static final int BYTES_PER_PARTITION = 48;
  private static final int MAX_COPIED_BYTES = 16 << 10;
  private static final Wire WIRE = new Wire();

  private final Runnable onReady;
  private final Map<Replica, Subscription> subscriptions = new HashMap<>();

  /// Includes every subscription that has records.
  private final List<Subscription> marked = new ArrayList<>();

  private int correlationId;
  private int sessionId;
  private long deadlineNanos;
  private boolean isWaiting;
  private boolean isFull;
  private boolean isExpired;

  final class Subscription {
    private final Replica replica;
    private long offset;
    private int maxBytes;
    private int responseBytes;
    private boolean usesSendfile;
    private int responsePosition;
    private boolean isMarked;

    private Subscription(Replica replica) {
      this.replica = replica;
      replica.subscribe(this);
    }

    void onCommit() {
      mark();
      onReady.run();
    }

    private void mark() {
      if (!isMarked) {
        isMarked = true;
        marked.add(this);
      }
    }
  }

  /// @param onReady runs when a partition has new records
  FetchSession(Runnable onReady) {
    this.onReady = onReady;
  }

  void update(ByteBuf frame, NodeState state) {
    correlationId = Request.correlationId(frame);
    ByteBuffer in = Request.body(frame, WIRE);
    deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(in.getInt());
    WIRE.skip(3 * Integer.BYTES + 1); // least and most bytes, isolation level, session id
    int epoch = in.getInt();
    sessionId = epoch < 0 ? 0 : SESSION_ID;
    isFull = epoch <= 0;
    isWaiting = true;
    isExpired = false;
    if (isFull) {
      clear();
    }
    for (int topics = WIRE.length(); topics > 0; topics--) {
      var topicId = new Uuid(in.getLong(), in.getLong());
      for (int partitions = WIRE.length(); partitions > 0; partitions--) {
        Subscription subscription =
            subscriptions.computeIfAbsent(state.replica(topicId, in.getInt()), Subscription::new);
        WIRE.skip(Integer.BYTES); // leader epoch
        subscription.offset = in.getLong();
        WIRE.skip(Integer.BYTES + Long.BYTES); // last fetched epoch, log start offset
        subscription.maxBytes = in.getInt();
        subscription.mark();
        WIRE.skipTags();
      }
      WIRE.skipTags();
    }
    for (int topics = WIRE.length(); topics > 0; topics--) {
      var topicId = new Uuid(in.getLong(), in.getLong());
      for (int partitions = WIRE.length(); partitions > 0; partitions--) {
        if (subscriptions.remove(state.replica(topicId, in.getInt()))
            instanceof Subscription gone) {
          gone.replica.unsubscribe(gone);
          marked.remove(gone);
        }
      }
      WIRE.skipTags();
    }
  }

  void clear() {
    subscriptions.forEach(Replica::unsubscribe);
    subscriptions.clear();
    marked.clear();
  }

  /// Returns whether a fetch has waited long enough.
  boolean expire(long nowNanos) {
    isExpired = isWaiting && nowNanos - deadlineNanos >= 0;
    return isExpired;
  }

  /// Returns whether a fetch was waiting.
  boolean endWait() {
    isExpired = isWaiting;
    return isExpired;
  }

  /// The response to a full request names every partition, and does not wait.
  boolean canRespond() {
    if (!isFull) {
      int kept = 0;
      for (Subscription subscription : marked) {
        subscription.isMarked = subscription.offset < subscription.replica.highWatermark();
        if (subscription.isMarked) {
          marked.set(kept++, subscription);
        }
      }
      while (marked.size() > kept) {
        marked.removeLast();
      }
    }
    return isFull || isExpired || !marked.isEmpty();
  }

  /// Large reads leave by `sendfile`, unless they must be encrypted.
  void respond(Channel channel) {
    isWaiting = false;
    int size = 0;
    int fileBytes = 0;
    for (Subscription each : marked) {
      each.responseBytes = each.replica.readableBytes(each.offset, each.maxBytes);
      each.usesSendfile =
          each.responseBytes > MAX_COPIED_BYTES && channel.pipeline().get(SslHandler.class) == null;
      size += BYTES_PER_PARTITION + each.responseBytes;
      fileBytes += each.usesSendfile ? each.responseBytes : 0;
    }
    ByteBuf out = encode(size - fileBytes);
    out.setInt(0, out.getInt(0) + fileBytes);
    for (Subscription each : marked) {
      if (each.usesSendfile) {
        channel.write(
            out.readRetainedSlice(each.responsePosition - out.readerIndex()),
            channel.voidPromise());
        channel.write(each.replica.region(each.offset, each.responseBytes), channel.voidPromise());
      }
    }
    channel.write(out, channel.voidPromise());
  }

  private ByteBuf encode(int size) {
    var response = new Response(correlationId, size);
    ByteBuf out = response.bytes().writeInt(0).writeShort(0).writeInt(sessionId);
    if (marked.isEmpty()) {
      return response.putLength(0).end();
    }
    response.putLength(1).putTopic(marked.getFirst().replica.topicId(), marked.size());
    for (Subscription subscription : marked) {
      Replica replica = subscription.replica;
      out.writeInt(replica.index()).writeShort(0).writeLong(replica.highWatermark());
      out.writeLong(replica.highWatermark()).writeLong(0); // last stable and log start offsets
      response.putLength(-1); // aborted transactions
      out.writeInt(-1); // preferred read replica
      response.putLength(subscription.responseBytes);
      subscription.responsePosition = out.writerIndex();
      if (!subscription.usesSendfile) {
        replica.read(subscription.offset, subscription.maxBytes, out);
      }
      response.putNoTags();
    }
    response.putNoTags();
    return response.end();
  }
}
