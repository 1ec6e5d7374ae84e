package io.millrace.server.clock;

import io.millrace.network.request.Responder;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.network.request.message.Interceptor;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.WireTags;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/// A tagged field of ApiVersions with the sender's wall time, in a request and in its response.
/// Kafka and earlier releases ignore it.
final class ClockTag {
  private static final short VERSION = 3;

  private ClockTag() {}

  static PeerRequest request(VerifiedClock clock) {
    var body =
        new ApiVersionsRequestData()
            .setClientSoftwareName("millrace")
            .setClientSoftwareVersion(AppInfoParser.getVersion());
    body.unknownTaggedFields().add(field(clock));
    return new PeerRequest(ApiKeys.API_VERSIONS, VERSION, VERSION, _ -> body);
  }

  static OptionalLong timeMs(ApiMessage message) {
    return message.unknownTaggedFields().stream()
        .filter(field -> field.tag() == WireTags.CLOCK && field.size() == Long.BYTES)
        .mapToLong(field -> ByteBuffer.wrap(field.data()).getLong())
        .findFirst();
  }

  static ApiTable serve(ApiTable table, VerifiedClock clock, LongConsumer onPeerTime) {
    return table.intercept(
        Interceptor.CLOCK_TAG,
        regular ->
            (request, body, out) -> {
              OptionalLong peerMs = timeMs(body);
              peerMs.ifPresent(onPeerTime);
              regular.handle(request, body, peerMs.isPresent() ? new Tagging(out, clock) : out);
            });
  }

  /// The time is uncorrected, or one clock would vote twice.
  private static RawTaggedField field(VerifiedClock clock) {
    return new RawTaggedField(
        WireTags.CLOCK, ByteBuffer.allocate(Long.BYTES).putLong(clock.machineMs()).array());
  }

  private record Tagging(Responder out, VerifiedClock clock) implements Responder {
    @Override
    public void respond(ApiMessage response) {
      response.unknownTaggedFields().add(field(clock));
      out.respond(response);
    }

    @Override
    public void fail(Throwable cause) {
      out.fail(cause);
    }
  }
}
