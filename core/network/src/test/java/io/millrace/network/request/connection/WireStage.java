package io.millrace.network.request.connection;

import io.millrace.network.quota.ClientQuotas;
import io.millrace.network.request.Request.ListenerRole;
import io.millrace.network.request.gate.ConnectionGate;
import io.millrace.network.request.memory.MemoryShares;
import io.millrace.runtime.Clock;
import io.millrace.runtime.Connection;
import io.millrace.runtime.ConnectionHandler;
import io.millrace.runtime.MemoryLimits;
import io.millrace.runtime.Network;
import io.millrace.runtime.ReceiveBuffer;
import io.millrace.security.Authentication;
import io.millrace.security.SaslListener;
import io.millrace.security.certificate.Audience;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/// A request path with a table of handlers behind a listener of the virtual world, which cuts what
/// is sent into pieces of random length, and clients that send bytes and see frames.
final class WireStage {

  static final int MAX_REQUEST_BYTES = 4 << 20;
  static final long MAX_IDLE_MS = 60_000;
  static final ListenerName LISTENER = new ListenerName("PLAINTEXT");

  /// Virtual time in which what a test waits for must have happened.
  private static final long PATIENCE_NANOS = 30_000_000_000L;

  private static final int PORT = 9092;

  final VirtualWorld world;
  final VirtualNode server;
  final RequestPath path;
  final ConnectionGate gate;
  final ClientQuotas quotas;

  /// What handlers have taken so far, as a test says.
  long busyNanos;

  /// What the server has of each connection, in the order of their coming.
  final List<WireConnection> accepted = new ArrayList<>();

  WireStage(long seed, ApiTable table) {
    this(seed, table, -1);
  }

  WireStage(long seed, ApiTable table, long queuedMaxRequestBytes) {
    this(seed, table, MemoryShares.of(MemoryLimits.USUAL, queuedMaxRequestBytes, 1));
  }

  WireStage(long seed, ApiTable table, MemoryShares shares) {
    this(seed, table, shares, Integer.MAX_VALUE);
  }

  WireStage(long seed, ApiTable table, MemoryShares shares, int openFileLimit) {
    world = VirtualWorld.builder(seed).loops(1).build();
    server = world.node("server");
    server.disk().faults().openFiles(openFileLimit);
    gate = new ConnectionGate(server.clock(), 11, 1);
    quotas = ClientQuotas.usual(new BusyClock());
    path = new RequestPath(server, gate, new ConnectionGate(server.clock(), 11, 1), quotas, shares);
    listen(LISTENER, PORT, table);
    path.serve(ListenerRole.BROKER);
  }

  /// Virtual time stands still while a handler works. To quotas it seems to take [#busyNanos].
  private final class BusyClock implements Clock {
    @Override
    public long nanos() {
      return server.clock().nanos() + busyNanos;
    }

    @Override
    public long wallMs() {
      return server.clock().wallMs();
    }
  }

  void listen(ListenerName name, int port, ApiTable table) {
    listen(name, port, table, null);
  }

  /// @param sasl how clients sign in; null where they need not
  void listen(ListenerName name, int port, ApiTable table, @Nullable SaslListener sasl) {
    ListenerSettings settings =
        new ListenerSettings(
            name,
            sasl == null ? SecurityProtocol.PLAINTEXT : SecurityProtocol.SASL_PLAINTEXT,
            ListenerRole.BROKER,
            Audience.CLIENTS,
            Authentication.NONE,
            sasl,
            MAX_REQUEST_BYTES,
            MAX_IDLE_MS);
    try {
      Network.Acceptor acceptor =
          server
              .network()
              .listen(
                  "",
                  port,
                  () ->
                      new AcceptedSocket(socket -> {
                        accepted.add(
                            new WireConnection(
                                path.connections(socket.loop()), settings, () -> table, socket));
                        return accepted.getLast();
                      }));
      gate.attach(name, acceptor);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Client connect() {
    return connect("client", PORT);
  }

  /// A client on a machine of its own, or not.
  Client connect(String machine, int port) {
    VirtualNode node = world.node(machine);
    Client client = new Client();
    node.network().connect(node.loops().getFirst(), "server", port, 10_000, client);
    until(() -> client.connection != null);
    return client;
  }

  void until(BooleanSupplier condition) {
    world.runUntil(condition, PATIENCE_NANOS);
  }

  /// Lets everything happen that is going to happen in the next milliseconds.
  void pass(long ms) {
    world.runFor(ms * 1_000_000);
  }

  /// A request as a client frames it.
  static byte[] frame(ApiKeys api, int version, int correlationId, ApiMessage body) {
    return frame("test", api, version, correlationId, body);
  }

  static byte[] frame(
      String clientId, ApiKeys api, int version, int correlationId, ApiMessage body) {
    RequestHeader header = new RequestHeader(api, (short) version, clientId, correlationId);
    ObjectSerializationCache cache = new ObjectSerializationCache();
    int size =
        header.data().size(cache, header.headerVersion()) + body.size(cache, (short) version);
    ByteBuffer frame = ByteBuffer.allocate(4 + size).putInt(size);
    ByteBufferAccessor writable = new ByteBufferAccessor(frame);
    header.data().write(writable, cache, header.headerVersion());
    body.write(writable, cache, (short) version);
    return frame.array();
  }

  /// A client that sees frames, and reads as long as it likes to.
  static final class Client implements ConnectionHandler {

    @Nullable Connection connection;
    final List<ByteBuffer> frames = new ArrayList<>();
    private final ByteArrayOutputStream unfinished = new ByteArrayOutputStream();
    long receivedBytes;
    boolean closed;

    void send(byte[]... frames) {
      Connection to = open();
      to.loop()
          .execute(() -> {
            for (byte[] frame : frames) {
              to.reserve(frame.length).put(frame);
              to.commit();
            }
            to.flush();
          });
    }

    void setReading(boolean reading) {
      Connection to = open();
      to.loop().execute(() -> to.setReading(reading));
    }

    void close() {
      Connection to = open();
      to.loop().execute(to::close);
    }

    private Connection open() {
      if (connection == null) {
        throw new IllegalStateException("not connected");
      }
      return connection;
    }

    /// The correlation ids of what was answered, in order.
    List<Integer> answered() {
      return frames.stream().map(frame -> frame.getInt(0)).toList();
    }

    @Override
    public void onOpen(Connection opened) {
      connection = opened;
    }

    @Override
    public int onReceive(ReceiveBuffer in) {
      receivedBytes += in.readableBytes();
      for (; in.readableBytes() > 0; in.readIndex(in.readIndex() + 1)) {
        unfinished.write(in.bytes().get(in.readIndex()));
      }
      ByteBuffer bytes = ByteBuffer.wrap(unfinished.toByteArray());
      while (bytes.remaining() >= 4 && bytes.remaining() - 4 >= bytes.getInt(bytes.position())) {
        int size = bytes.getInt();
        frames.add(bytes.slice(bytes.position(), size));
        bytes.position(bytes.position() + size);
      }
      unfinished.reset();
      unfinished.write(bytes.array(), bytes.position(), bytes.remaining());
      return 0;
    }

    @Override
    public void onReceiveComplete() {}

    @Override
    public void onWritable() {}

    @Override
    public void onClose(@Nullable Throwable cause) {
      closed = true;
    }
  }
}
