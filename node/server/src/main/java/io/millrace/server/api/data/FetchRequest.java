package io.millrace.server.api.data;

import io.millrace.network.request.wire.WireReader;
import io.millrace.peer.WireTags;
import io.millrace.replication.follower.Pipelining;
import io.millrace.replication.partition.ReadRequest.Isolation;
import io.millrace.replication.session.FetchParams;
import io.millrace.replication.session.PartitionData;
import io.millrace.replication.session.PartitionKey;
import io.millrace.runtime.Invariant;
import io.millrace.security.Authorization;
import java.nio.ByteBuffer;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;

/// A Fetch request, versions 4 to 18, decoded by hand. Reused for each request of a connection.
///
/// The partitions stay in the receive buffer. [#read] validates them, so that a malformed request
/// changes no session, and [#visitPartitions] decodes them. Both work in slices.
final class FetchRequest implements FetchParams {

  private static final int CONSUMER = -1;
  private static final int REPLICA_STATE_TAG = 1;

  /// KIP-392.
  private static final short FIRST_SERVED_BY_FOLLOWERS = 11;

  /// Topics and partitions in one turn.
  private static final int SLICE = 1_024;

  short version;
  long replicaEpoch;
  int maxWaitMs;
  int minBytes;
  int maxBytes;

  /// Where the tagged field of a frame request lies in the connection's buffer; -1 without one.
  int framesPosition;

  int framesLength;

  /// The consumer's rack; empty for none.
  String rackId = "";

  // Set by the handler.

  /// Null unless the consumer may be sent to another replica.
  @Nullable ReplicaChoice replicaChoice;

  long authorizationVersion;

  /// Whether a follower had its permission when the request arrived.
  boolean mayFollow;

  private int replicaId;
  private boolean readCommitted;
  private boolean pipelining;
  private int sessionId;
  private int sessionEpoch;
  private int partitionCount;

  private @Nullable WireReader source;
  private boolean flexible;
  private boolean validated = true;

  /// The size of a partition's fixed fields after its index.
  private int positionBytes;

  // The request may move between slices, so places count back from its end.
  private int end;
  private int topicsFromEnd;
  private int nextFromEnd;

  private int arraysBegun;
  private int topicsLeft;
  private int partitionsLeft;

  private final PartitionKey key = new PartitionKey();
  private final PartitionData data = new PartitionData();
  private String lastTopic = "";

  boolean flexible() {
    return flexible;
  }

  @Override
  public boolean usesTopicIds() {
    return version >= 13;
  }

  @Override
  public int sessionId() {
    return sessionId;
  }

  @Override
  public int sessionEpoch() {
    return sessionEpoch;
  }

  @Override
  public int replicaId() {
    return replicaId;
  }

  @Override
  public Isolation isolation() {
    if (fromFollower()) {
      return Isolation.LOG_END;
    }
    return readCommitted ? Isolation.COMMITTED : Isolation.HIGH_WATERMARK;
  }

  @Override
  public boolean leaderOnly() {
    return fromFollower() || version < FIRST_SERVED_BY_FOLLOWERS;
  }

  @Override
  public boolean offersPipelining() {
    return pipelining;
  }

  @Override
  public long authorizationVersion() {
    return authorizationVersion;
  }

  @Override
  public boolean needsRefresh() {
    return replicaChoice != null || authorizationVersion == Authorization.UNSTEADY;
  }

  @Override
  public boolean hasPartitions() {
    return partitionCount > 0;
  }

  /// Without the forgotten ones.
  int partitionCount() {
    return partitionCount;
  }

  void read(WireReader in, short requestVersion) {
    version = requestVersion;
    flexible = version >= 12;
    positionBytes = 12 + (version >= 5 ? 8 : 0) + (version >= 9 ? 4 : 0) + (flexible ? 4 : 0);
    replicaEpoch = -1;
    pipelining = false;
    framesPosition = -1;
    partitionCount = 0;
    replicaId = version < 15 ? in.int32() : CONSUMER;
    ByteBuffer bytes = in.bytes();
    int at = in.take(version >= 7 ? 21 : 13);
    maxWaitMs = bytes.getInt(at);
    minBytes = bytes.getInt(at + 4);
    maxBytes = bytes.getInt(at + 8);
    readCommitted = bytes.get(at + 12) == 1;
    sessionId = version >= 7 ? bytes.getInt(at + 13) : FetchMetadata.INVALID_SESSION_ID;
    sessionEpoch = version >= 7 ? bytes.getInt(at + 17) : FetchMetadata.FINAL_EPOCH;
    topicsFromEnd = in.remaining();
    nextFromEnd = topicsFromEnd;
    validated = false;
    resume(in);
  }

  /// False while [#resume] must follow.
  boolean isValidated() {
    return validated;
  }

