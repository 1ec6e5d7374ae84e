package io.millrace.server.api.data;

import static io.millrace.network.request.wire.WireWriter.length;
import static io.millrace.network.request.wire.WireWriter.sizeOfLength;
import static io.millrace.network.request.wire.WireWriter.sizeOfString;
import static io.millrace.network.request.wire.WireWriter.sizeOfUnsignedVarint;
import static io.millrace.network.request.wire.WireWriter.string;
import static io.millrace.network.request.wire.WireWriter.unsignedVarint;

import io.millrace.log.epoch.EpochEnd;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.network.request.connection.RequestChannel;
import io.millrace.network.request.traffic.LoopTraffic;
import io.millrace.replication.follower.Pipelining;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.hosted.LeaderHints;
import io.millrace.replication.partition.ReadResult;
import io.millrace.replication.session.FetchContext;
import io.millrace.replication.session.FetchPartition;
import io.millrace.replication.session.PartitionKey;
import io.millrace.runtime.Clock;
import io.millrace.runtime.Connection;
import io.millrace.runtime.FileSlice;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Writes a Fetch response, versions 4 to 18: the fields go to the connection's output, the records
/// between them as file slices. Reused for each request of a connection.
///
/// One pass over the partitions finds the response's size, and a second one writes them. Both work
/// in slices.
final class FetchEncoder {

  /// Tag 0 of a partition: epoch and end offset of where the reader's log leaves the leader's.
  private static final int DIVERGING = 0;

  private static final int DIVERGING_BYTES = 4 + 8 + 1;

  /// Tag 1 of a partition.
  private static final int CURRENT_LEADER = 1;

  /// The tag and the length of a [Pipelining] field.
  private static final int PIPELINING_HEAD_BYTES = sizeOfUnsignedVarint(Pipelining.TAG) + 1;

  /// KIP-951.
  private static final short FIRST_WITH_HINTS = 16;

  private static final LeaderHints.@Nullable Leader[] NO_LEADERS = {};

  /// Partitions of one pass in one turn.
  private static final int SLICE = 256;

  private final FetchRequest request;
  private final FetchContext context;
  private final ClusterTopics topics;
  private final ListenerName listener;
  private final LoopTraffic traffic;
  private final Clock clock;

  // Of the response that is being encoded.
  private List<FetchPartition> partitions = List.of();
  private boolean flexible;
  private short version;
  private int correlationId;
  private int throttleMs;
  private int heldMicros;
  private long beginNanos;
  private int topicCount;
  private long topicsSize;
  private int measured;
  private int written;
  private int topicEnd;
  private @Nullable LeaderHints hints;

  /// The leader hint of each partition; empty if none has one.
  private LeaderHints.@Nullable Leader[] leaders = NO_LEADERS;

  FetchEncoder(
      FetchRequest request,
      FetchContext context,
      ClusterTopics topics,
      RequestChannel connection,
      Clock clock) {
    this.request = request;
    this.context = context;
    this.topics = topics;
    this.listener = connection.listener().name();
    this.traffic = connection.context().traffic();
    this.clock = clock;
  }

  /// @param heldMicros -1 unless the session is pipelined
  void begin(int correlationId, int throttleMs, int heldMicros, long nowNanos) {
    this.correlationId = correlationId;
    this.throttleMs = throttleMs;
    this.heldMicros = heldMicros;
    beginNanos = nowNanos;
    partitions = context.beginResponse(request.replicaId());
    flexible = request.flexible();
    version = request.version;
    topicCount = 0;
    topicsSize = 0;
    measured = 0;
    written = 0;
    topicEnd = 0;
  }

