package io.millrace.network.request.connection;

import io.millrace.network.request.memory.RequestSizes;
import io.millrace.network.request.message.ApiDescriptor;
import io.millrace.network.request.wire.ForeignProtocol;
import io.millrace.network.request.wire.MalformedRequestException;
import io.millrace.runtime.ReceiveBuffer;
import io.millrace.security.SaslSession;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// Splits one connection's receive buffer into requests, and advances the first one. It stays in
/// the buffer until its handler is done with it. Confined to the connection's loop.
///
/// ```
/// RECEIVING --complete, and earlier requests allow it: the header is parsed--> READY
/// READY     --its turn: the handler is called-->          done, or SUSPENDED
/// SUSPENDED --an event, and its turn: the handler resumes--> done, or SUSPENDED
/// ```
///
/// A Produce request beyond the size limit is read as an [OversizedProduce]. Any other closes the
/// connection.
final class RequestReader {

  private enum State {
    RECEIVING,
    READY,
    SUSPENDED
  }

  private final WireConnection connection;
  private final RequestPath path;
  private final RequestSizes sizes;
  private final Dispatcher dispatcher;
  private final ConnectionMemory memory;
  private final ResponseQueue responses;
  private final ReadPauses pauses;
  private final ConnectionTurns turns;
  private final BareTokens bareTokens;

  private State state = State.RECEIVING;
  private ApiKeys currentApi = ApiKeys.API_VERSIONS;

  /// The request that is being discarded.
  private @Nullable OversizedProduce oversized;

  RequestReader(WireConnection connection, RequestPath path, Dispatcher dispatcher) {
    this.connection = connection;
    this.path = path;
    this.sizes = RequestSizes.of(path.shares(), connection.listener().maxRequestBytes());
    this.dispatcher = dispatcher;
    this.memory = connection.memory();
    this.responses = connection.responses();
    this.pauses = connection.pauses();
    this.turns = connection.turns();
    this.bareTokens = new BareTokens(connection, path.clock());
  }

  /// Takes all requests that can be taken now.
  ///
  /// @return the bytes that the next one needs in all, or 0 where nothing is to be read for it
  int read(ReceiveBuffer in) {
    int needed = 0;
    try {
      needed = readFrames(in);
    } catch (MalformedRequestException e) {
      connection.closeMalformed(e.getMessage());
    }
    if (connection.isClosed()) {
      in.readIndex(in.writeIndex());
    }
    return needed;
  }

  private int readFrames(ReceiveBuffer in) {
    while (!connection.isClosed() && discardOversized(in) && in.readableBytes() >= 4) {
      int start = in.readIndex();
      SaslSession sasl = connection.sasl();
      int needed;
      if (sasl != null && sasl.takesBareTokens()) {
        needed = mayStart(ApiKeys.SASL_AUTHENTICATE.id) ? bareTokens.cut(sasl, in) : 0;
      } else {
        needed = readFrame(in, start, sasl);
      }
      if (in.readIndex() == start) {
        return needed;
      }
    }
    return 0;
  }

  /// Moves the read index if it has consumed the frame.
  ///
  /// @return as [#read]
  private int readFrame(ReceiveBuffer in, int start, @Nullable SaslSession sasl) {
    ByteBuffer bytes = in.bytes();
    int size = bytes.getInt(start);
    int buffered = in.readableBytes();
    String problem =
        sasl != null && size > sasl.mostBytes()
            ? "a request of " + size + " bytes before the client has authenticated"
            : sizes.problem(size);
    if (problem != null) {
      onInvalidSize(in, size, problem);
      return 0;
    }
    if (buffered < 6) {
      return 0;
    }
    short api = bytes.getShort(start + 4);
    if (size > sizes.decoded() && dispatcher.decodes(api)) {
      throw new MalformedRequestException(sizes.tooLargeToDecode(size));
    }
    if (buffered - 4 < size) {
      int room = memory.room(size + 4, buffered);
      if (room == 0) {
        waitForMemory();
      }
      return room;
    }
    if (isAbandoned(api) || (mayStart(api) && advance(bytes, start + 4, size, buffered))) {
      state = State.RECEIVING;
      in.readIndex(start + 4 + size);
      memory.requestHandled();
      connection.account().onRequestHandled();
    }
    return 0;
  }

  /// @return whether the handler is done with the request
  private boolean advance(ByteBuffer bytes, int start, int size, int buffered) {
    if (state == State.RECEIVING) {
      currentApi = dispatcher.readHeader(bytes, start, size);
      state = State.READY;
    }
    if (!turns.tryStart(currentApi, buffered)) {
      return false;
    }
    if (state == State.SUSPENDED) {
      dispatcher.resume(bytes, start, size);
    } else if (size > ConnectionMemory.FREE_BYTES
        && dispatcher.decodes(currentApi.id)
        && !memory.mayDecode(size)) {
      waitForMemory();
      return false;
    } else {
      dispatcher.dispatch(bytes, start, size);
    }
    turns.onHandlerReturned();
    boolean suspended = pauses.onHandlerReturned();
    connection.throttle().onReturn(!suspended);
    if (suspended) {
      state = State.SUSPENDED;
    }
    return !suspended;
  }

  /// Whether the request only reads, for a client that has disconnected.
  private boolean isAbandoned(short api) {
    return connection.isDraining()
        && (api == ApiKeys.FETCH.id
            || (ApiKeys.hasId(api) && ApiDescriptor.of(ApiKeys.forId(api)).readOnly()));
  }

  private void onInvalidSize(ReceiveBuffer in, int size, String problem) {
    int start = in.readIndex();
    if (size <= sizes.largest() || !mayBeProduce(in)) {
      String foreign = ForeignProtocol.describe(in.bytes(), start);
      throw new MalformedRequestException(foreign != null ? foreign : problem);
    }
    if (in.readableBytes() >= 8 && mayStart(ApiKeys.PRODUCE.id)) {
      oversized = new OversizedProduce(size, in.bytes().getShort(start + 6));
      in.readIndex(start + 4);
    }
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
    if (request.read(in)) {
      oversized = null;
      dispatcher.refuse(request, sizes);
    }
    return oversized == null && !connection.isClosed();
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
  private void waitForMemory() {
    pauses.begin(Pause.MEMORY);
    path.watchMemory();
  }
}
