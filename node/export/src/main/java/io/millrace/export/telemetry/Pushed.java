package io.millrace.export.telemetry;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.server.telemetry.ClientTelemetryContext;
import org.apache.kafka.server.telemetry.ClientTelemetryPayload;
import org.apache.kafka.shaded.com.google.protobuf.CodedInputStream;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.Descriptor;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.FieldDescriptor;
import org.apache.kafka.shaded.com.google.protobuf.WireFormat;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.AnyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;

/// What a client pushed, and who it is: clients leave that to the broker.
final class Pushed {

  private static final int MAX_DEPTH = 32;

  /// The parser keeps an unknown field in a map entry with several lists.
  private static final int UNKNOWN_FIELD_WEIGHT = 6;

  private Pushed() {}

  /// The client, by the names that KIP-714 recommends.
  static Map<String, String> client(
      ClientTelemetryContext context, ClientTelemetryPayload payload) {
    Map<String, String> client = new LinkedHashMap<>();
    var request = context.authorizableRequestContext();
    client.put("client_id", request.clientId());
    client.put("client_instance_id", payload.clientInstanceId().toString());
    client.put("client_source_address", request.clientAddress().getHostAddress());
    client.put("principal", request.principal().toString());
    if (request instanceof RequestContext known) {
      client.put("client_software_name", known.clientInformation.softwareName());
      client.put("client_software_version", known.clientInformation.softwareVersion());
    }
    return client;
  }

  /// @throws InvalidRequestException if the payload is malformed or would take too much heap
  static List<ResourceMetrics> metrics(ClientTelemetryPayload payload) {
    try {
      long fields =
          countFields(CodedInputStream.newInstance(payload.data()), MetricsData.getDescriptor(), 0);
      if (fields > TelemetryLimits.FIELDS_PER_PUSH) {
        throw new IOException("more than " + TelemetryLimits.FIELDS_PER_PUSH + " fields");
      }
      return MetricsData.parseFrom(payload.data()).getResourceMetricsList();
    } catch (IOException e) {
      throw new InvalidRequestException("Invalid client metrics: " + e.getMessage(), e);
    }
  }

  /// Walks the message without allocating it.
  private static long countFields(CodedInputStream in, Descriptor type, int depth)
      throws IOException {
    long count = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      int wireType = WireFormat.getTagWireType(tag);
      if (depth > MAX_DEPTH || wireType == WireFormat.WIRETYPE_START_GROUP) {
        throw new IOException("unsupported nesting");
      }
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      boolean known = field != null && field.getLiteType().getWireType() == wireType;
      count += known ? 1 : UNKNOWN_FIELD_WEIGHT;
      if (field != null && known && field.getType() == FieldDescriptor.Type.MESSAGE) {
        int outerLimit = in.pushLimit(in.readRawVarint32());
        count += countFields(in, field.getMessageType(), depth + 1);
        in.popLimit(outerLimit);
      } else {
        in.skipField(tag);
      }
    }
    return count;
  }

  /// The same metrics with the client among their attributes. Keys must be unique, and the broker's
  /// values replace the client's own.
  static Stream<ResourceMetrics> named(Map<String, String> client, List<ResourceMetrics> metrics) {
    List<KeyValue> attributes = new ArrayList<>();
    client.forEach((name, value) ->
        attributes.add(
            KeyValue.newBuilder()
                .setKey(name)
                .setValue(AnyValue.newBuilder().setStringValue(value))
                .build()));
    return metrics.stream()
        .filter(some -> some.getScopeMetricsCount() > 0)
        .map(some -> {
          ResourceMetrics.Builder whose = some.toBuilder();
          List<KeyValue> own =
              some.getResource().getAttributesList().stream()
                  .filter(attribute -> !client.containsKey(attribute.getKey()))
                  .toList();
          whose
              .getResourceBuilder()
              .clearAttributes()
              .addAllAttributes(own)
              .addAllAttributes(attributes);
          return whose.build();
        });
  }
}