  /// Takes the records out of the partitions' results.
  ///
  /// @return whether the response is complete
  boolean encodeSlice(Connection out) {
    int count = partitions.size();
    for (int end = Math.min(count, measured + SLICE); measured < end; measured++) {
      measure(measured);
    }
    if (measured < count) {
      return false;
    }
    Collection<Node> nodes = hints == null ? List.of() : hints.nodes();
    int tagsSize = flexible ? LeaderHintEncoder.tagsSize(nodes) : 0;
    tagsSize += heldMicros < 0 ? 0 : PIPELINING_HEAD_BYTES + Integer.BYTES;
    if (written == 0) {
      encodeHead(out, topicsSize + tagsSize);
      topicEnd = 0;
    }
    for (int end = Math.min(count, written + SLICE); written < end; written++) {
      if (written == topicEnd) {
        topicEnd = endOfTopic(written);
        encodeTopicHead(out, written, topicEnd);
      }
      encodePartition(out, partitions.get(written), leader(written));
    }
    if (written < count) {
      return false;
    }
    if (flexible) {
      ByteBuffer tail = out.reserve(tagsSize);
      LeaderHintEncoder.writeTags(tail, nodes, heldMicros < 0 ? 0 : 1);
      if (heldMicros >= 0) {
        unsignedVarint(tail, Pipelining.TAG);
        tail.put((byte) Integer.BYTES).putInt(heldMicros);
      }
      out.commit();
    }
    partitions = List.of();
    leaders = NO_LEADERS;
    hints = null;
    return true;
  }

  /// Also counts an error, or samples the age of the records that a consumer receives.
  private void measure(int i) {
    if (i == topicEnd) {
      topicEnd = endOfTopic(i);
      topicCount++;
      topicsSize += topicHeadSize(i, topicEnd) + (flexible ? 1L : 0L);
    }
    ReadResult result = partitions.get(i).result();
    int bytes = result.bytes();
    if (result.error() != Errors.NONE) {
      onError(i, result.error());
    } else if (bytes > 0 && !request.fromFollower()) {
      double weight = traffic.deliveries().nextWeight(bytes, beginNanos);
      if (weight > 0 && result.slice() instanceof FileSlice records) {
        traffic.deliveries().sample(records, weight, clock.wallMs());
      }
    }
    topicsSize += (long) partitionHeadSize(result) + bytes + tagsSize(result, leader(i));
  }

  /// Looks up the leader of a partition that was requested from the wrong broker.
  private void onError(int i, Errors error) {
    traffic.onError(request.fromFollower() ? LoopTraffic.FOLLOWER_FETCH : ApiKeys.FETCH.id, error);
    if (version >= FIRST_WITH_HINTS
        && (error == Errors.NOT_LEADER_OR_FOLLOWER || error == Errors.FENCED_LEADER_EPOCH)) {
      if (hints == null) {
        hints = new LeaderHints(topics.image(), topics.hosted(), listener);
        leaders = new LeaderHints.@Nullable Leader[partitions.size()];
      }
      PartitionKey key = partitions.get(i).key();
      leaders[i] = hints.leader(hints.image().topics().getTopic(key.topicId()), key.index());
    }
  }

  private void encodeHead(Connection out, long restSize) {
    int headSize =
        4 + (flexible ? 1 : 0) + 4 + (version >= 7 ? 6 : 0) + sizeOfLength(flexible, topicCount);
    ByteBuffer head = out.reserve(4 + headSize);
    head.putInt(Math.toIntExact(headSize + restSize)).putInt(correlationId);
    if (flexible) {
      head.put((byte) 0);
    }
    head.putInt(throttleMs);
    if (version >= 7) {
      head.putShort(context.error().code()).putInt(context.sessionId());
    }
    length(head, flexible, topicCount);
    out.commit();
  }

  private LeaderHints.@Nullable Leader leader(int i) {
    return leaders.length == 0 ? null : leaders[i];
  }

  /// The index after the run of partitions of one topic that begins at `start`.
  private int endOfTopic(int start) {
    PartitionKey first = partitions.get(start).key();
    int end = start + 1;
    while (end < partitions.size() && first.hasSameTopic(partitions.get(end).key())) {
      end++;
    }
    return end;
  }

  private byte[] topicName(FetchPartition partition) {
    return partition.topic(topics.hosted()) instanceof HostedTopic hosted
        ? hosted.nameBytes()
        : String.valueOf(partition.key().topic()).getBytes(StandardCharsets.UTF_8);
  }

  private int topicHeadSize(int start, int end) {
    int topic =
        request.usesTopicIds() ? 16 : sizeOfString(flexible, topicName(partitions.get(start)));
    return topic + sizeOfLength(flexible, end - start);
  }

