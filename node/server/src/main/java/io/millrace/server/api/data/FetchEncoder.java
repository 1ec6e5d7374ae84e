package io.millrace.server.api.data;

import static io.millrace.network.request.wire.WireWriter.length;
import static io.millrace.network.request.wire.WireWriter.sizeOfLength;
import static io.millrace.network.request.wire.WireWriter.sizeOfString;
import static io.millrace.network.request.wire.WireWriter.sizeOfUnsignedVarint;
import static io.millrace.network.request.wire.WireWriter.string;
import static io.millrace.network.request.wire.WireWriter.unsignedVarint;

import io.millrace.log.epoch.EpochEnd;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.replication.follower.Pipelining;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.hosted.LeaderHints;
import io.millrace.replication.partition.ReadResult;
import io.millrace.replication.session.FetchContext;
import io.millrace.replication.session.FetchPartition;
import io.millrace.replication.session.PartitionKey;
import io.millrace.runtime.Connection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Writes a Fetch response, versions 4 to 18: the fields go to the connection's output, the records
/// between them as file slices. Reused for each request of a connection.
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

  private final FetchRequest request;
  private final FetchContext context;
  private final ClusterTopics topics;
  private final ListenerName listener;

  // Of the response that is being encoded.
  private List<FetchPartition> partitions = List.of();
  private boolean flexible;
  private short version;

  /// The leader hint of each partition; empty if none has one.
  private LeaderHints.@Nullable Leader[] leaders = NO_LEADERS;

  FetchEncoder(
      FetchRequest request, FetchContext context, ClusterTopics topics, ListenerName listener) {
    this.request = request;
    this.context = context;
    this.topics = topics;
    this.listener = listener;
  }

  /// Takes the records out of the partitions' results.
  ///
  /// @param heldMicros -1 unless the session is pipelined
  void encode(
      Connection out,
      int correlationId,
      int throttleMs,
      List<FetchPartition> included,
      int heldMicros) {
    partitions = included;
    flexible = request.flexible();
    version = request.version;
    Collection<Node> nodes = findLeaders();
    int tagsSize = flexible ? LeaderHintEncoder.tagsSize(nodes) : 0;
    tagsSize += heldMicros < 0 ? 0 : PIPELINING_HEAD_BYTES + Integer.BYTES;
    int topicCount = 0;
    long topicsSize = 0;
    for (int start = 0, end; start < partitions.size(); start = end) {
      end = endOfTopic(start);
      topicCount++;
      topicsSize += topicSize(start, end);
    }
    int headSize =
        4 + (flexible ? 1 : 0) + 4 + (version >= 7 ? 6 : 0) + sizeOfLength(flexible, topicCount);

    ByteBuffer head = out.reserve(4 + headSize);
    head.putInt(Math.toIntExact(headSize + topicsSize + tagsSize)).putInt(correlationId);
    if (flexible) {
      head.put((byte) 0);
    }
    head.putInt(throttleMs);
    if (version >= 7) {
      head.putShort(context.error().code()).putInt(context.sessionId());
    }
    length(head, flexible, topicCount);
    out.commit();

    for (int start = 0, end; start < partitions.size(); start = end) {
      end = endOfTopic(start);
      encodeTopic(out, start, end);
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
  }

  /// Looks up the leaders of the partitions that were requested from the wrong broker.
  ///
  /// @return their endpoints
  private Collection<Node> findLeaders() {
    LeaderHints hints = null;
    for (int i = 0; version >= FIRST_WITH_HINTS && i < partitions.size(); i++) {
      Errors error = partitions.get(i).result().error();
      if (error == Errors.NOT_LEADER_OR_FOLLOWER || error == Errors.FENCED_LEADER_EPOCH) {
        if (hints == null) {
          hints = new LeaderHints(topics.image(), topics.hosted(), listener);
          leaders = new LeaderHints.@Nullable Leader[partitions.size()];
        }
        PartitionKey key = partitions.get(i).key();
        leaders[i] = hints.leader(hints.image().topics().getTopic(key.topicId()), key.index());
      }
    }
    return hints == null ? List.of() : hints.nodes();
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

  private long topicSize(int start, int end) {
    long size = topicHeadSize(start, end) + (flexible ? 1L : 0L);
    for (int i = start; i < end; i++) {
      ReadResult result = partitions.get(i).result();
      size += (long) partitionHeadSize(result) + result.bytes() + tagsSize(result, leader(i));
    }
    return size;
  }

  private void encodeTopic(Connection out, int start, int end) {
    FetchPartition first = partitions.get(start);
    ByteBuffer head = out.reserve(topicHeadSize(start, end));
    if (request.usesTopicIds()) {
      head.putLong(first.key().topicIdHigh()).putLong(first.key().topicIdLow());
    } else {
      string(head, flexible, topicName(first));
    }
    length(head, flexible, end - start);
    out.commit();
    for (int i = start; i < end; i++) {
      encodePartition(out, partitions.get(i), leader(i));
    }
    if (flexible) {
      out.reserve(1).put((byte) 0);
      out.commit();
    }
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
    head.putLong(result.highWatermark()).putLong(result.lastStableOffset());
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
    ByteBuffer tags = out.reserve(tagsSize(result, leader));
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
    out.commit();
  }
}
