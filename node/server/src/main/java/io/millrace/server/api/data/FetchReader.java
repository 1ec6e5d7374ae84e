package io.millrace.server.api.data;

import io.millrace.replication.follower.ImpairedFetch;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.ReadRequest;
import io.millrace.replication.partition.ReadResult;
import io.millrace.replication.session.FetchContext;
import io.millrace.replication.session.FetchPartition;
import io.millrace.replication.session.PartitionData;
import io.millrace.replication.session.PartitionKey;
import io.millrace.runtime.Invariant;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Authorizes and reads the partitions of a Fetch request within its byte limits (KIP-74), and
/// keeps the totals that decide whether it may respond. Reused for each request of a connection.
///
/// A pass begins with one of the `begin` methods, and lasts until [#readSlice] returns true.
final class FetchReader {

  /// Partitions in one turn.
  private static final int SLICE = 256;

  private final FetchRequest request;
  private final FetchContext context;
  private final ClusterTopics topics;
  private final Authorization authorization;
  private final AllowedTopics readable;
  private final ReadRequest read = new ReadRequest();

  private @Nullable Caller caller;
  private boolean follower;
  private boolean pipelined;
  private boolean mayFollow;
  private boolean firstPass;

  /// The partitions of the last pass. Only they can hold records.
  private List<FetchPartition> lastRead = List.of();

  /// The index of the next of them to read.
  private int next;

  // Totals over the request's partitions.
  private long bytes;
  private int loadingPartitions;
  private int skippedPartitions;
  private int remoteWaitMs;
  private boolean urgent;
  private boolean releasedRecords;

  FetchReader(
      FetchRequest request,
      FetchContext context,
      ClusterTopics topics,
      Authorization authorization,
      AllowedTopics readable) {
    this.request = request;
    this.context = context;
    this.topics = topics;
    this.authorization = authorization;
    this.readable = readable;
    read.cachedOnly = true;
    read.countsTraffic = false;
  }

  /// Begins the first pass of a request. Only this pass acknowledges a follower's fetch offsets.
  void begin(Caller client) {
    caller = client;
    pipelined =
        request.offersPipelining() && context.sessionId() != FetchMetadata.INVALID_SESSION_ID;
    follower = request.fromFollower();
    read.replicaId = request.replicaId();
    read.replicaEpoch = request.replicaEpoch;
    read.leaderOnly = request.leaderOnly();
    read.isolation = request.isolation();
    read.expired = false;
    firstPass = true;
    beginAll();
  }

  /// Brings all results up to date, and starts the totals again.
  void beginAll() {
    bytes = 0;
    loadingPartitions = 0;
    skippedPartitions = 0;
    remoteWaitMs = 0;
    urgent = false;
    releasedRecords = false;
    lastRead = context.partitions();
  }

  /// Begins the last pass of a request whose wait has ended.
  void beginExpired() {
    read.expired = true;
    beginAll();
  }

  /// Reads only the partitions that have changed, and corrects the totals.
  void beginChanged() {
    List<FetchPartition> changed = context.pollChanged();
    for (int i = 0; i < changed.size(); i++) {
      bytes -= changed.get(i).availableBytes();
      loadingPartitions -= changed.get(i).result().remoteWaitMs() > 0 ? 1 : 0;
    }
    Invariant.check(bytes >= 0 && loadingPartitions >= 0, "a delayed fetch has negative totals");
    // If these were all the released records, the new results are complete.
    releasedRecords = bytes > 0;
    lastRead = changed;
  }

  /// The request goes on waiting.
  void releaseRecords() {
    for (int i = 0; bytes > 0 && i < lastRead.size(); i++) {
      lastRead.get(i).releaseRecords();
    }
  }

  /// The request waits no longer. An idle connection must not keep an evicted session's memory.
  void end() {
    lastRead = List.of();
  }

  /// Whether [#beginChanged] has counted records that a response has to read again.
  boolean hasReleasedRecords() {
    return releasedRecords;
  }

  /// Whether the request may respond before its deadline.
  boolean isSatisfied() {
    return urgent
        || skippedPartitions == context.partitionCount()
        || (bytes >= request.minBytes && (bytes > 0 || loadingPartitions == 0));
  }

  /// How long to wait for records that are being loaded, even if the client wants no wait.
  int remoteWaitMs() {
    return bytes > 0 ? 0 : remoteWaitMs;
  }

  long bytes() {
    return bytes;
  }

  boolean isPipelined() {
    return pipelined;
  }

