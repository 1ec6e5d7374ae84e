package io.millrace.network.request.connection;

import io.millrace.runtime.Connection;
import io.millrace.runtime.ConnectionHandler;
import io.millrace.runtime.DirectMemoryFullException;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.ReceiveBuffer;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates a [WireConnection] once its socket is open, passes the socket's events on, and decides
/// what the end of the client's input means.
final class AcceptedSocket implements ConnectionHandler {

  private static final Logger LOG = LoggerFactory.getLogger(WireConnection.class);

  /// A client shuts down its output right after its last request, and times out much later.
  private static final long GIVE_UP_NANOS = 1_000_000_000L;

  private final Function<Connection, WireConnection> factory;
  private @Nullable WireConnection connection;
  private @Nullable RequestIntake intake;

  AcceptedSocket(Function<Connection, WireConnection> factory) {
    this.factory = factory;
  }

  private WireConnection connection() {
    return Invariant.present(connection, "open connection");
  }

  @Override
  public void onOpen(Connection socket) {
    connection = factory.apply(socket);
    intake = connection.intake();
    connection.open();
  }

  @Override
  public int onReceive(ReceiveBuffer in) {
    return Invariant.present(intake, "open connection").onReceive(in);
  }

  @Override
  public void onReceiveComplete() {
    connection().onReceiveComplete();
  }

  @Override
  public void onWritable() {
    connection().onWritable();
  }

  /// As in Kafka, a client that has shut down its output still gets its responses. That cannot be
  /// told from a disconnect, which must free the connection at once in three cases: it belongs to a
  /// node, it waits to be served, or its client has given up on a request that is still queued.
  @Override
  public boolean keepsOpenAfterInput() {
    WireConnection open = connection();
    boolean gaveUp =
        open.responses().queuedRequests() > 0
            && open.context().nanos() - open.activity().lastNanos() > GIVE_UP_NANOS;
    return open.isAuthenticated()
        && !open.isNode()
        && !gaveUp
        && !open.pauses().reasons().contains(Pause.NOT_ADMITTED)
        && !open.pauses().reasons().contains(Pause.NOT_SERVING);
  }

  @Override
  public boolean hasPendingOutput() {
    return !connection().responses().isEmpty();
  }

  @Override
  public boolean beginDraining() {
    return connection().intake().beginDraining();
  }

  @Override
  public void onClose(@Nullable Throwable cause) {
    if (connection != null) {
      report(connection, cause);
      connection.toClosed();
    }
  }

  private static void report(WireConnection closed, @Nullable Throwable cause) {
    LoopContext context = closed.context();
    if (cause instanceof DirectMemoryFullException) {
      context.counters().onClosedForMemory(1);
      context.warn(LOG, "closing {}: {}", closed.id(), cause.getMessage());
    } else if (cause instanceof SSLException) {
      String reason = "TLS has failed: " + cause.getMessage();
      if (reason.contains("TOO_MANY_KEY_UPDATES")) {
        reason +=
            ". A Java client has renewed its keys, and will reconnect. See docs/secure/tls.md";
      }
      if (closed.refused(reason)) {
        context.warn(LOG, "closing {}: {}", closed.id(), reason);
      }
    } else if (cause != null) {
      LOG.debug("{} is gone", closed.id(), cause);
    }
  }
}
