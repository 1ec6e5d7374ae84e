package io.millrace.linking.remote;

import io.millrace.peer.ResponseHandler;
import java.nio.ByteBuffer;
import java.util.Comparator;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// Parses Metadata responses, with each topic's partitions in the order of their indexes.
///
/// A link requests all topics several times a second, and they rarely change. A response with the
/// same bytes as the last one therefore yields the same message, which callers must not modify.
/// Confined to one connection loop.
final class MetadataParser {
  private record Parsed(short version, ByteBuffer bytes, MetadataResponseData message) {}

  /// The last response with topics.
  private @Nullable Parsed last;

  MetadataResponseData parse(short version, ByteBuffer body) {
    if (last != null && last.version == version && last.bytes.equals(body)) {
      return last.message;
    }
    ByteBuffer bytes = ByteBuffer.allocate(body.remaining()).put(body).flip();
    var message =
        (MetadataResponseData) ResponseHandler.read(ApiKeys.METADATA, version, bytes.duplicate());
    for (var topic : message.topics()) {
      topic.partitions().sort(Comparator.comparingInt(MetadataResponsePartition::partitionIndex));
    }
    if (!message.topics().isEmpty()) {
      last = new Parsed(version, bytes, message);
    }
    return message;
  }
}