  /// Notes where the request lies now, and validates its next slice, if any.
  void resume(WireReader in) {
    source = in;
    end = in.position() + in.remaining();
    if (validated || !readSlice(in, null)) {
      return;
    }
    validated = true;
    rackId = version >= 11 ? readString(in, rackId) : "";
    if (flexible) {
      readTags(in);
    }
  }

  @Override
  public void visitPartitions(Visitor visitor) {
    readSlice(Invariant.present(source, "request"), visitor);
  }

  @Override
  public boolean hasMoreSlices() {
    return arraysBegun > 0;
  }

  /// Continues in the requested topics, and then in the forgotten ones.
  ///
  /// @param visitor null to validate only
  /// @return whether both arrays are read; the next call then starts again
  private boolean readSlice(WireReader in, @Nullable Visitor visitor) {
    in.reset(in.bytes(), end - nextFromEnd, nextFromEnd);
    int arrays = version >= 7 ? 2 : 1;
    for (int read = 0; partitionsLeft > 0 || topicsLeft > 0 || arraysBegun < arrays; read++) {
      if (read == SLICE) {
        nextFromEnd = in.remaining();
        return false;
      }
      if (partitionsLeft > 0) {
        partitionsLeft--;
        readEntry(in, visitor);
      } else if (topicsLeft > 0) {
        topicsLeft--;
        readTopic(in, visitor != null);
        partitionsLeft = in.arrayLength(flexible, arraysBegun == 1 ? 16 : 4);
      } else {
        arraysBegun++;
        topicsLeft = in.arrayLength(flexible, 5);
        continue;
      }
      if (partitionsLeft <= 0 && flexible) {
        in.skipTaggedFields();
      }
    }
    arraysBegun = 0;
    nextFromEnd = topicsFromEnd;
    return true;
  }

  private void readEntry(WireReader in, @Nullable Visitor visitor) {
    boolean requested = arraysBegun == 1;
    if (visitor == null) {
      skipEntry(in, requested);
      return;
    }
    key.setIndex(in.int32());
    if (requested) {
      readPartition(in);
      visitor.onPartition(key, data);
    } else {
      visitor.onForgotten(key);
    }
  }

  /// Any value of the fixed fields is valid, so validation does not decode them.
  private void skipEntry(WireReader in, boolean requested) {
    if (!requested) {
      in.skip(4);
      return;
    }
    partitionCount++;
    in.skip(4 + positionBytes);
    if (flexible) {
      in.skipTaggedFields();
    }
  }

  private void readTopic(WireReader in, boolean decodes) {
    if (usesTopicIds()) {
      if (decodes) {
        key.setTopicId(in.int64(), in.int64());
      } else {
        in.skip(16);
      }
    } else if (decodes) {
      lastTopic = readString(in, lastTopic);
      key.setTopic(lastTopic);
    } else {
      in.skipNullableString(flexible);
    }
  }

  private void readPartition(WireReader in) {
    ByteBuffer bytes = in.bytes();
    int at = in.take(positionBytes);
    int offsetAt = version >= 9 ? at + 4 : at;
    data.currentLeaderEpoch = version >= 9 ? bytes.getInt(at) : -1;
    data.fetchOffset = bytes.getLong(offsetAt);
    data.lastFetchedEpoch = version >= 12 ? bytes.getInt(offsetAt + 8) : -1;
    data.logStartOffset = version >= 5 ? bytes.getLong(at + positionBytes - 12) : -1;
    data.maxBytes = bytes.getInt(at + positionBytes - 4);
    data.continues = false;
    for (int n = flexible ? in.taggedFields() : 0; n > 0; n--) {
      data.continues |= in.unsignedVarint() == Pipelining.TAG;
      in.skip(in.unsignedVarint());
    }
  }

  /// Returns `expected` itself if the field equals it, and an empty string for null.
  private String readString(WireReader in, String expected) {
    int length = Math.max(0, in.length(flexible, 2));
    boolean same = length == expected.length() && length <= in.remaining();
    for (int i = 0; same && i < length; i++) {
      same = in.bytes().get(in.position() + i) == expected.charAt(i);
    }
    if (!same) {
      return in.utf8(length);
    }
    in.skip(length);
    return expected;
  }

  private void readTags(WireReader in) {
    for (int n = in.taggedFields(); n > 0; n--) {
      int tag = in.unsignedVarint();
      int size = in.unsignedVarint();
      if (tag == REPLICA_STATE_TAG && version >= 15) {
        int before = in.remaining();
        replicaId = in.int32();
        replicaEpoch = in.int64();
        in.skipTaggedFields();
        in.skip(size - (before - in.remaining()));
      } else {
        pipelining |= tag == Pipelining.TAG;
        if (tag == WireTags.FRAMES && version >= 15) {
          framesPosition = in.position();
          framesLength = size;
        }
        in.skip(size);
      }
    }
  }
}
