package io.millrace.network.request.connection;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.ErrorResponses;
import io.millrace.network.request.PreparedResponse;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.network.request.message.AnswerErrors;
import io.millrace.network.request.message.ApiDescriptor;
import io.millrace.network.request.message.SliceRecords;
import io.millrace.network.request.message.ThrottleTimes;
import io.millrace.network.request.traffic.LoopTraffic;
import io.millrace.runtime.Connection;
import io.millrace.runtime.Faults;
import io.millrace.runtime.Invariant;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The answer to an API that goes through Kafka's message classes.
final class MessageAnswer extends Answer implements Responder {

  private static final Logger LOG = LoggerFactory.getLogger(MessageAnswer.class);

  private static final short FIRST_ADDED_BY_BROKERS = 4;

  /// Bytes that a loop encodes in a fraction of a millisecond.
  private static final int ENCODED_ON_LOOP = 16 * 1024;

  private final RequestChannel connection;
  private final Request request;
  private @Nullable AbstractRequest parsed;

  /// What answers the request; null where it was refused before it was decoded.
  private @Nullable ApiHandler<ApiMessage> handler;

  private @Nullable ApiMessage response;
  private List<SliceRecords> slices = List.of();
  private int sliceBytes;
  private boolean answered;
  private boolean postponed;
  private boolean allowsOverlap;

  /// The heap that [LoopMemory] counts while the response waits for its turn.
  private int queuedBytes;

  // The answer's size, and what Kafka's classes keep from measuring it for writing it.
  private final ResponseHeaderData header;
  private ObjectSerializationCache cache = new ObjectSerializationCache();
  private int size;

  /// The whole response with its length, where another thread has made a large one.
  private byte @Nullable [] encoded;

  /// Null unless the request has left its connection's loop.
  private @Nullable QueuedWork offloaded;

  MessageAnswer(RequestChannel connection, Request request) {
    this.header = new ResponseHeaderData().setCorrelationId(request.header().correlationId());
    this.connection = connection;
    this.request = request;
  }

  @Override
  public Runnable queued(Runnable work) {
    offloaded = new QueuedWork(connection.context(), work, offloaded);
    return offloaded;
  }

  @Override
  boolean isQueued() {
    return offloaded != null && offloaded.isWaiting();
  }

  /// A request that has left its connection's loop is large or rare, and keeps its successor
  /// waiting.
  @Override
  public void allowOverlap() {
    if (connection.loop().inLoop()) {
      allowsOverlap = true;
    }
  }

  @Override
  boolean allowsOverlap() {
    return allowsOverlap;
  }

  @Override
  long queueNanos() {
    return super.queueNanos() + (offloaded == null ? 0 : offloaded.queueNanos());
  }

  @Override
  long localNanos() {
    return super.localNanos() + (offloaded == null ? 0 : offloaded.runNanos());
  }

  @Override
  public void respond(ApiMessage message) {
    if (connection.loop().inLoop()) {
      accept(message, false, 0);
      return;
    }
    // A large response is encoded here: the loop has other connections to serve.
    ObjectSerializationCache measured = new ObjectSerializationCache();
    int bytes = sizeOf(message, measured);
    boolean takesLong =
        bytes > ENCODED_ON_LOOP
            && !(message instanceof PreparedResponse)
            && request.api() != ApiKeys.SHARE_FETCH;
    byte[] ahead = takesLong ? encoded(message, measured, bytes) : null;
    int ownBytes =
        message instanceof PreparedResponse prepared ? bytes - prepared.sharedBytes() : bytes;
    connection
        .context()
        .onLoop(() -> {
          if (!answered) {
            cache = measured;
            size = bytes;
            encoded = ahead;
          }
          accept(message, bytes > ENCODED_ON_LOOP, ownBytes);
        });
  }

  private byte[] encoded(ApiMessage message, ObjectSerializationCache measured, int bytes) {
    ByteBuffer buffer = ByteBuffer.allocate(bytes);
    write(message, measured, buffer);
    return buffer.array();
  }

  /// Where the failure is a broken invariant, the loop throws it and the node ends.
  @Override
  public void fail(Throwable cause) {
    // On the calling thread, because an error response grows with its request.
    ApiMessage message = errorResponse(ErrorResponses.unwrap(cause));
    connection
        .context()
        .onLoop(() -> {
          Faults.contain(cause);
          connection.context().traffic().onFailure(request.api().id);
          logIfUnexpected(ErrorResponses.unwrap(cause));
          if (message == null) {
            connection
                .context()
                .warn(
                    LOG,
                    "{} from {} failed and has no error response: closing the connection",
                    request.api(),
                    request.peer(),
                    cause);
            connection.close();
          }
        });
    if (message != null) {
      respond(message);
    }
  }

  private void logIfUnexpected(Throwable cause) {
    if (!(cause instanceof org.apache.kafka.common.errors.ApiException)) {
      connection.context().counters().onHandlerFault();
      LOG.error("{} v{} from {} failed", request.api(), request.version(), request.peer(), cause);
    }
  }

  private @Nullable ApiMessage errorResponse(Throwable cause) {
    try {
      AbstractResponse error = parsed().getErrorResponse(0, cause);
      return error == null ? null : error.data();
    } catch (RuntimeException e) {
      // Some of Kafka's classes cannot refuse what they can read, such as a null list.
      LOG.debug("cannot build an error response to {} v{}", request.api(), request.version(), e);
      return null;
    }
  }