  private void encodeTopicHead(Connection out, int start, int end) {
    FetchPartition first = partitions.get(start);
    ByteBuffer head = out.reserve(topicHeadSize(start, end));
    if (request.usesTopicIds()) {
      head.putLong(first.key().topicIdHigh()).putLong(first.key().topicIdLow());
    } else {
      string(head, flexible, topicName(first));
    }
    length(head, flexible, end - start);
    out.commit();
  }

  private int partitionHeadSize(ReadResult result) {
    int size = 4 + 2 + 8 + 8 + (version >= 5 ? 8 : 0) + (version >= 11 ? 4 : 0);
    List<AbortedTransaction> aborted = result.aborted();
    size += sizeOfLength(flexible, aborted == null ? -1 : aborted.size());
    if (aborted != null) {
      size += aborted.size() * (8 + 8 + (flexible ? 1 : 0));
    }
    return size + sizeOfLength(flexible, result.bytes());
  }

  private int tagsSize(ReadResult result, LeaderHints.@Nullable Leader leader) {
    if (!flexible) {
      return 0;
    }
    int size = 1;
    if (result.readOffset() >= 0) {
      size += PIPELINING_HEAD_BYTES + 2 * Long.BYTES;
    }
    if (result.diverging() != null) {
      size += 1 + sizeOfUnsignedVarint(DIVERGING_BYTES) + DIVERGING_BYTES;
    }
    if (leader != null) {
      size +=
          1 + sizeOfUnsignedVarint(LeaderHintEncoder.LEADER_BYTES) + LeaderHintEncoder.LEADER_BYTES;
    }
    return size;
  }

  private void encodePartition(
      Connection out, FetchPartition partition, LeaderHints.@Nullable Leader leader) {
    ReadResult result = partition.result();
    ByteBuffer head = out.reserve(partitionHeadSize(result));
    head.putInt(partition.key().index()).putShort(error(result).code());
    head.putLong(result.reportedHighWatermark()).putLong(result.reportedStableOffset());
    if (version >= 5) {
      head.putLong(result.logStartOffset());
    }
    encodeAborted(head, result.aborted());
    if (version >= 11) {
      head.putInt(result.preferredReplica());
    }
    length(head, flexible, result.bytes());
    out.commit();
    result.transferTo(out);
    if (flexible) {
      encodeTags(out, result, leader);
    }
  }

  /// Clients of versions up to 5 do not know KAFKA_STORAGE_ERROR.
  private Errors error(ReadResult result) {
    return version <= 5 && result.error() == Errors.KAFKA_STORAGE_ERROR
        ? Errors.NOT_LEADER_OR_FOLLOWER
        : result.error();
  }

  private void encodeAborted(ByteBuffer head, @Nullable List<AbortedTransaction> aborted) {
    if (aborted == null) {
      length(head, flexible, -1);
      return;
    }
    length(head, flexible, aborted.size());
    for (int i = 0; i < aborted.size(); i++) {
      AbortedTransaction transaction = aborted.get(i);
      head.putLong(transaction.producerId()).putLong(transaction.firstOffset());
      if (flexible) {
        head.put((byte) 0);
      }
    }
  }

  private void encodeTags(Connection out, ReadResult result, LeaderHints.@Nullable Leader leader) {
    EpochEnd diverging = result.diverging();
    boolean endsTopic = written + 1 == topicEnd;
    ByteBuffer tags = out.reserve(tagsSize(result, leader) + (endsTopic ? 1 : 0));
    boolean pipelined = result.readOffset() >= 0;
    tags.put((byte) ((diverging == null ? 0 : 1) + (leader == null ? 0 : 1) + (pipelined ? 1 : 0)));
    if (diverging != null) {
      tags.put((byte) DIVERGING);
      unsignedVarint(tags, DIVERGING_BYTES);
      tags.putInt(diverging.epoch()).putLong(diverging.endOffset()).put((byte) 0);
    }
    if (leader != null) {
      tags.put((byte) CURRENT_LEADER);
      unsignedVarint(tags, LeaderHintEncoder.LEADER_BYTES);
      LeaderHintEncoder.write(tags, leader);
    }
    if (pipelined) {
      unsignedVarint(tags, Pipelining.TAG);
      tags.put((byte) (2 * Long.BYTES));
      tags.putLong(result.readOffset()).putLong(result.nextOffset());
    }
    if (endsTopic) {
      tags.put((byte) 0);
    }
    out.commit();
  }
}
