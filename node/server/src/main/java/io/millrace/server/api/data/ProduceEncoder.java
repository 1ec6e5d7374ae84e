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
import io.millrace.network.request.connection.WireConnection;
import io.millrace.replication.hosted.LeaderHints;
import io.millrace.runtime.Connection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.jspecify.annotations.Nullable;

/// Writes a Produce response into the connection's output buffer.
final class ProduceEncoder {

  private static final short FIRST_WITH_LOG_START = 5;
  private static final short FIRST_WITH_RECORD_ERRORS = 8;

  /// KIP-951.
  private static final short FIRST_WITH_HINTS = 10;

  /// The tag of a partition's current leader.
  private static final int CURRENT_LEADER = 0;

  /// @param leaders by the partition's position in the response; null if it needs no hint
  private record Hints(LeaderHints source, LeaderHints.@Nullable Leader[] leaders) {}

  private ProduceEncoder() {}

  static void write(
      PendingProduce response,
      WireConnection connection,
      ClusterTopics topics,
      Connection out,
      int throttleMs) {
    short version = response.version();
    boolean flexible = version >= FIRST_FLEXIBLE_VERSION;
    Hints hints = needsHints(response) ? findLeaders(response, connection, topics) : null;
    int size = size(response, hints);
    ByteBuffer buffer = out.reserve(4 + size);
    buffer.putInt(size).putInt(response.correlationId());
    noTags(buffer, flexible);
    length(buffer, flexible, response.topicCount());
    int next = 0;
    for (int i = 0; i < response.topicCount(); i++) {
      PendingProduce.Topic topic = response.topic(i);
      if (version >= FIRST_TOPIC_ID_VERSION) {
        uuid(buffer, topic.id);
      } else {
        string(buffer, flexible, topic.name);
      }
      length(buffer, flexible, topic.end - next);
      for (; next < topic.end; next++) {
        ProducePartition partition = response.partition(next);
        if (partition.error() != Errors.NONE) {
          connection.context().traffic().onError(ApiKeys.PRODUCE.id, partition.error());
        }
        write(buffer, version, partition);
        if (hints != null && hints.leaders[next] instanceof LeaderHints.Leader leader) {
          buffer.put((byte) 1).put((byte) CURRENT_LEADER);
          buffer.put((byte) LeaderHintEncoder.LEADER_BYTES);
          LeaderHintEncoder.write(buffer, leader);
        } else {
          noTags(buffer, flexible);
        }
      }
      noTags(buffer, flexible);
    }
    buffer.putInt(throttleMs);
    if (hints != null) {
      LeaderHintEncoder.writeTags(buffer, hints.source.nodes(), 0);
    } else {
      noTags(buffer, flexible);
    }
    out.commit();
  }

  private static void write(ByteBuffer buffer, short version, ProducePartition partition) {
    boolean flexible = version >= FIRST_FLEXIBLE_VERSION;
    buffer.putInt(partition.index()).putShort(partition.error().code());
    buffer.putLong(partition.baseOffset()).putLong(partition.logAppendTimeMs());
    if (version >= FIRST_WITH_LOG_START) {
      buffer.putLong(partition.logStartOffset());
    }
    if (version >= FIRST_WITH_RECORD_ERRORS) {
      length(buffer, flexible, partition.recordErrors().size());
      for (int i = 0; i < partition.recordErrors().size(); i++) {
        RecordError error = partition.recordErrors().get(i);
        buffer.putInt(error.batchIndex());
        nullableString(buffer, flexible, utf8(error.message()));
        noTags(buffer, flexible);
      }
      nullableString(buffer, flexible, utf8(partition.message()));
    }
  }

  private static int size(PendingProduce response, @Nullable Hints hints) {
    short version = response.version();
    boolean flexible = version >= FIRST_FLEXIBLE_VERSION;
    int tags = flexible ? 1 : 0;
    int size = 4 + tags + sizeOfLength(flexible, response.topicCount()) + 4;
    size += hints != null ? LeaderHintEncoder.tagsSize(hints.source.nodes()) : tags;
    int next = 0;
    for (int i = 0; i < response.topicCount(); i++) {
      PendingProduce.Topic topic = response.topic(i);
      size += version >= FIRST_TOPIC_ID_VERSION ? 16 : sizeOfString(flexible, topic.name);
      size += sizeOfLength(flexible, topic.end - next) + tags;
      for (; next < topic.end; next++) {
        size += size(version, response.partition(next)) + tags;
        if (hints != null && hints.leaders[next] != null) {
          size += 2 + LeaderHintEncoder.LEADER_BYTES;
        }
      }
    }
    return size;
  }

  private static int size(short version, ProducePartition partition) {
    boolean flexible = version >= FIRST_FLEXIBLE_VERSION;
    int size = 4 + 2 + 8 + 8 + (version >= FIRST_WITH_LOG_START ? 8 : 0);
    if (version >= FIRST_WITH_RECORD_ERRORS) {
      size += sizeOfLength(flexible, partition.recordErrors().size());
      for (int i = 0; i < partition.recordErrors().size(); i++) {
        byte @Nullable [] message = utf8(partition.recordErrors().get(i).message());
        size += 4 + sizeOfNullableString(flexible, message) + (flexible ? 1 : 0);
      }
      size += sizeOfNullableString(flexible, utf8(partition.message()));
    }
    return size;
  }

  /// Only a client that has written to the wrong broker needs to know the leader.
  private static boolean needsHints(PendingProduce response) {
    for (int i = 0; response.version() >= FIRST_WITH_HINTS && i < response.partitionCount(); i++) {
      if (response.partition(i).error() == Errors.NOT_LEADER_OR_FOLLOWER) {
        return true;
      }
    }
    return false;
  }

  private static Hints findLeaders(
      PendingProduce response, WireConnection connection, ClusterTopics topics) {
    var source = new LeaderHints(topics.image(), topics.hosted(), connection.listener().name());
    var hints = new Hints(source, new LeaderHints.Leader[response.partitionCount()]);
    TopicsImage all = source.image().topics();
    int next = 0;
    for (int i = 0; i < response.topicCount(); i++) {
      PendingProduce.Topic topic = response.topic(i);
      TopicImage image =
          response.version() >= FIRST_TOPIC_ID_VERSION
              ? all.getTopic(topic.id)
              : all.getTopic(new String(topic.name, StandardCharsets.UTF_8));
      for (; next < topic.end; next++) {
        ProducePartition partition = response.partition(next);
        if (partition.error() == Errors.NOT_LEADER_OR_FOLLOWER) {
          hints.leaders[next] = source.leader(image, partition.index());
        }
      }
    }
    return hints;
  }

  private static void noTags(ByteBuffer buffer, boolean flexible) {
    if (flexible) {
      buffer.put((byte) 0);
    }
  }

  private static byte @Nullable [] utf8(@Nullable String text) {
    return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
  }
}
