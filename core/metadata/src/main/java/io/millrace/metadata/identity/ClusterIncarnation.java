package io.millrace.metadata.identity;

import io.millrace.peer.WireTags;
import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// The random id of one formation of a cluster. Cluster ids are not unique, because images and
/// charts reuse them. [Uuid#ZERO_UUID] means unknown: no active controller has supported it yet.
///
/// It is stored as a setting of broker -1, which no request can change. Kafka and earlier releases
/// keep unknown broker settings in their snapshots, so the id survives a rollback.
public final class ClusterIncarnation {
  public static final ConfigResource RESOURCE =
      new ConfigResource(ConfigResource.Type.BROKER, "-1");
  public static final String KEY = "cluster.incarnation.id";

  private ClusterIncarnation() {}

  public static Uuid of(MetadataImage image) {
    String id = image.configs().configMapForResource(RESOURCE).get(KEY);
    return id == null ? Uuid.ZERO_UUID : Uuid.fromString(id);
  }

  /// The id in the response to a [#request].
  public static Uuid of(DescribeClusterResponseData response) {
    for (RawTaggedField field : response.unknownTaggedFields()) {
      if (field.tag() == WireTags.CLUSTER_INCARNATION && field.size() == 2 * Long.BYTES) {
        return new ByteBufferAccessor(ByteBuffer.wrap(field.data())).readUuid();
      }
    }
    return Uuid.ZERO_UUID;
  }

  /// The count of [MetadataRestores] in the response to a [#request]; null if it has none.
  public static @Nullable Integer restores(DescribeClusterResponseData response) {
    for (RawTaggedField field : response.unknownTaggedFields()) {
      if (field.tag() == WireTags.METADATA_RESTORES && field.size() == Integer.BYTES) {
        return ByteBuffer.wrap(field.data()).getInt();
      }
    }
    return null;
  }

  /// Whether both are known and differ.
  public static boolean differ(Uuid first, Uuid second) {
    return isKnown(first) && isKnown(second) && !first.equals(second);
  }

  public static boolean isKnown(Uuid id) {
    return !id.equals(Uuid.ZERO_UUID);
  }

  /// A DescribeCluster request that also asks for the id.
  public static DescribeClusterRequestData request() {
    var request = new DescribeClusterRequestData();
    request
        .unknownTaggedFields()
        .add(new RawTaggedField(WireTags.CLUSTER_INCARNATION, new byte[0]));
    return request;
  }

  /// Adds the id to the response if the request asks for it.
  public static void describe(
      DescribeClusterRequestData request,
      DescribeClusterResponseData response,
      MetadataImage image) {
    if (request.unknownTaggedFields().stream()
        .anyMatch(field -> field.tag() == WireTags.CLUSTER_INCARNATION)) {
      ByteBuffer id = ByteBuffer.allocate(2 * Long.BYTES);
      new ByteBufferAccessor(id).writeUuid(of(image));
      response
          .unknownTaggedFields()
          .add(new RawTaggedField(WireTags.CLUSTER_INCARNATION, id.array()));
      ByteBuffer restores =
          ByteBuffer.allocate(Integer.BYTES).putInt(MetadataRestores.count(image));
      response
          .unknownTaggedFields()
          .add(new RawTaggedField(WireTags.METADATA_RESTORES, restores.array()));
    }
  }
}
