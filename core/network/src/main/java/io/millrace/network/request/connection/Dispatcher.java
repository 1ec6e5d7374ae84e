package io.millrace.network.request.connection;

import io.millrace.network.limits.RequestMeter;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.ErrorResponses;
import io.millrace.network.request.FailedSignIn;
import io.millrace.network.request.RebootstrapRule;
import io.millrace.network.request.Request;
import io.millrace.network.request.memory.RequestSizes;
import io.millrace.network.request.traffic.LoopTraffic;
import io.millrace.network.request.wire.ClientIds;
import io.millrace.network.request.wire.MalformedRequestException;
import io.millrace.network.request.wire.WireReader;
import io.millrace.runtime.Faults;
import io.millrace.runtime.Invariant;
import io.millrace.security.SaslSession;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the handler of one whole request, decodes what that handler wants decoded, and calls it.
/// One for each connection, on its loop.
final class Dispatcher {

  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

  /// Bytes that a loop decodes in a fraction of a millisecond.
  private static final int DECODED_ON_LOOP = 16 * 1024;

  private static final int FIRST_METADATA_WITH_ERROR = 13;

  /// Limits the rate at which clients reconnect while their bootstrap name still leads here.
  private static final long REBOOTSTRAP_DELAY_NANOS = 500_000_000;

  private final WireConnection connection;
  private final RequestPath path;
  private final ListenerSettings listener;
  private final Supplier<ApiTable> apis;
  private final WireHeader wireHeader = new WireHeader();
  private final ClientIds clientIds = new ClientIds();

  Dispatcher(
      WireConnection connection,
      RequestPath path,
      ListenerSettings listener,
      Supplier<ApiTable> apis) {
    this.connection = connection;
    this.path = path;
    this.listener = listener;
    this.apis = apis;
  }

  /// Whether requests of an API are copied to the heap and decoded to objects.
  boolean decodes(short apiId) {
    ApiTable.Row row = apis.get().row(apiId);
    return row != null && row.wire() == null;
  }

  boolean servesProduce(short version) {
    return version >= OversizedProduce.FIRST_VERSION
        && apis.get().row(ApiKeys.PRODUCE.id) instanceof ApiTable.Row row
        && row.supports(version);
  }

  /// Responds to a request whose records were discarded.
  ///
  /// @throws MalformedRequestException if only a disconnect can tell the client
  void refuse(OversizedProduce request, RequestSizes sizes) {
    String problem = sizes.problem(request.size());
    if (!request.expectsResponse()) {
      throw new MalformedRequestException(String.valueOf(problem));
    }
    connection.context().warn(LOG, "refusing Produce from {}: {}", connection.id(), problem);
    connection.responses().onRequest(ApiKeys.PRODUCE.id);
    wireHeader.correlationId = request.correlationId();
    enqueueUndecoded(
            Invariant.present(apis.get().row(ApiKeys.PRODUCE.id), "API"), request.version())
        .respond(request.response(sizes));
  }

  /// Handles the request of `size` bytes at `start`.
  ///
  /// @param first false where a deferred request is handled again
  /// @throws MalformedRequestException where the connection is to be closed for it
  void dispatch(short apiId, ByteBuffer bytes, int start, int size, boolean first) {
    ApiTable.Row row = apis.get().row(apiId);
    short version = bytes.getShort(start + 2);
    if (row == null) {
      throw new MalformedRequestException(
          "API key "
              + apiId
              + " version "
              + version
              + " is not served on listener "
              + listener.name().value());
    }
    if (!row.supports(version) && row.api() != ApiKeys.API_VERSIONS) {
      throw new MalformedRequestException(
          row.api()
              + " version "
              + version
              + " is not supported (versions "
              + row.minVersion()
              + " to "
              + row.maxVersion()
              + " are)");
    }
    SaslSession sasl = connection.sasl();
    if (sasl != null && !sasl.admits(row.api(), connection.activity().lastNanos())) {
      // Larger requests of an unauthenticated client are not worth decoding.
      if (size > RequestMeter.FREE_BYTES || !sasl.abortExchange()) {
        throw new MalformedRequestException(row.api() + " from an unauthenticated client");
      }
      connection.responses().onRequest(apiId);
      handleMessage(row, FailedSignIn.unexpectedRequest(sasl), bytes, start, size);
      return;
    }
    connection.responses().onRequest(apiId);
    // A Fetch that is decoded to objects is the quorum's: only voters and observers send it.
    wireHeader.followerFetch = apiId == ApiKeys.FETCH.id && row.wire() == null;
    try {
      handle(row, version, bytes, start, size, first);
    } finally {
      if (first) {
        short countedAs = wireHeader.followerFetch ? LoopTraffic.FOLLOWER_FETCH : apiId;
        connection.context().traffic().onRequest(countedAs, version, size);
      }
    }
  }

  private void handle(
      ApiTable.Row row, short version, ByteBuffer bytes, int start, int size, boolean first) {
    RebootstrapRule rule = path.rebootstrapRule();
    if (rule != null && listener.role() == Request.ListenerRole.BROKER) {
      readHeader(row, connection.context().reader().reset(bytes, start, size), version);
      if (rule.appliesTo(wireHeader.caller())) {
        requireRebootstrap(row, version);
        return;
      }
    }
    WireHandler wire = row.wire();
    if (wire != null) {
      if (size > RequestMeter.FREE_WIRE_BYTES) {
        String refusal = refusal(row, version, bytes, start, size);
        if (refusal != null) {
          throw new MalformedRequestException(row.api() + " is refused: " + refusal);
        }
      }
      handleWire(row, wire, bytes, start, size, version, first);
    } else {
      String refusal =
          size > RequestMeter.FREE_BYTES ? refusal(row, version, bytes, start, size) : null;
      if (refusal == null) {
        handleMessage(row, Invariant.present(row.message(), "handler"), bytes, start, size);
      } else {
        refuse(row, version, bytes, start, size, refusal);
      }
    }
  }

