package io.millrace.export.otlp;

import io.millrace.export.delivery.HttpSender;
import io.millrace.export.delivery.SendResult;
import io.millrace.export.event.LogEvent;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.apache.kafka.shaded.com.google.protobuf.CodedInputStream;
import org.apache.kafka.shaded.com.google.protobuf.CodedOutputStream;
import org.apache.kafka.shaded.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.kafka.shaded.io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceRequest;
import org.apache.kafka.shaded.io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceResponse;
import org.apache.kafka.shaded.io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import org.apache.kafka.shaded.io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceResponse;
import org.apache.kafka.shaded.io.opentelemetry.proto.resource.v1.Resource;

/// Sends OTLP/HTTP export requests, and classifies the responses as the specification requires.
public final class OtlpClient {

  /// The specification forbids retrying any other status.
  private static final Set<Integer> RETRYABLE = Set.of(429, 502, 503, 504);

  /// `google.rpc.Status.message`: field 2, length-delimited.
  private static final int STATUS_MESSAGE_TAG = (2 << 3) | 2;

  private static final int MAX_REASON_CHARS = 300;

  private final HttpSender sender;
  private final Resource resource;

  private record PartialSuccess(long rejected, String message) {}

  @FunctionalInterface
  private interface ResponseParser {
    PartialSuccess parse(byte[] body) throws InvalidProtocolBufferException;
  }

  /// @param resource of the log records
  public OtlpClient(HttpSender sender, Resource resource) {
    this.sender = sender;
    this.resource = resource;
  }

  public SendResult<LogEvent> sendLogs(List<LogEvent> batch)
      throws IOException, InterruptedException {
    var request =
        ExportLogsServiceRequest.newBuilder().addResourceLogs(LogMessages.of(resource, batch));
    return post(
        "/v1/logs",
        request.build().toByteArray(),
        batch,
        body -> {
          var partial = ExportLogsServiceResponse.parseFrom(body).getPartialSuccess();
          return new PartialSuccess(partial.getRejectedLogRecords(), partial.getErrorMessage());
        });
  }

  /// @param batch serialized `ResourceMetrics` messages
  public SendResult<byte[]> sendMetrics(List<byte[]> batch)
      throws IOException, InterruptedException {
    int field = ExportMetricsServiceRequest.RESOURCE_METRICS_FIELD_NUMBER;
    int size =
        batch.stream().mapToInt(item -> CodedOutputStream.computeByteArraySize(field, item)).sum();
    byte[] request = new byte[size];
    CodedOutputStream out = CodedOutputStream.newInstance(request);
    for (byte[] item : batch) {
      out.writeByteArray(field, item);
    }
    return post(
        "/v1/metrics",
        request,
        batch,
        body -> {
          var partial = ExportMetricsServiceResponse.parseFrom(body).getPartialSuccess();
          return new PartialSuccess(partial.getRejectedDataPoints(), partial.getErrorMessage());
        });
  }

  private <T> SendResult<T> post(String path, byte[] request, List<T> batch, ResponseParser parser)
      throws IOException, InterruptedException {
    HttpSender.Reply reply = sender.post(path, "application/x-protobuf", request);
    if (!reply.isFine()) {
      String reason = "status " + reply.status() + " from " + path + statusMessage(reply.body());
      return RETRYABLE.contains(reply.status())
          ? SendResult.retry(batch, reply.retryAfterMs(), reason)
          : SendResult.rejected(batch.size(), reason);
    }
    try {
      PartialSuccess partial = parser.parse(reply.body());
      int rejected = Math.clamp(partial.rejected(), 0, batch.size());
      return new SendResult<>(
          batch.size() - rejected, rejected, List.of(), 0, truncate(partial.message()));
    } catch (InvalidProtocolBufferException _) {
      // The status says that the data has arrived, so a retry would duplicate it.
      return new SendResult<>(
          batch.size(), 0, List.of(), 0, "the response from " + path + " is not OTLP");
    }
  }

  private static String statusMessage(byte[] body) {
    try {
      CodedInputStream in = CodedInputStream.newInstance(body);
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (tag == STATUS_MESSAGE_TAG) {
          return ": " + truncate(in.readString());
        }
        in.skipField(tag);
      }
    } catch (IOException _) {
      // Proxies respond with text or HTML. The status code has to suffice.
    }
    return "";
  }

  private static String truncate(String text) {
    return text.substring(0, Math.min(text.length(), MAX_REASON_CHARS));
  }
}
