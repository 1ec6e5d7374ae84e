package io.millrace.server.api.data;

import static io.millrace.network.request.wire.WireWriter.length;
import static io.millrace.network.request.wire.WireWriter.nullableString;
import static io.millrace.network.request.wire.WireWriter.sizeOfLength;
import static io.millrace.network.request.wire.WireWriter.sizeOfNullableString;
import static io.millrace.network.request.wire.WireWriter.sizeOfString;
import static io.millrace.network.request.wire.WireWriter.string;
import static io.millrace.network.request.wire.WireWriter.uuid;
import static io.millrace.server.api.data.ProduceHandler.FIRST_FLEXIBLE_VERSION;
import static io.millrace.server.api.data.ProduceHandler.FIRST_TOPIC_ID_VERSION;

import io.millrace.log.append.RecordError;
import io.millrace.network.request.connection.RequestChannel;
import io.millrace.replication.hosted.LeaderHints;
import io.millrace.runtime.Connection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.jspecify.annotations.Nullable;

/// Writes a Produce response into the connection's output. Reused for each response of a
/// connection.
///
/// One pass over the topics and partitions finds the size, and a second one writes them. A wide
/// response takes several turns for each, and is assembled on the heap.
final class ProduceEncoder {

  private static final short FIRST_WITH_LOG_START = 5;
  private static final short FIRST_WITH_RECORD_ERRORS = 8;

  /// KIP-951.
  private static final short FIRST_WITH_HINTS = 10;

  /// The tag of a partition's current leader.
  private static final int CURRENT_LEADER = 0;

  /// Topics and partitions of one pass in one turn.
  private static final int SLICE = 1_024;

  private final RequestChannel connection;
  private final ClusterTopics topics;

  // Of the current response.
  private short version;
  private boolean flexible;
  private int topicsSize;
  private @Nullable LeaderHints hints;

  /// Null during the first pass.
  private @Nullable ByteBuffer target;

  // The position in the current pass.
  private int nextTopic;
  private int nextPartition;
  private boolean inTopic;

  ProduceEncoder(RequestChannel connection, ClusterTopics topics) {
    this.connection = connection;
    this.topics = topics;
  }

  /// @return whether the response is complete
  boolean encodeSlice(PendingProduce response, Connection out, int throttleMs) {
    version = response.version();
    flexible = version >= FIRST_FLEXIBLE_VERSION;
    int topicCount = response.topicCount();
    boolean wide = topicCount + response.partitionCount() > SLICE;
    ByteBuffer buffer = target;
    if (buffer == null) {
      if (!visitSlice(response, null)) {
        return false;
      }
      int tags = flexible ? 1 : 0;
      int size = 4 + tags + sizeOfLength(flexible, topicCount) + topicsSize + 4;
      size += hints != null ? LeaderHintEncoder.tagsSize(hints.nodes()) : tags;
      buffer = wide ? ByteBuffer.allocate(4 + size) : out.reserve(4 + size);
      noTags(buffer.putInt(size).putInt(response.correlationId()));
      length(buffer, flexible, topicCount);
    }
    if (!visitSlice(response, buffer)) {
      target = buffer;
      return false;
    }
    buffer.putInt(throttleMs);
    if (hints != null) {
      LeaderHintEncoder.writeTags(buffer, hints.nodes(), 0);
    } else {
      noTags(buffer);
    }
    if (wide) {
      out.reserve(buffer.position()).put(buffer.flip());
    }
    out.commit();
    target = null;
    hints = null;
    topicsSize = 0;
    return true;
  }

  /// @param buffer null to add up the size
  /// @return whether the pass has ended
  private boolean visitSlice(PendingProduce response, @Nullable ByteBuffer buffer) {
    for (int visited = 0, count = response.topicCount(); nextTopic < count; visited++) {
      if (visited == SLICE) {
        return false;
      }
      PendingProduce.Topic topic = response.topic(nextTopic);
      if (!inTopic) {
        visitTopic(topic, buffer);
      } else if (buffer == null) {
        topicsSize += measure(topic, response.partition(nextPartition++));
      } else {
        write(buffer, response.partition(nextPartition++));
      }
      inTopic = nextPartition < topic.end;
      if (!inTopic) {
        nextTopic++;
        noTags(buffer);
      }
    }
    nextTopic = 0;
    nextPartition = 0;
    return true;
  }

