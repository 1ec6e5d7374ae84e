package io.millrace.server.api.data;

import io.millrace.metadata.peer.WireTags;
import io.millrace.network.request.wire.WireReader;
import io.millrace.replication.follower.Pipelining;
import io.millrace.replication.partition.ReadRequest.Isolation;
import io.millrace.replication.session.FetchParams;
import io.millrace.replication.session.PartitionData;
import io.millrace.replication.session.PartitionKey;
import io.millrace.runtime.Invariant;
import io.millrace.security.Authorization;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;

/// A Fetch request, versions 4 to 18, decoded by hand. Reused for each request of a connection.
///
/// The partitions stay in the receive buffer. [#read] validates them, so that a malformed request
/// changes no session, and [#visitPartitions] decodes them before the handler returns.
final class FetchRequest implements FetchParams {

  private static final int CONSUMER = -1;
  private static final int REPLICA_STATE_TAG = 1;

  /// KIP-392.
  private static final short FIRST_SERVED_BY_FOLLOWERS = 11;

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

  private int replicaId;
  private boolean readCommitted;
  private boolean pipelining;
  private int sessionId;
  private int sessionEpoch;
  private int partitionCount;

  private @Nullable WireReader source;
  private int topicsPosition;
  private int topicsLength;

  private final PartitionKey key = new PartitionKey();
  private final PartitionData data = new PartitionData();
  private String lastTopic = "";

  boolean flexible() {
    return version >= 12;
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
    replicaEpoch = -1;
    pipelining = false;
    framesPosition = -1;
    partitionCount = 0;
    replicaId = version < 15 ? in.int32() : CONSUMER;
    maxWaitMs = in.int32();
    minBytes = in.int32();
    maxBytes = in.int32();
    readCommitted = in.int8() == 1;
    sessionId = version >= 7 ? in.int32() : FetchMetadata.INVALID_SESSION_ID;
    sessionEpoch = version >= 7 ? in.int32() : FetchMetadata.FINAL_EPOCH;
    source = in;
    topicsPosition = in.position();
    readTopics(in, null);
    topicsLength = in.position() - topicsPosition;
    rackId = version >= 11 ? readString(in, rackId) : "";
    if (flexible()) {
      readTags(in);
    }
  }

  @Override
  public void visitPartitions(Visitor visitor) {
    WireReader in = Invariant.present(source, "request");
    readTopics(in.reset(in.bytes(), topicsPosition, topicsLength), visitor);
  }

  /// @param visitor null to validate only
  private void readTopics(WireReader in, @Nullable Visitor visitor) {
    for (int topics = in.arrayLength(flexible(), 5); topics > 0; topics--) {
      readTopic(in, visitor != null);
      for (int n = in.arrayLength(flexible(), 16); n > 0; n--) {
        readPartition(in);
        if (visitor == null) {
          partitionCount++;
        } else {
          visitor.onPartition(key, data);
        }
      }
      skipTags(in);
    }
    for (int topics = version >= 7 ? in.arrayLength(flexible(), 5) : 0; topics > 0; topics--) {
      readTopic(in, visitor != null);
      for (int n = in.arrayLength(flexible(), 4); n > 0; n--) {
        key.setIndex(in.int32());
        if (visitor != null) {
          visitor.onForgotten(key);
        }
      }
      skipTags(in);
    }
  }

  private void readTopic(WireReader in, boolean needsName) {
    if (usesTopicIds()) {
      key.setTopicId(in.int64(), in.int64());
    } else if (needsName) {
      lastTopic = readString(in, lastTopic);
      key.setTopic(lastTopic);
    } else {
      in.skipNullableString(flexible());
    }
  }

  private void readPartition(WireReader in) {
    key.setIndex(in.int32());
    data.currentLeaderEpoch = version >= 9 ? in.int32() : -1;
    data.fetchOffset = in.int64();
    data.lastFetchedEpoch = version >= 12 ? in.int32() : -1;
    data.logStartOffset = version >= 5 ? in.int64() : -1;
    data.maxBytes = in.int32();
    data.continues = false;
    for (int n = flexible() ? in.taggedFields() : 0; n > 0; n--) {
      data.continues |= in.unsignedVarint() == Pipelining.TAG;
      in.skip(in.unsignedVarint());
    }
  }

  /// Returns `expected` itself if the field equals it, and an empty string for null.
  private String readString(WireReader in, String expected) {
    int length = Math.max(0, in.length(flexible(), 2));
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

  private void skipTags(WireReader in) {
    if (flexible()) {
      in.skipTaggedFields();
    }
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
