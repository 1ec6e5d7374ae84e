package io.millrace.network.request.connection;

import io.millrace.network.request.gate.ConnectionGate;
import io.millrace.runtime.EventLoop;
import java.net.InetAddress;
import org.apache.kafka.common.network.ListenerName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One connection before its [ConnectionGate]. Belongs to the connection's loop.
final class Admission implements ConnectionGate.Arrival {

  private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

  private final WireConnection connection;
  private final RequestPath path;
  private final ConnectionGate gate;
  private boolean admitted;
  private long sinceNanos;

  Admission(WireConnection connection, RequestPath path) {
    this.connection = connection;
    this.path = path;
    this.gate = path.gate(connection.listener().role());
  }

  boolean isAdmitted() {
    return admitted;
  }

  /// When it was admitted.
  long sinceNanos() {
    return sinceNanos;
  }

  void arrive() {
    obey(gate.arrive(this));
  }

  @Override
  public ListenerName listener() {
    return connection.listener().name();
  }

  @Override
  public InetAddress peer() {
    return connection.peer();
  }

  @Override
  public EventLoop loop() {
    return connection.loop();
  }

  @Override
  public void hear(ConnectionGate.Verdict verdict) {
    connection.context().mailbox().post(() -> obey(verdict));
  }

  /// What becomes of the connection.
  private void obey(ConnectionGate.Verdict verdict) {
    switch (verdict) {
      case ConnectionGate.Verdict.Admitted _ -> admit();
      case ConnectionGate.Verdict.Waiting _ -> {
        connection.pauses().begin(Pause.NOT_ADMITTED);
        if (gate.isPlaceWanted(listener())) {
          connection
              .context()
              .warn(
                  LOG,
                  "connection from {} waits: listener {} is at its limit of connections",
                  peer(),
                  listener().value());
        }
        path.makeRoom(connection.listener().role());
      }
      case ConnectionGate.Verdict.Refused refused -> refuse(refused);
    }
  }

  private void admit() {
    if (connection.isClosed()) {
      gate.left(this, true);
      return;
    }
    admitted = true;
    sinceNanos = path.clock().nanos();
    connection.activity().note(sinceNanos);
    path.counters().onOpened();
    connection.context().connections().onIdentity(connection);
    if (!path.isServing(connection.listener().role())) {
      connection.pauses().begin(Pause.NOT_SERVING);
    }
    connection.pauses().end(Pause.NOT_ADMITTED);
    if (gate.isOverfull()) {
      path.shed(connection.listener().role());
    }
  }

  private void refuse(ConnectionGate.Verdict.Refused refused) {
    connection.pauses().begin(Pause.NOT_ADMITTED);
    path.counters().onRefused();
    LOG.info("connection from {} refused: {} is reached", connection.peer(), refused.reason());
    if (refused.afterMs() == 0) {
      connection.close();
    } else {
      connection.loop().schedule(refused.afterMs() * 1_000_000L, connection::close);
    }
  }

  /// The connection is closed.
  void leave() {
    gate.left(this, admitted);
  }
}