  private void visitTopic(PendingProduce.Topic topic, @Nullable ByteBuffer buffer) {
    if (buffer == null) {
      topicsSize += version >= FIRST_TOPIC_ID_VERSION ? 16 : sizeOfString(flexible, topic.name);
      topicsSize += sizeOfLength(flexible, topic.end - nextPartition) + (flexible ? 1 : 0);
      return;
    }
    if (version >= FIRST_TOPIC_ID_VERSION) {
      uuid(buffer, topic.id);
    } else {
      string(buffer, flexible, topic.name);
    }
    length(buffer, flexible, topic.end - nextPartition);
  }

  /// Also counts an error, and finds the leader for a client that has written to the wrong broker.
  private int measure(PendingProduce.Topic topic, ProducePartition partition) {
    int tags = flexible ? 1 : 0;
    int size = 4 + 2 + 8 + 8 + (version >= FIRST_WITH_LOG_START ? 8 : 0) + tags;
    if (version >= FIRST_WITH_RECORD_ERRORS) {
      List<RecordError> errors = partition.recordErrors();
      size += sizeOfLength(flexible, errors.size());
      for (int i = 0; i < errors.size(); i++) {
        size += 4 + sizeOfNullableString(flexible, utf8(errors.get(i).message())) + tags;
      }
      size += sizeOfNullableString(flexible, utf8(partition.message()));
    }
    Errors error = partition.error();
    if (error != Errors.NONE) {
      connection.context().traffic().onError(ApiKeys.PRODUCE.id, error);
    }
    if (error == Errors.NOT_LEADER_OR_FOLLOWER && version >= FIRST_WITH_HINTS) {
      partition.setLeaderHint(findLeader(topic, partition.index()));
      size += 2 + LeaderHintEncoder.LEADER_BYTES;
    }
    return size;
  }

  private LeaderHints.Leader findLeader(PendingProduce.Topic topic, int index) {
    if (hints == null) {
      hints = new LeaderHints(topics.image(), topics.hosted(), connection.listener().name());
    }
    TopicsImage all = hints.image().topics();
    TopicImage image =
        version >= FIRST_TOPIC_ID_VERSION
            ? all.getTopic(topic.id)
            : all.getTopic(new String(topic.name, StandardCharsets.UTF_8));
    return hints.leader(image, index);
  }

  private void write(ByteBuffer buffer, ProducePartition partition) {
    buffer.putInt(partition.index()).putShort(partition.error().code());
    buffer.putLong(partition.baseOffset()).putLong(partition.logAppendTimeMs());
    if (version >= FIRST_WITH_LOG_START) {
      buffer.putLong(partition.logStartOffset());
    }
    if (version >= FIRST_WITH_RECORD_ERRORS) {
      List<RecordError> errors = partition.recordErrors();
      length(buffer, flexible, errors.size());
      for (int i = 0; i < errors.size(); i++) {
        buffer.putInt(errors.get(i).batchIndex());
        nullableString(buffer, flexible, utf8(errors.get(i).message()));
        noTags(buffer);
      }
      nullableString(buffer, flexible, utf8(partition.message()));
    }
    if (hints != null && partition.leaderHint() instanceof LeaderHints.Leader leader) {
      buffer.put((byte) 1).put((byte) CURRENT_LEADER).put((byte) LeaderHintEncoder.LEADER_BYTES);
      LeaderHintEncoder.write(buffer, leader);
    } else {
      noTags(buffer);
    }
  }

  private void noTags(@Nullable ByteBuffer buffer) {
    if (flexible && buffer != null) {
      buffer.put((byte) 0);
    }
  }

  private static byte @Nullable [] utf8(@Nullable String text) {
    return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
  }
}
