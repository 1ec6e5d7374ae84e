package io.millrace.acceptance.harness;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;

/// When a change returns, only the broker that responded is certain to have applied it. The next
/// request can reach another one.
public final class MetadataBarrier {
  private static final int TIMEOUT_MS = 10_000;

  private MetadataBarrier() {}

  /// Waits until each running broker has applied the metadata that any of them has applied now.
  public static void await(List<Integer> ports) {
    LongSummaryStatistics now = offsets(ports);
    if (now.getMin() < now.getMax()) {
      Await.until(
          "all brokers reach metadata offset " + now.getMax(),
          () -> offsets(ports),
          later -> later.getMin() >= now.getMax());
    }
  }

  private static LongSummaryStatistics offsets(List<Integer> ports) {
    var offsets = new LongSummaryStatistics();
    for (int port : ports) {
      try {
        offsets.accept(offset(port));
      } catch (IOException _) {
        // The test has stopped this broker.
      }
    }
    return offsets;
  }

  /// The epoch of the finalized features is the offset of the broker's metadata image.
  private static long offset(int port) throws IOException {
    ApiVersionsRequest request = new ApiVersionsRequest.Builder().build((short) 3);
    var header = new RequestHeader(request.apiKey(), request.version(), "acceptance", 1);
    ByteBuffer body = request.serializeWithHeader(header);
    ByteBuffer frame = ByteBuffer.allocate(4 + body.remaining()).putInt(body.remaining()).put(body);
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(TIMEOUT_MS);
      socket.getOutputStream().write(frame.array());
      var in = new DataInputStream(socket.getInputStream());
      byte[] bytes = new byte[in.readInt()];
      in.readFully(bytes);
      var response =
          (ApiVersionsResponse) AbstractResponse.parseResponse(ByteBuffer.wrap(bytes), header);
      return response.data().finalizedFeaturesEpoch();
    }
  }
}
