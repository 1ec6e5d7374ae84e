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
import io.millrace.security.Caller;
import io.millrace.security.ClientIdentity;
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
  private static final int DECODED_ON_LOOP = 4 * 1024;

  private static final int FIRST_METADATA_WITH_ERROR = 13;

  /// Limits the rate at which clients reconnect while their bootstrap name still leads here.
  private static final long REBOOTSTRAP_DELAY_NANOS = 500_000_000;

  private final RequestChannel connection;
  private final NodeContext node;
  private final ClientAccount account;
  private final Throttle throttle;
  private final SignInDeadline deadline;
  private final ListenerSettings listener;
  private final Supplier<ApiTable> apis;
  private final WireHeader wireHeader = new WireHeader();
  private final ClientIds clientIds = new ClientIds();

  // The request whose header was read last.
  private ApiTable.@Nullable Row current;
  private int headerBytes;

  Dispatcher(
      RequestChannel connection,
      Supplier<ApiTable> apis,
      ClientAccount account,
      Throttle throttle,
      SignInDeadline deadline) {
    this.connection = connection;
    this.node = connection.context().node();
    this.listener = connection.listener();
    this.apis = apis;
    this.account = account;
    this.throttle = throttle;
    this.deadline = deadline;
  }

  /// Whether the request whose header was read last is decoded to objects, on the heap.
  boolean decodes() {
    return current != null && current.wire() == null;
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
    wireHeader.correlationId = request.correlationId();
    enqueueUndecoded(
            Invariant.present(apis.get().row(ApiKeys.PRODUCE.id), "API"), request.version())
        .respond(request.response(sizes));
  }

  /// Parses the header of the request of `size` bytes at `start`. This method and the next two
  /// throw [MalformedRequestException] if the connection must be closed.
  ApiKeys readHeader(ByteBuffer bytes, int start, int size) {
    short apiId = bytes.getShort(start);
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
    WireReader reader = connection.context().reader().reset(bytes, start + 8, size - 8);
    wireHeader.version = version;
    wireHeader.correlationId = bytes.getInt(start + 4);
    wireHeader.clientId = clientIds.read(reader);
    if (row.api().requestHeaderVersion(version) >= 2) {
      reader.skipTaggedFields();
    }
    headerBytes = reader.position() - start;
    current = row;
    ClientIdentity identity = connection.identity();
    // Kafka's message classes read a missing client id as an empty one.
    String clientId = wireHeader.clientId == null && row.wire() == null ? "" : wireHeader.clientId;
    wireHeader.caller = identity.caller(row.api(), clientId, wireHeader.caller);
    account.identify(wireHeader.clientId);
    return row.api();
  }

  /// Calls the handler of the request whose header was read last.
  Progress dispatch(ByteBuffer bytes, int start, int size, long receivedNanos) {
    ApiTable.Row row = Invariant.present(current, "request");
    short apiId = row.api().id;
    account.usage().onRequest(size, receivedNanos);
    SaslSession sasl = connection.sasl();
    if (sasl != null && !sasl.admits(row.api(), receivedNanos)) {
      // Larger requests of an unauthenticated client are not worth decoding.
      if (size > RequestMeter.FREE_BYTES || !sasl.abortExchange()) {
        String cause =
            sasl.hasSignedIn() ? " after its SASL session has ended" : " before authentication";
        throw new MalformedRequestException(row.api() + cause);
      }
      handleMessage(row, FailedSignIn.unexpectedRequest(sasl), bytes, start, size);
      return Progress.DONE;
    }
    if (sasl != null && !sasl.hasSignedIn()) {
      deadline.onProgress();
    }
    // A Fetch that is decoded to objects is the quorum's: only voters and observers send it.
    wireHeader.followerFetch = apiId == ApiKeys.FETCH.id && row.wire() == null;
    wireHeader.fromNode =
        wireHeader.followerFetch && listener.role() == Request.ListenerRole.CONTROLLER;
    try {
      return handle(row, bytes, start, size);
    } finally {
      short countedAs = wireHeader.followerFetch ? LoopTraffic.FOLLOWER_FETCH : apiId;
      connection.context().traffic().onRequest(countedAs, wireHeader.version, size);
    }
  }

  /// Continues a request that its [WireHandler] has suspended. Its bytes may have moved.
  Progress resume(ByteBuffer bytes, int start, int size) {
    throttle.onRequest(wireHeader.caller(), 0);
    return handleWire(Invariant.present(current, "request"), bytes, start, size);
  }

  /// Whether the current request has shown its client to be another node.
  boolean isFromNode() {
    return wireHeader.fromNode;
  }

  private Progress handle(ApiTable.Row row, ByteBuffer bytes, int start, int size) {
    RebootstrapRule rule = node.rebootstrapRule();
    if (rule != null
        && listener.role() == Request.ListenerRole.BROKER
        && rule.appliesTo(wireHeader.caller())) {
      requireRebootstrap(row, wireHeader.version);
    } else if (row.message() instanceof ApiHandler<ApiMessage> handler) {
      handleMessage(row, handler, bytes, start, size);
    } else {
      throttle.onRequest(wireHeader.caller(), size);
      return handleWire(row, bytes, start, size);
    }
    return Progress.DONE;
  }

  /// Only Metadata can carry the error (KIP-1102). Clients that do not act on it bootstrap again
  /// once all their connections are closed (KIP-899).
  private void requireRebootstrap(ApiTable.Row row, short version) {
    if (row.api() != ApiKeys.METADATA || version < FIRST_METADATA_WITH_ERROR) {
      connection.closeAfterWrites();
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

  /// Queues the response to the request whose header was read last.
  private MessageAnswer enqueueUndecoded(ApiTable.Row row, short version) {
    Caller caller = connection.identity().caller(row.api(), wireHeader.clientId, null);
    MessageAnswer answer = new MessageAnswer(connection, request(caller, version));
    connection.enqueue(answer);
    return answer;
  }

  private Progress handleWire(ApiTable.Row row, ByteBuffer bytes, int start, int size) {
    WireReader body =
        connection.context().reader().reset(bytes, start + headerBytes, size - headerBytes);
    try {
      return Invariant.present(row.wire(), "handler").handle(connection, wireHeader, body);
    } catch (MalformedRequestException e) {
      throw e;
    } catch (RuntimeException | Error e) {
      // One poisonous request must not take the node, nor walk on to the next one.
      Faults.contain(e);
      node.counters().onHandlerFault();
      LOG.error(
          "{} v{} from {} failed: closing", row.api(), wireHeader.version, connection.id(), e);
      connection.close();
      return Progress.DONE;
    }
  }

  private void handleMessage(
      ApiTable.Row row, ApiHandler<ApiMessage> handler, ByteBuffer bytes, int start, int size) {
    // A copy of its own: message classes keep views of their bytes, and answers may come later.
    ByteBuffer frame = ByteBuffer.allocate(size).put(0, bytes, start, size).position(headerBytes);
    Request request = request(wireHeader.caller(), wireHeader.version);
    throttle.onRequest(request.caller(), size);
    account.usage().onMessage(row.api());
    MessageAnswer answer = new MessageAnswer(connection, request);
    connection.enqueue(answer);
    Executor workers = size > DECODED_ON_LOOP ? handler.largeRequests(request) : null;
    if (workers == null) {
      decodeAndHandle(row, handler, request, frame, answer);
    } else {
      workers.execute(
          answer.queued(
              connection.counted(() -> decodeAndHandle(row, handler, request, frame, answer))));
    }
  }

  /// Any thread.
  private void decodeAndHandle(
      ApiTable.Row row,
      ApiHandler<ApiMessage> handler,
      Request request,
      ByteBuffer frame,
      MessageAnswer answer) {
    short version = request.header().apiVersion();
    AbstractRequest body;
    try {
      if (frame.limit() > RequestMeter.FREE_BYTES
          && RequestMeter.ofThread().refusal(row.api(), version, frame, 0, frame.limit())
              instanceof String refusal) {
        connection.context().onLoop(() -> refuse(row, version, refusal, answer));
        return;
      }
      // KIP-511: an ApiVersions request of an unknown version is answered in version 0.
      body =
          row.supports(version)
              ? handler.decode(row.api(), version, frame)
              : new ApiVersionsRequest(new ApiVersionsRequestData(), (short) 0);
    } catch (RuntimeException | Error e) {
      connection
          .context()
          .onLoop(() -> {
            Faults.contain(e);
            connection.closeMalformed(row.api() + " cannot be decoded: " + e);
          });
      return;
    }
    answer.handle(handler, body);
  }

  /// Answers a request that is too expensive to decode. If its API has no error for a whole
  /// request, the connection is closed.
  private void refuse(ApiTable.Row row, short version, String refusal, MessageAnswer answer) {
    AbstractResponse error =
        row.supports(version)
            ? ErrorResponses.whole(row.api(), version, new InvalidRequestException(refusal))
            : null;
    if (error == null) {
      connection.closeMalformed(row.api() + " is refused: " + refusal);
      return;
    }
    node.counters().onMalformed();
    connection
        .context()
        .warn(LOG, "refusing {} v{} from {}: {}", row.api(), version, connection.id(), refusal);
    answer.respond(error.data());
  }

  private Request request(Caller caller, short version) {
    var header =
        new RequestHeader(caller.api(), version, caller.clientId(), wireHeader.correlationId);
    return Request.of(caller, header, connection, listener.role(), node.clock().wallMs());
  }
}
