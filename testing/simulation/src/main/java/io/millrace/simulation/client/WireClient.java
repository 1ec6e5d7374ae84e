package io.millrace.simulation.client;

import io.millrace.runtime.Connection;
import io.millrace.runtime.ConnectionHandler;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.ReceiveBuffer;
import io.millrace.runtime.World;
import io.millrace.simulation.audit.EveryRequestAnswered;
import io.millrace.simulation.audit.RightsHeld;
import io.millrace.simulation.audit.quota.NobodyStarves;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;

/// A client's connection to one broker: requests go out encoded, answers come back in order.
/// Connects when something is to be sent; when the connection breaks, everything pending is
/// answered with null, in order. Lives on one loop.
public final class WireClient implements ConnectionHandler {

  private static final int CONNECT_TIMEOUT_MS = 1_000;

  /// How long a request may go unanswered, where nobody says otherwise.
  static final int PATIENCE_MS = 3_000;

  private final World world;
  private final EventLoop loop;
  private final String clientId;
  private final String host;
  private final int port;
  private final int patienceMs;
  private final @Nullable String user;
  private final ArrayDeque<Pending> pending = new ArrayDeque<>();
  private final EveryRequestAnswered.Conversation conversation;
  private final @Nullable NobodyStarves quotas;

  /// What is to be sent when [#quietUntilNanos] is over.
  private final ArrayDeque<Pending> held = new ArrayDeque<>();

  /// The node has told the client to send nothing before.
  private long quietUntilNanos;

  private @Nullable Connection connection;
  private boolean connecting;
  private int correlation;

  private long waitedNanos;
  private boolean closedByBroker;

  private record Pending(
      RequestHeader header,
      ApiMessage request,
      long timeoutNanos,
      Consumer<@Nullable ApiMessage> onAnswer) {}

  /// @param user that it signs in as ([SignIn]), null where nobody has to
  WireClient(
      World world,
      EventLoop loop,
      String clientId,
      String host,
      int port,
      int patienceMs,
      @Nullable String user) {
    this.patienceMs = patienceMs;
    this.user = user;
    this.world = world;
    this.loop = loop;
    this.clientId = clientId;
    this.host = host;
    this.port = port;
    this.conversation = ClientMachine.conversation(world, clientId, host);
    this.quotas = ClientMachine.quotas(world);
  }

  /// Another connection to the same broker.
  public WireClient another() {
    return new WireClient(world, loop, clientId, host, port, patienceMs, user);
  }

