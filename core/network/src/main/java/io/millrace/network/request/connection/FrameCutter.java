package io.millrace.network.request.connection;

import io.millrace.network.request.memory.RequestSizes;
import io.millrace.network.request.wire.ForeignProtocol;
import io.millrace.network.request.wire.MalformedRequestException;
import io.millrace.runtime.ReceiveBuffer;
import io.millrace.security.SaslSession;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// Cuts one connection's receive buffer into requests and hands each to the [Dispatcher], as soon
/// as it is there and may start. Belongs to the connection's loop.
///
/// A request that may not start yet, or that its handler has wait, stays in the buffer:
///
/// ```
/// ARRIVING --whole, and may start--> HANDLED --the handler returns--> over
///                                    HANDLED --a handler's Pause--> WAITING
///                                    WAITING --the Pause ends--> HANDLED again, from the same bytes
/// ```
///
/// A Produce request beyond the size limit is read as an [OversizedProduce]. Any other closes the
/// connection.
final class FrameCutter {

  private final WireConnection connection;
  private final RequestPath path;
  private final RequestSizes sizes;
  private final Dispatcher dispatcher;
  private final ConnectionMemory memory;
  private final ResponseQueue responses;
  private final ReadPauses pauses;
  private final BareTokens bareTokens;

  /// Whether the first request in the buffer was handled before.
  private boolean waiting;

  /// The request that is being discarded.
  private @Nullable OversizedProduce oversized;

  FrameCutter(WireConnection connection, RequestPath path, Dispatcher dispatcher) {
    this.connection = connection;
    this.path = path;
    this.sizes = RequestSizes.of(path.shares(), connection.listener().maxRequestBytes());
    this.dispatcher = dispatcher;
    this.memory = connection.memory();
    this.responses = connection.responses();
    this.pauses = connection.pauses();
    this.bareTokens = new BareTokens(connection, path.clock());
  }

  /// Takes all requests that can be taken now.
  ///
  /// @return the bytes that the next one needs in all, or 0 where nothing is to be read for it
  int cut(ReceiveBuffer in) {
    ByteBuffer bytes = in.bytes();
    while (!connection.isClosed() && discardOversized(in) && in.readableBytes() >= 4) {
      int start = in.readIndex();
      int size = bytes.getInt(start);
      SaslSession sasl = connection.sasl();
      if (sasl != null && sasl.takesBareTokens()) {
        if (!mayStart(ApiKeys.SASL_AUTHENTICATE.id)) {
          return 0;
        }
        int needed = bareTokens.cut(sasl, in);
        if (needed > 0) {
          return needed;
        }
        continue;
      }
      String problem =
          sasl != null && size > sasl.mostBytes()
              ? "a request of " + size + " bytes before the client has authenticated"
              : sizes.problem(size);
      if (problem != null && size > sizes.largest() && mayBeProduce(in)) {
        if (in.readableBytes() < 8 || !mayStart(ApiKeys.PRODUCE.id)) {
          return 0;
        }
        oversized = new OversizedProduce(size, bytes.getShort(start + 6));
        in.readIndex(start + 4);
        continue;
      }
      if (problem != null) {
        String foreign = ForeignProtocol.describe(bytes, start);
        connection.closeMalformed(foreign != null ? foreign : problem);
        break;
      }
      int have = in.readableBytes();
      if (have < 6) {
        return 0;
      }
      short api = bytes.getShort(start + 4);
      if (size > sizes.decoded() && dispatcher.decodes(api)) {
        connection.closeMalformed(sizes.tooLargeToDecode(size));
        break;
      }
      if (have - 4 < size) {
        int room = memory.room(size + 4, have);
        return room > 0 ? room : waitForMemory();
      }
      if (!mayStart(api)) {
        return 0;
      }
      if (size > ConnectionMemory.FREE_BYTES
          && dispatcher.decodes(api)
          && !memory.mayDecode(size)) {
        return waitForMemory();
      }
      if (!handle(api, bytes, start + 4, size)) {
        break;
      }
      if (waiting) {
        return 0;
      }
      in.readIndex(start + 4 + size);
      memory.requestHandled();
    }
    if (connection.isClosed()) {
      in.readIndex(in.writeIndex());
    }
    return 0;
  }

  /// Whether the frame, as far as it has arrived, is a Produce request that may be answered. A bare
  /// length beyond `socket.request.max.bytes` is not waited for, as in Kafka.
  private boolean mayBeProduce(ReceiveBuffer in) {
    ByteBuffer bytes = in.bytes();
    int start = in.readIndex();
    if (connection.sasl() instanceof SaslSession sasl
        && !sasl.admits(ApiKeys.PRODUCE, path.clock().nanos())) {
      return false;
    }
    return in.readableBytes() < 8
        ? bytes.getInt(start) <= sizes.configured()
        : bytes.getShort(start + 4) == ApiKeys.PRODUCE.id
            && dispatcher.servesProduce(bytes.getShort(start + 6));
  }

  /// @return whether the next frame may be read
  private boolean discardOversized(ReceiveBuffer in) {
    OversizedProduce request = oversized;
    if (request == null) {
      return true;
    }
    try {
      if (request.read(in)) {
        oversized = null;
        dispatcher.refuse(request, sizes);
      }
    } catch (MalformedRequestException e) {
      connection.closeMalformed(e.getMessage());
    }
    return oversized == null && !connection.isClosed();
  }

  /// @return false where the connection was closed for it
  private boolean handle(short api, ByteBuffer bytes, int start, int size) {

    try {
      dispatcher.dispatch(api, bytes, start, size, !waiting);
    } catch (MalformedRequestException e) {
      connection.closeMalformed(e.getMessage());
      return false;
    }
    waiting = pauses.holdRequest();
    connection.throttle().onReturn(!waiting);
    return true;
  }

  private boolean mayStart(short api) {
    if (obstacle(api) == null) {
      return true;
    }
    // A parked fetch may end its wait for the sake of the next request.
    responses.onSuccessor();
    Pause obstacle = obstacle(api);
    if (obstacle != null && !connection.isClosed()) {
      pauses.begin(obstacle);
    }
    return obstacle == null && !connection.isClosed();
  }

  /// Why a request may not start yet; null where it may.
  private @Nullable Pause obstacle(short api) {
    if (responses.isUnread()) {
      return Pause.UNREAD_RESPONSES;
    }
    if (connection.throttle().isMuted()) {
      return Pause.THROTTLED;
    }
    return responses.mayStart(api) ? null : Pause.UNANSWERED_REQUESTS;
  }

  /// Others have it. Nothing more is read until some of it is free, or one of them was closed.
  private int waitForMemory() {
    pauses.begin(Pause.MEMORY);
    path.watchMemory();
    return 0;
  }
}