  /// Only Metadata can carry the error (KIP-1102). Clients that do not act on it bootstrap again
  /// once all their connections are closed (KIP-899).
  private void requireRebootstrap(ApiTable.Row row, short version) {
    if (row.api() != ApiKeys.METADATA || version < FIRST_METADATA_WITH_ERROR) {
      connection.close();
      return;
    }
    MessageAnswer answer = enqueueUndecoded(row, version);
    connection
        .loop()
        .schedule(
            REBOOTSTRAP_DELAY_NANOS,
            () -> {
              if (!connection.isClosed()) {
                answer.respond(
                    new MetadataResponseData().setErrorCode(Errors.REBOOTSTRAP_REQUIRED.code()));
                connection.close();
              }
            });
  }

  private @Nullable String refusal(
      ApiTable.Row row, short version, ByteBuffer bytes, int start, int size) {
    return connection
        .context()
        .meter()
        .refusal(row.api(), version, bytes, start, size, row.wire() != null);
  }

  /// Answers a request that would take too much without decoding its body. Where its API has no
  /// place for an error of the whole request, the connection is closed.
  private void refuse(
      ApiTable.Row row, short version, ByteBuffer bytes, int start, int size, String refusal) {
    AbstractResponse error =
        row.supports(version)
            ? ErrorResponses.whole(row.api(), version, new InvalidRequestException(refusal))
            : null;
    if (error == null) {
      throw new MalformedRequestException(row.api() + " is refused: " + refusal);
    }
    path.counters().onMalformed();
    connection
        .context()
        .warn(LOG, "refusing {} v{} from {}: {}", row.api(), version, connection.id(), refusal);
    readHeader(row, connection.context().reader().reset(bytes, start, size), version);
    enqueueUndecoded(row, version).respond(error.data());
  }

  /// Queues the response to the request whose header was read last.
  private MessageAnswer enqueueUndecoded(ApiTable.Row row, short version) {
    MessageAnswer answer =
        new MessageAnswer(
            connection,
            identify(
                new RequestHeader(
                    row.api(), version, wireHeader.clientId, wireHeader.correlationId)),
            () -> ErrorResponses.empty(row.api(), version),
            null);
    answer.decode();
    connection.responses().add(answer);
    return answer;
  }

  private void handleWire(
      ApiTable.Row row,
      WireHandler wire,
      ByteBuffer bytes,
      int start,
      int size,
      short version,
      boolean first) {
    WireReader reader = connection.context().reader().reset(bytes, start, size);
    readHeader(row, reader, version);
    connection.throttle().onRequest(wireHeader.caller(), first ? size : 0);
    try {
      wire.handle(connection, wireHeader, reader);
    } catch (MalformedRequestException e) {
      throw e;
    } catch (RuntimeException | Error e) {
      // One poisonous request must not take the node, nor walk on to the next one.
      Faults.contain(e);
      path.counters().onHandlerFault();
      LOG.error("{} v{} from {} failed: closing", row.api(), version, connection.id(), e);
      connection.close();
    }
  }

  private void readHeader(ApiTable.Row row, WireReader reader, short version) {
    reader.skip(4);
    wireHeader.version = version;
    wireHeader.correlationId = reader.int32();
    wireHeader.clientId = clientIds.read(reader);
    wireHeader.caller =
        connection.identity().caller(row.api(), wireHeader.clientId, wireHeader.caller);
    if (row.api().requestHeaderVersion(version) >= 2) {
      reader.skipTaggedFields();
    }
  }

  private void handleMessage(
      ApiTable.Row row, ApiHandler<ApiMessage> handler, ByteBuffer bytes, int start, int size) {
    // A copy of its own: message classes keep views of their bytes, and answers may come later.
    byte[] frame = new byte[size];
    bytes.get(start, frame);

    Executor elsewhere;
    ByteBuffer buffer = ByteBuffer.wrap(frame);
    MessageAnswer answer;
    try {
      Request request = identify(RequestHeader.parse(buffer));
      connection.throttle().onRequest(request.caller(), size);
      elsewhere = size > DECODED_ON_LOOP ? handler.largeRequests(request) : null;
      answer =
          new MessageAnswer(
              connection, request, () -> parse(row, request, handler, buffer), handler);
      if (elsewhere == null) {
        answer.decode();
      }
    } catch (RuntimeException | Error e) {
      Faults.contain(e);
      throw new MalformedRequestException(row.api() + " cannot be decoded: " + e);
    }
    connection.responses().add(answer);
    if (elsewhere == null) {
      answer.handle();
    } else {
      elsewhere.execute(connection.counted(answer::decodeAndHandle));
    }
  }

  private Request identify(RequestHeader header) {
    return Request.of(
        connection.identity().caller(header.apiKey(), header.clientId(), null),
        header,
        connection,
        listener.role(),
        path.clock().wallMs());
  }

  private static AbstractRequest parse(
      ApiTable.Row row, Request request, ApiHandler<ApiMessage> handler, ByteBuffer buffer) {
    short version = request.header().apiVersion();
    if (!row.supports(version)) {
      // KIP-511: an ApiVersions request of the future is answered as one of the past.
      return new ApiVersionsRequest(new ApiVersionsRequestData(), (short) 0);
    }
    return handler.decode(row.api(), version, buffer);
  }
}