  /// @return whether the pass has ended
  boolean readSlice() {
    if (!lastRead.isEmpty()) {
      Caller client = Invariant.present(caller, "caller");
      mayFollow =
          follower
              && request.mayFollow
              && (firstPass || authorization.allowsOnCluster(client, AclOperation.CLUSTER_ACTION));
      TopicTable hosted = topics.hosted();
      for (int end = Math.min(lastRead.size(), next + SLICE); next < end; next++) {
        FetchPartition fetched = lastRead.get(next);
        read(fetched, fetched.topic(hosted), client);
        addToTotals(fetched);
      }
    }
    if (next < lastRead.size()) {
      return false;
    }
    next = 0;
    firstPass = false;
    return true;
  }

  private void addToTotals(FetchPartition fetched) {
    ReadResult result = fetched.result();
    bytes += result.bytes();
    if (result.remoteWaitMs() > 0) {
      loadingPartitions++;
      remoteWaitMs = Math.max(remoteWaitMs, result.remoteWaitMs());
    }
    if (isSkipped(result.error())) {
      skippedPartitions++;
      return;
    }
    urgent |=
        result.error() != Errors.NONE
            || result.more()
            || result.diverging() != null
            || result.preferredReplica() >= 0
            || (follower && context.isIncremental() && fetched.hasOffsetsForFollower());
  }

  /// As in Kafka, a request waits for its other partitions if one is forbidden or does not exist
  /// when the request arrives. Consumers repeat such a partition without a pause. Our followers do
  /// pause, and should learn at once that the leader does not know a new topic yet.
  private boolean isSkipped(Errors error) {
    return (error == Errors.TOPIC_AUTHORIZATION_FAILED
            || error == Errors.UNKNOWN_TOPIC_ID
            || error == Errors.UNKNOWN_TOPIC_OR_PARTITION)
        && firstPass
        && !(mayFollow && request.offersPipelining());
  }

  private void read(FetchPartition fetched, @Nullable HostedTopic topic, Caller client) {
    PartitionKey key = fetched.key();
    if (!isAuthorized(key, topic, client)) {
      fetched.refuse(Errors.TOPIC_AUTHORIZATION_FAILED);
      return;
    }
    Partition partition = topic == null ? null : topic.partition(key.index());
    if (partition == null) {
      fetched.refuse(topics.absent(key));
      return;
    }
    int preferred = preferredReplica(partition, fetched, client);
    if (preferred < 0 && fetched.isCurrent(partition)) {
      if (firstPass) {
        partition.countFetch();
      }
      return;
    }
    fillRead(fetched);
    read.offsetsOnly = preferred >= 0;
    fetched.read(partition, read);
    if (preferred >= 0 && fetched.result().error() == Errors.NONE) {
      fetched.result().preferReplica(preferred);
    }
  }

  private void fillRead(FetchPartition fetched) {
    PartitionData requested = fetched.requested();
    read.isProgress = follower && firstPass;
    read.currentLeaderEpoch = requested.currentLeaderEpoch;
    read.fetchOffset = requested.fetchOffset;
    read.lastFetchedEpoch = requested.lastFetchedEpoch;
    read.sentOffset = pipelined ? fetched.sentOffset() : -1;
    read.followerLogStart = ImpairedFetch.logStartOffset(requested.logStartOffset);
    read.followerImpaired = follower && ImpairedFetch.isMarked(requested.logStartOffset);
    read.followerPaused = read.followerImpaired && requested.maxBytes == ImpairedFetch.PAUSED_BYTES;
    read.maxBytes = (int) Math.max(0, Math.min(requested.maxBytes, request.maxBytes - bytes));
    read.minOneBatch = bytes == 0;
  }

  /// Checked in each pass, because a permission can be revoked while the request waits.
  private boolean isAuthorized(PartitionKey key, @Nullable HostedTopic topic, Caller client) {
    if (follower) {
      return mayFollow;
    }
    if (topic != null) {
      return readable.allows(authorization, client, topic.name());
    }
    // An id that does not exist has no ACLs.
    String name = key.topic() != null ? key.topic() : topics.nameOf(key.topicId());
    return name == null
        || authorization.allows(client, AclOperation.READ, ResourceType.TOPIC, name);
  }

  /// The replica that the consumer should read from instead (KIP-392), or -1.
  private int preferredReplica(Partition partition, FetchPartition fetched, Caller client) {
    ReplicaChoice choice = request.replicaChoice;
    return choice == null || !partition.isLeader()
        ? -1
        : choice.preferred(partition, fetched.requested().fetchOffset, request.rackId, client);
  }
}