  /// Sends a request from outside the loop.
  ///
  /// @param await runs the simulation until a condition holds, which it names in a timeout
  /// @throws NetworkException if the connection breaks
  public ApiMessage call(ApiMessage request, BiConsumer<String, BooleanSupplier> await) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    List<Optional<ApiMessage>> responses = new ArrayList<>();
    loop.execute(() -> send(api, request, it -> responses.add(Optional.ofNullable(it))));
    await.accept("a response to " + api, () -> !responses.isEmpty());
    return responses
        .getFirst()
        .orElseThrow(() -> new NetworkException(host + " did not respond to " + api));
  }

  /// @param onAnswer gets the response, or null when the connection broke
  public void send(ApiKeys api, ApiMessage request, Consumer<@Nullable ApiMessage> onAnswer) {
    send(api, request, patienceMs * 1_000_000L, onAnswer);
  }

  /// @param timeoutNanos after which the connection counts as dead
  /// @param onAnswer gets the response, or null when the connection broke
  public void send(
      ApiKeys api, ApiMessage request, long timeoutNanos, Consumer<@Nullable ApiMessage> onAnswer) {
    RequestHeader header =
        new RequestHeader(api, ClientSoftware.in(world).version(api), clientId, ++correlation);
    Pending sent = new Pending(header, request, timeoutNanos, onAnswer);
    pending.add(sent);
    conversation.count(api);
    if (quietNanos() > 0) {
      held.add(sent);
    } else {
      send(sent);
    }
  }

  private void send(Pending sent) {
    loop.schedule(sent.timeoutNanos(), () -> onTimeout(sent));
    Connection open = connection;
    if (open != null) {
      ask(open, sent);
      open.flush();
    } else if (!connecting) {
      connecting = true;
      conversation.called();
      world.network().connect(loop, host, port, CONNECT_TIMEOUT_MS, this);
    }
  }

  /// Sends what is never answered (acks=0), if there is a connection. Returns whether there was.
  public boolean sendUnanswered(ApiKeys api, ApiMessage request) {
    Connection open = connection;
    if (open == null) {
      return false;
    }
    write(open, new RequestHeader(api, api.latestVersion(false), clientId, ++correlation), request);
    open.flush();
    conversation.sentUnanswered();
    return true;
  }

  /// Sends a Produce request that the node can only refuse by a disconnect, like one whose SASL
  /// session has expired. Does nothing without a connection, or while the client is throttled.
  public void sendInvalid() {
    Connection open = connection;
    if (open != null && held.isEmpty()) {
      var header = new RequestHeader(ApiKeys.PRODUCE, Short.MAX_VALUE, clientId, ++correlation);
      write(open, header, new ProduceRequestData());
      open.flush();
      conversation.sentInvalid();
    }
  }

  /// How long the node had the last request that it has answered before it: it answers one after
  /// the other.
  public long waitedNanos() {
    return waitedNanos;
  }

  /// Whether the last connection ended by a decision of the broker, and not by a fault or timeout.
  public boolean wasClosedByBroker() {
    return closedByBroker;
  }

  /// A machine without power says nothing, so silence has to end a connection.
  private void onTimeout(Pending sent) {
    if (quietNanos() > 0) {
      loop.schedule(quietNanos() + sent.timeoutNanos(), () -> onTimeout(sent));
    } else if (pending.contains(sent)) {
      disconnect();
    }
  }

  private long quietNanos() {
    return quietUntilNanos - world.clock().nanos();
  }

  /// Heeds what the node has said of the client's quota, as real clients do (KIP-219).
  private void heed(NobodyStarves judge, int throttleMs) {
    judge.told(clientId, throttleMs);
    quietUntilNanos = world.clock().nanos() + throttleMs * 1_000_000L;
    conversation.throttled(judge.after(throttleMs));
    loop.schedule(throttleMs * 1_000_000L, this::goOn);
  }

  private void goOn() {
    while (quietNanos() <= 0 && !held.isEmpty()) {
      send(held.remove());
    }
  }

  private void ask(Connection out, Pending asked) {
    write(out, asked.header(), asked.request());
    conversation.sent(asked.header().apiKey(), asked.request());
    if (quotas != null && asked.request() instanceof ProduceRequestData produce) {
      quotas.used(
          clientId, produce.size(new ObjectSerializationCache(), asked.header().apiVersion()));
    }
  }

  private static void write(Connection out, RequestHeader header, ApiMessage request) {
    ObjectSerializationCache cache = new ObjectSerializationCache();
    int headerSize = header.data().size(cache, header.headerVersion());
    int size = headerSize + request.size(cache, header.apiVersion());
    ByteBuffer buffer = out.reserve(4 + size);
    buffer.putInt(size);
    ByteBufferAccessor writable = new ByteBufferAccessor(buffer);
    header.data().write(writable, cache, header.headerVersion());
    request.write(writable, cache, header.apiVersion());
    out.commit();
  }

  /// Breaks the connection, if there is one.
  public void disconnect() {
    Connection open = connection;
    if (open != null) {
      conversation.givenUp();
      open.close();
    }
  }

  private Pending signIn(ApiKeys api, ApiMessage request) {
    return new Pending(
        new RequestHeader(api, api.latestVersion(false), clientId, ++correlation),
        request,
        0,
        answer -> SignIn.check(clientId, answer));
  }

  @Override
  public void onOpen(Connection opened) {
    connecting = false;
    connection = opened;
    if (user != null) {
      // The node takes what follows once it knows who asks.
      pending.addFirst(signIn(ApiKeys.SASL_AUTHENTICATE, SignIn.token(user)));
      pending.addFirst(signIn(ApiKeys.SASL_HANDSHAKE, SignIn.handshake()));
    }
    for (Pending request : pending) {
      ask(opened, request);
    }
    opened.flush();
  }

  @Override
  public int onReceive(ReceiveBuffer in) {
    while (in.readableBytes() >= 4) {
      int size = in.bytes().getInt(in.readIndex());
      if (in.readableBytes() - 4 < size) {
        return size + 4;
      }
      byte[] frame = new byte[size];
      in.bytes().get(in.readIndex() + 4, frame);
      in.readIndex(in.readIndex() + 4 + size);
      Pending request = pending.poll();
      if (request == null) {
        throw new AssertionError("an answer that nobody asked for");
      }
      waitedNanos = conversation.answered();
      // Checks the correlation id: exactly one answer a request, in order.
      AbstractResponse response =
          AbstractResponse.parseResponse(ByteBuffer.wrap(frame), request.header());
      if (SignIn.MEMBER.equals(user)) {
        RightsHeld.checkNeverRefused(clientId, response);
      }
      if (quotas != null) {
        quotas.used(clientId, size);
        if (response.throttleTimeMs() > 0) {
          heed(quotas, response.throttleTimeMs());
        }
      }
      request.onAnswer().accept(response.data());
    }
    return 0;
  }

  @Override
  public void onReceiveComplete() {}

  @Override
  public void onWritable() {}

  @Override
  public void onClose(@Nullable Throwable cause) {
    closedByBroker = conversation.closed();
    connection = null;
    connecting = false;
    quietUntilNanos = 0;
    held.clear();
    for (Pending request : pending.toArray(Pending[]::new)) {
      pending.remove(request);
      if (quotas != null && request.request() instanceof FetchRequestData fetch) {
        // The broker may have counted an answer that was lost.
        quotas.used(clientId, fetch.maxBytes());
      }
      request.onAnswer().accept(null);
    }
  }
}
