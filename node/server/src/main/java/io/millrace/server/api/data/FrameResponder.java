package io.millrace.server.api.data;

import io.millrace.network.request.connection.Answer;
import io.millrace.network.request.connection.Progress;
import io.millrace.network.request.connection.RequestChannel;
import io.millrace.network.request.connection.WireHeader;
import io.millrace.network.request.traffic.LoopTraffic;
import io.millrace.network.request.wire.MalformedRequestException;
import io.millrace.replication.frame.Fallback;
import io.millrace.replication.frame.FrameProtocolException;
import io.millrace.replication.frame.FrameStream;
import io.millrace.replication.frame.FrameWriter;
import io.millrace.replication.frame.Join;
import io.millrace.replication.frame.LeaderSlot;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.Clock;
import io.millrace.runtime.Connection;
import io.millrace.runtime.Invariant;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import java.nio.ByteBuffer;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Responds to the frame requests of one connection, which come one at a time. A request is parked
/// until a frame is due, its wait ends, or the next request arrives. Belongs to the connection's
/// loop.
final class FrameResponder extends Answer {

  /// High watermarks that no consumer waits for get a frame of their own after so long without one.
  private static final long IDLE_NANOS = 20_000_000L;

  private enum State {
    /// The request's first slice is executed, and more follow.
    SLICED,
    EXECUTING,
    PARKED,
    WRITING
  }

  private final RequestChannel connection;
  private final ClusterTopics topics;
  private final Authorization authorization;
  private final Clock clock;
  private final int followerId;
  private final long followerEpoch;
  private final FrameStream stream;
  private final Deadline deadline;

  /// Set for good by the first request that is not authorized.
  private boolean refused;

  private @Nullable Caller caller;
  private int correlationId;
  private long receivedNanos;
  private long maxWaitNanos;
  private State state = State.PARKED;

  /// @param first the stream's first request
  FrameResponder(
      RequestChannel connection,
      FetchRequest first,
      ClusterTopics topics,
      Authorization authorization,
      Clock clock) {
    this.connection = connection;
    this.topics = topics;
    this.authorization = authorization;
    this.clock = clock;
    this.followerId = first.replicaId();
    this.followerEpoch = first.replicaEpoch;
    Runnable wake = () -> connection.wake(this);
    this.stream =
        new FrameStream(
            this::join,
            () -> connection.context().mailbox().post(wake),
            connection.loop()::utilization,
            clock.nanos());
    this.deadline = new Deadline(connection.context(), wake);
    connection.whenClosed(this, this::close);
  }

  /// @param bytes hold the request
  void onRequest(WireHeader header, FetchRequest request, ByteBuffer bytes) {
    if (request.replicaId() != followerId || request.replicaEpoch != followerEpoch) {
      throw new MalformedRequestException("frame requests of two brokers on one connection");
    }
    caller = header.caller();
    correlationId = header.correlationId();
    receivedNanos = clock.nanos();
    maxWaitNanos = request.maxWaitMs * 1_000_000L;
    connection.enqueue(this);
    try {
      boolean executed =
          !authorize(request.mayFollow)
              || stream.onRequest(
                  bytes,
                  request.framesPosition,
                  request.framesLength,
                  request.maxBytes,
                  receivedNanos);
      state = executed ? State.PARKED : State.SLICED;
    } catch (FrameProtocolException e) {
      connection.closeMalformed(e.getMessage());
    }
    connection.wake(this);
  }

  @Override
  protected Progress tryComplete() {
    try {
      if (state == State.SLICED || (state == State.EXECUTING && !stream.executeSlice())) {
        state = State.EXECUTING;
        return Progress.YIELD;
      }
    } catch (FrameProtocolException e) {
      connection.closeMalformed(e.getMessage());
      return Progress.WAIT;
    }
    state = State.PARKED;
    long nowNanos = clock.nanos();
    long waitedNanos = nowNanos - receivedNanos;
    boolean idle = waitedNanos >= IDLE_NANOS;
    if (refused || waitedNanos >= maxWaitNanos || stream.isDue(idle, nowNanos)) {
      deadline.clear();
      return Progress.DONE;
    }
    long waitNanos = idle ? maxWaitNanos : Math.min(IDLE_NANOS, maxWaitNanos);
    deadline.set(stream.nextPollNanos(receivedNanos + waitNanos));
    return Progress.WAIT;
  }

  private boolean authorize(boolean allowed) {
    if (!refused && !allowed) {
      refused = true;
      stream.close();
    }
    return !refused;
  }

  private void join(Join join, LeaderSlot slot) {
    HostedTopic topic = topics.hosted().topic(join.topicId());
    Partition partition = topic == null ? null : topic.partition(join.partition());
    if (partition == null) {
      slot.evict(Fallback.ROLE_CHANGED);
    } else {
      partition.leaderFrames().join(followerId, followerEpoch, join, slot);
    }
  }

  @Override
  protected void onSuccessor() {
    maxWaitNanos = 0;
    connection.wake(this);
  }

  /// Authorizes again, since rights may end while a request is parked.
  @Override
  protected boolean encode(Connection out, int throttleMs) {
    boolean whole = true;
    if (state == State.WRITING) {
      whole = stream.writeSlice(out);
    } else if (!refused
        && authorize(
            authorization.allowsOnCluster(
                Invariant.present(caller, "caller"), AclOperation.CLUSTER_ACTION))) {
      int heldMicros = Math.clamp((clock.nanos() - receivedNanos) / 1_000, 0, Integer.MAX_VALUE);
      whole = stream.writeFrame(out, correlationId, heldMicros);
    } else {
      connection.context().traffic().onError(countedAs(), Errors.CLUSTER_AUTHORIZATION_FAILED);
      FrameWriter.writeError(out, correlationId, Errors.CLUSTER_AUTHORIZATION_FAILED);
    }
    state = whole ? State.PARKED : State.WRITING;
    return whole;
  }

  /// The stream ends with the connection, whether or not a request is parked.
  @Override
  protected void discard() {}

  private void close() {
    deadline.close();
    stream.close();
  }

  @Override
  protected boolean isExempt() {
    return !refused;
  }

  @Override
  protected short countedAs() {
    return LoopTraffic.FOLLOWER_FETCH;
  }
}