  /// Copying and sending a large response takes a turn, if there is memory for it to wait.
  private void accept(ApiMessage message, boolean large, int ownBytes) {
    if (answered) {
      LOG.error("dropped a duplicate response to {} v{}", request.api(), request.version());
      return;
    }
    answered = true;
    response = message;
    slices = SliceRecords.in(message);
    for (SliceRecords records : slices) {
      sliceBytes += records.sizeInBytes();
    }
    if (large && connection.context().memory().tryQueueResponse(ownBytes)) {
      queuedBytes = ownBytes;
      connection.wakeInTurn(this);
    } else {
      connection.wake(this);
    }
  }

  @Override
  protected Progress tryComplete() {
    dequeue();
    return Progress.DONE;
  }

  private void dequeue() {
    connection.context().memory().onResponseDequeued(queuedBytes);
    queuedBytes = 0;
  }

  private AbstractRequest parsed() {
    return Invariant.present(parsed, "decoded request");
  }

  /// Calls the handler, on any thread. What it throws before answering is a failure.
  void handle(ApiHandler<ApiMessage> apiHandler, AbstractRequest body) {
    handler = apiHandler;
    parsed = body;
    handle();
  }

  private void handle() {
    try {
      Invariant.present(handler, "handler").handle(request, parsed().data(), this);
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  /// Of the Fetch requests only those of the quorum are decoded.
  @Override
  protected short countedAs() {
    return request.api() == ApiKeys.FETCH ? LoopTraffic.FOLLOWER_FETCH : super.countedAs();
  }

  @Override
  protected int encodedBytes() {
    if (size == 0) {
      size = sizeOf(message(), cache);
    }
    return size - sliceBytes;
  }

  @Override
  protected long fetchedBytes() {
    return sliceBytes;
  }

  @Override
  protected boolean canWithhold() {
    return false;
  }

  private int sizeOf(ApiMessage message, ObjectSerializationCache sizes) {
    return 4 + header.size(sizes, headerVersion()) + message.size(sizes, request.version());
  }

  private ApiMessage message() {
    ApiMessage message = response;
    if (message == null) {
      throw new IllegalStateException("not answered");
    }
    return message;
  }

  private short headerVersion() {
    return request.api().responseHeaderVersion(request.version());
  }

  /// A large answer takes several times its bytes as objects. Where nothing was changed to make it,
  /// it is cheaper to ask again.
  @Override
  protected void postpone() {
    if (handler != null && ApiDescriptor.of(request.api()).readOnly()) {
      reset();
      response = null;
      answered = false;
      size = 0;
      encoded = null;
      cache = new ObjectSerializationCache();
      postponed = true;
    }
  }

  @Override
  protected boolean isPostponed() {
    return postponed;
  }

  @Override
  protected void again() {
    postponed = false;
    handle();
  }

  private void write(ApiMessage message, ObjectSerializationCache sizes, ByteBuffer buffer) {
    buffer.putInt(buffer.remaining() - 4);
    ByteBufferAccessor writable = new ByteBufferAccessor(buffer);
    header.write(writable, sizes, headerVersion());
    message.write(writable, sizes, request.version());
  }

  @Override
  protected int demandedThrottleMs() {
    return request.api() == ApiKeys.CREATE_TOPICS
            || request.api() == ApiKeys.DELETE_TOPICS
            || request.api() == ApiKeys.CREATE_PARTITIONS
        ? ThrottleTimes.get(message())
        : 0;
  }

  /// Of the Fetch requests only those of the quorum are decoded. AddPartitionsToTxn of the newer
  /// versions comes from brokers, for transactions of others.
  @Override
  protected boolean isExempt() {
    return request.api().clusterAction
        || request.api() == ApiKeys.FETCH
        || (request.api() == ApiKeys.ADD_PARTITIONS_TO_TXN
            && request.version() >= FIRST_ADDED_BY_BROKERS)
        || request.api() == ApiKeys.UPDATE_RAFT_VOTER;
  }

  @Override
  protected boolean encode(Connection out, int throttleMs) {
    if (throttleMs > 0) {
      ThrottleTimes.set(message(), throttleMs);
    }
    AnswerErrors.count(countedAs(), message(), connection.context().traffic());
    if (!slices.isEmpty()) {
      encodeWithSlices(out);
      return true;
    }
    int bytes = encodedBytes();
    ByteBuffer buffer =
        ResponseQueue.needsHeap(bytes, out) ? out.reserveOnHeap(bytes) : out.reserve(bytes);
    byte[] ahead = encoded;
    if (ahead != null && throttleMs == 0) {
      buffer.put(ahead);
    } else {
      write(message(), cache, buffer);
    }
    if (buffer.hasRemaining()) {
      throw new IllegalStateException(
          request.api() + " answer: " + buffer.remaining() + " bytes short of its size");
    }
    out.commit();
    return true;
  }

  private void encodeWithSlices(Connection out) {
    try {
      SliceRecords.encode(
          out,
          encodedBytes(),
          frame -> {
            frame.writeInt(size - 4);
            header.write(frame, cache, headerVersion());
            message().write(frame, cache, request.version());
          });
    } finally {
      discard();
    }
  }

  @Override
  protected void discard() {
    dequeue();
    slices.forEach(SliceRecords::release);
  }
}
