package io.millrace.server.clock;

import io.millrace.metadata.peer.PeerRequest;
import io.millrace.network.request.Responder;
import io.millrace.network.request.connection.ApiTable;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/// A tagged field of ApiVersions: empty in a request, the machine's wall time in the response.
/// Kafka and earlier releases ignore it.
public final class ClockTag {
  private static final int TAG = 10_002;
  private static final short VERSION = 3;

  private ClockTag() {}

  static PeerRequest request() {
    var body =
        new ApiVersionsRequestData()
            .setClientSoftwareName("millrace")
            .setClientSoftwareVersion(AppInfoParser.getVersion());
    body.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
    return new PeerRequest(ApiKeys.API_VERSIONS, VERSION, VERSION, _ -> body);
  }

  static OptionalLong timeMs(ApiMessage response) {
    return response.unknownTaggedFields().stream()
        .filter(field -> field.tag() == TAG && field.size() == Long.BYTES)
        .mapToLong(field -> ByteBuffer.wrap(field.data()).getLong())
        .findFirst();
  }

  /// Adds the time to the responses of a listener. It is uncorrected, or one clock would vote
  /// twice.
  public static ApiTable serve(ApiTable table, VerifiedClock clock) {
    return table.around(
        Set.of(ApiKeys.API_VERSIONS),
        regular ->
            (request, body, out) ->
                regular.handle(request, body, isIn(body) ? new Tagging(out, clock) : out));
  }

  private static boolean isIn(ApiMessage request) {
    return request.unknownTaggedFields().stream().anyMatch(field -> field.tag() == TAG);
  }

  private record Tagging(Responder out, VerifiedClock clock) implements Responder {
    @Override
    public void respond(ApiMessage response) {
      byte[] time = ByteBuffer.allocate(Long.BYTES).putLong(clock.machineMs()).array();
      response.unknownTaggedFields().add(new RawTaggedField(TAG, time));
      out.respond(response);
    }

    @Override
    public void fail(Throwable cause) {
      out.fail(cause);
    }
  }
}
