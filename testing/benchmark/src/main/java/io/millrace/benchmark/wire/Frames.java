package io.millrace.benchmark.wire;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/// Makes whole request frames (size, header, body) with Kafka's message classes, in the newest
/// version that they know.
public final class Frames {
  /// What the load calls itself in request headers.
  public static final String CLIENT_ID = "millrace-bench";

  private Frames() {}

  /// With correlation id 0.
  public static byte[] of(ApiKeys api, ApiMessage body) {
    return bytes(CLIENT_ID, api, body);
  }

  public static byte[] bytes(String clientId, ApiKeys api, ApiMessage body) {
    RequestHeader header = new RequestHeader(api, version(api), clientId, 0);
    ByteBuffer request =
        RequestUtils.serialize(header.data(), header.headerVersion(), body, version(api));
    ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + request.remaining());
    return frame.putInt(request.remaining()).put(request).array();
  }

  /// The latest, but for the greeting: a broker of an earlier release would refuse that.
  static short version(ApiKeys api) {
    return api == ApiKeys.API_VERSIONS ? 3 : api.latestVersion();
  }
}
