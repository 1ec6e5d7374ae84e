package io.millrace.server.api.metadata;

import static io.millrace.network.request.wire.WireWriter.sizeOfLength;
import static io.millrace.network.request.wire.WireWriter.sizeOfString;

import io.millrace.network.request.PreparedResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// A Metadata response whose topics are encoded already.
///
/// Kafka's class, which is the same on the wire, keeps topics in a hash table by their names. Many
/// ordinary names collide there: `topic-0` to `topic-14671` take an hour.
public final class MetadataAnswer implements PreparedResponse {

  private static final int FIRST_WITH_CONTROLLER = 1;
  private static final int FIRST_WITH_CLUSTER_ID = 2;
  private static final int FIRST_WITH_THROTTLE_TIME = 3;
  private static final int FIRST_WITH_OPERATIONS = 8;
  private static final int FIRST_FLEXIBLE = 9;
  private static final int LAST_WITH_OPERATIONS = 10;
  private static final int FIRST_WITH_ERROR = 13;

  private final List<MetadataResponseBroker> brokers = new ArrayList<>();
  private final byte[] clusterId;
  private final int controllerId;
  private final int operations;
  private final EncodedTopics topics;
  private int throttleTimeMs;

  /// @param operations what the client may do on the cluster, [EncodedTopics#NO_OPERATIONS] where
  ///   it has not asked
  MetadataAnswer(
      List<Node> brokers,
      String clusterId,
      int controllerId,
      int operations,
      EncodedTopics topics) {
    for (Node node : brokers) {
      this.brokers.add(
          new MetadataResponseBroker()
              .setNodeId(node.id())
              .setHost(node.host())
              .setPort(node.port())
              .setRack(node.rack()));
    }
    this.clusterId = clusterId.getBytes(StandardCharsets.UTF_8);
    this.controllerId = controllerId;
    this.operations = operations;
    this.topics = topics;
  }

  /// As Kafka's classes have it, by which all responses are told.
  public MetadataAnswer setThrottleTimeMs(int ms) {
    throttleTimeMs = ms;
    return this;
  }

  @Override
  public int sharedBytes() {
    return topics.sharedBytes();
  }

  @Override
  public void addSize(MessageSizeAccumulator size, ObjectSerializationCache cache, short version) {
    boolean compact = version >= FIRST_FLEXIBLE;
    size.addBytes(version >= FIRST_WITH_THROTTLE_TIME ? 4 : 0);
    size.addBytes(sizeOfLength(compact, brokers.size()));
    brokers.forEach(broker -> broker.addSize(size, cache, version));
    size.addBytes(version >= FIRST_WITH_CLUSTER_ID ? sizeOfString(compact, clusterId) : 0);
    size.addBytes(version >= FIRST_WITH_CONTROLLER ? 4 : 0);
    size.addBytes(topics.size());
    size.addBytes(hasOperations(version) ? 4 : 0);
    size.addBytes(version >= FIRST_WITH_ERROR ? 2 : 0);
    size.addBytes(compact ? 1 : 0);
  }

  @Override
  public void write(Writable out, ObjectSerializationCache cache, short version) {
    boolean compact = version >= FIRST_FLEXIBLE;
    if (version >= FIRST_WITH_THROTTLE_TIME) {
      out.writeInt(throttleTimeMs);
    }
    if (compact) {
      out.writeUnsignedVarint(brokers.size() + 1);
    } else {
      out.writeInt(brokers.size());
    }
    brokers.forEach(broker -> broker.write(out, cache, version));
    if (version >= FIRST_WITH_CLUSTER_ID) {
      if (compact) {
        out.writeUnsignedVarint(clusterId.length + 1);
      } else {
        out.writeShort((short) clusterId.length);
      }
      out.writeByteArray(clusterId);
    }
    if (version >= FIRST_WITH_CONTROLLER) {
      out.writeInt(controllerId);
    }
    topics.write(out);
    if (hasOperations(version)) {
      out.writeInt(operations);
    }
    if (version >= FIRST_WITH_ERROR) {
      out.writeShort((short) 0);
    }
    if (compact) {
      out.writeUnsignedVarint(0); // tagged fields
    }
  }

  private static boolean hasOperations(short version) {
    return version >= FIRST_WITH_OPERATIONS && version <= LAST_WITH_OPERATIONS;
  }

  @Override
  public short apiKey() {
    return ApiKeys.METADATA.id;
  }

  @Override
  public short lowestSupportedVersion() {
    return MetadataResponseData.LOWEST_SUPPORTED_VERSION;
  }

  @Override
  public short highestSupportedVersion() {
    return MetadataResponseData.HIGHEST_SUPPORTED_VERSION;
  }

  @Override
  public List<RawTaggedField> unknownTaggedFields() {
    return List.of();
  }

  @Override
  public void read(Readable readable, short version) {
    throw new UnsupportedOperationException("a response is only written");
  }

  @Override
  public Message duplicate() {
    throw new UnsupportedOperationException("a response is only written");
  }
}
