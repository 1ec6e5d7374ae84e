package io.millrace.server.api.data;

import static io.millrace.network.request.wire.WireWriter.length;
import static io.millrace.network.request.wire.WireWriter.nullableString;
import static io.millrace.network.request.wire.WireWriter.sizeOfLength;
import static io.millrace.network.request.wire.WireWriter.sizeOfNullableString;
import static io.millrace.network.request.wire.WireWriter.sizeOfString;
import static io.millrace.network.request.wire.WireWriter.sizeOfUnsignedVarint;
import static io.millrace.network.request.wire.WireWriter.string;
import static io.millrace.network.request.wire.WireWriter.unsignedVarint;

import io.millrace.replication.hosted.LeaderHints;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;

/// Encodes [LeaderHints] as tagged fields of Produce and Fetch responses.
final class LeaderHintEncoder {

  /// Leader id, leader epoch, no tagged fields.
  static final int LEADER_BYTES = 4 + 4 + 1;

  /// Tag of `NodeEndpoints` in Produce and in Fetch responses.
  private static final int NODE_ENDPOINTS = 0;

  private LeaderHintEncoder() {}

  /// Size of the response's tagged fields.
  static int tagsSize(Collection<Node> nodes) {
    if (nodes.isEmpty()) {
      return 1;
    }
    int size = nodesSize(nodes);
    return 1 + sizeOfUnsignedVarint(NODE_ENDPOINTS) + sizeOfUnsignedVarint(size) + size;
  }

  private static int nodesSize(Collection<Node> nodes) {
    int size = sizeOfLength(true, nodes.size());
    for (Node node : nodes) {
      size += 4 + sizeOfString(true, utf8(node.host())) + 4;
      size += sizeOfNullableString(true, rack(node)) + 1;
    }
    return size;
  }

  /// Writes the response's tagged fields.
  ///
  /// @param following how many fields with higher tags the caller appends
  static void writeTags(ByteBuffer out, Collection<Node> nodes, int following) {
    unsignedVarint(out, following + (nodes.isEmpty() ? 0 : 1));
    if (nodes.isEmpty()) {
      return;
    }
    unsignedVarint(out, NODE_ENDPOINTS);
    unsignedVarint(out, nodesSize(nodes));
    length(out, true, nodes.size());
    for (Node node : nodes) {
      out.putInt(node.id());
      string(out, true, utf8(node.host()));
      out.putInt(node.port());
      nullableString(out, true, rack(node));
      out.put((byte) 0);
    }
  }

  /// Writes a partition's `CurrentLeader` without its tag.
  static void write(ByteBuffer out, LeaderHints.Leader leader) {
    out.putInt(leader.id()).putInt(leader.epoch()).put((byte) 0);
  }

  private static byte @Nullable [] rack(Node node) {
    return node.hasRack() ? utf8(node.rack()) : null;
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
