package io.millrace.network.request.connection;

import io.millrace.network.request.memory.RequestSizes;
import io.millrace.network.request.wire.ForeignProtocol;
import io.millrace.network.request.wire.MalformedRequestException;
import io.millrace.runtime.Clock;
import io.millrace.runtime.ReceiveBuffer;
import io.millrace.security.SaslSession;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// Classifies the frame at the front of a connection's receive buffer, and checks its size.
final class RequestReader {
  enum Frame {
    /// Too little has arrived to tell.
    UNKNOWN,
    /// A SASL token without a request around it, for [BareTokens].
    TOKEN,
    /// A request of a valid size, of which a part is missing.
    PARTIAL,
    COMPLETE,
    /// A Produce request beyond the size limit, for [OversizedProduce].
    OVERSIZED
  }

  private final RequestSizes sizes;
  private final Supplier<ApiTable> apis;
  private final Clock clock;

  private int size;

  RequestReader(RequestSizes sizes, Supplier<ApiTable> apis, Clock clock) {
    this.sizes = sizes;
    this.apis = apis;
    this.clock = clock;
  }

  RequestSizes sizes() {
    return sizes;
  }

  /// The bytes of the request that was classified last, with its length prefix.
  int frameBytes() {
    return size + 4;
  }

  /// Consumes nothing.
  ///
  /// @throws MalformedRequestException if the size is invalid, and only a disconnect can say so
  Frame classify(ReceiveBuffer in, @Nullable SaslSession sasl) {
    int buffered = in.readableBytes();
    if (buffered < 4) {
      return Frame.UNKNOWN;
    }
    if (sasl != null && sasl.takesBareTokens()) {
      return Frame.TOKEN;
    }
    int start = in.readIndex();
    size = in.bytes().getInt(start);
    String problem =
        sasl != null && size > sasl.mostBytes()
            ? "a request of " + size + " bytes before the client has authenticated"
            : sizes.problem(size);
    if (problem != null) {
      if (size <= sizes.largest() || !mayBeProduce(in, sasl)) {
        String foreign = ForeignProtocol.describe(in.bytes(), start);
        throw new MalformedRequestException(foreign != null ? foreign : problem);
      }
      return buffered < 8 ? Frame.UNKNOWN : Frame.OVERSIZED;
    }
    if (buffered < 6) {
      return Frame.UNKNOWN;
    }
    if (size > sizes.decoded() && apis.get().decodes(in.bytes().getShort(start + 4))) {
      throw new MalformedRequestException(sizes.tooLargeToDecode(size));
    }
    return buffered - 4 < size ? Frame.PARTIAL : Frame.COMPLETE;
  }

  /// Whether the frame, as far as it has arrived, is a Produce request that may be answered. A bare
  /// length beyond `socket.request.max.bytes` is not waited for, as in Kafka.
  private boolean mayBeProduce(ReceiveBuffer in, @Nullable SaslSession sasl) {
    ByteBuffer bytes = in.bytes();
    int start = in.readIndex();
    if (sasl != null && !sasl.admits(ApiKeys.PRODUCE, clock.nanos())) {
      return false;
    }
    if (in.readableBytes() < 8) {
      return bytes.getInt(start) <= sizes.configured();
    }
    short version = bytes.getShort(start + 6);
    return bytes.getShort(start + 4) == ApiKeys.PRODUCE.id
        && version >= OversizedProduce.FIRST_VERSION
        && apis.get().row(ApiKeys.PRODUCE.id) instanceof ApiTable.Row row
        && row.supports(version);
  }
}
