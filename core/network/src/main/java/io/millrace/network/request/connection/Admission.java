package io.millrace.network.request.connection;

import io.millrace.network.request.RebootstrapRule;
import io.millrace.network.request.gate.ConnectionGate;
import io.millrace.runtime.Application;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.ReceiveBuffer;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One connection before its [ConnectionGate]. Belongs to the connection's loop.
final class Admission implements ConnectionGate.Arrival {

  private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

  /// The size, API key, version and correlation id precede the client id.
  private static final int CLIENT_ID_POSITION = 12;

  private static final int MAX_LOGGED_WAITING = 10;
  private static final int MAX_INSPECTED_BYTES = 1_024;

  private final RequestChannel connection;
  private final NodeContext node;
  private final InetAddress peer;
  private final Consumer<ConnectionGate.Verdict> onVerdict;
  private final ConnectionGate gate;
  private boolean admitted;
  private long sinceNanos;

  /// @param onVerdict runs on the loop when the connection is admitted or refused
  Admission(
      RequestChannel connection, InetAddress peer, Consumer<ConnectionGate.Verdict> onVerdict) {
    this.connection = connection;
    this.node = connection.context().node();
    this.peer = peer;
    this.onVerdict = onVerdict;
    this.gate = node.gate(connection.listener().role());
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
    return peer;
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
      case ConnectionGate.Verdict.Admitted _ -> admit(verdict);
      case ConnectionGate.Verdict.Waiting _ -> {
        if (gate.isPlaceWanted(listener()) && gate.waiting() <= MAX_LOGGED_WAITING) {
          connection
              .context()
              .warn(
                  LOG,
                  "connection from {} waits: listener {} is at its limit of connections",
                  peer(),
                  listener().value());
        }
        node.loops().makeRoom(connection.listener().role());
      }
      case ConnectionGate.Verdict.Refused refused -> refuse(refused);
    }
  }

  /// Inspects the first request of a waiting connection without consuming it. Nodes and operators
  /// get a reserved place, and must still authenticate. Other connections are not read further.
  ///
  /// @return false while more of the request must be read
  boolean inspect(ReceiveBuffer in) {
    if (in.readableBytes() < Integer.BYTES) {
      return false;
    }
    int size = Integer.BYTES + in.bytes().getInt(in.readIndex());
    boolean small = size > CLIENT_ID_POSITION && size <= MAX_INSPECTED_BYTES;
    if (small && in.readableBytes() < size) {
      return false;
    }
    if (small
        && privilegedClientId(
                in.bytes().slice(in.readIndex() + Integer.BYTES, size - Integer.BYTES))
            instanceof String clientId
        && gate.tryReserve(this, Application.of("", clientId))) {
      hear(new ConnectionGate.Verdict.Admitted());
    }
    return true;
  }

  /// Null unless the request claims to come from a node or an operator.
  private static @Nullable String privilegedClientId(ByteBuffer request) {
    try {
      RequestHeader header = RequestHeader.parse(request);
      boolean privileged =
          RebootstrapRule.isOwnClientId(header.clientId())
              || (header.apiKey() == ApiKeys.API_VERSIONS
                  && new ApiVersionsRequestData(
                          new ByteBufferAccessor(request), header.apiVersion())
                      .clientSoftwareName()
                      .equals(ClientAccount.NODE_SOFTWARE));
      return privileged ? header.clientId() : null;
    } catch (RuntimeException _) {
      return null; // A malformed request is reported once the connection is admitted.
    }
  }

  private void admit(ConnectionGate.Verdict verdict) {
    if (connection.isClosed()) {
      gate.left(this, true);
      return;
    }
    admitted = true;
    sinceNanos = node.clock().nanos();
    node.counters().onOpened();
    onVerdict.accept(verdict);
    if (gate.isOverfull()) {
      node.loops().shed(connection.listener().role());
    }
  }

  private void refuse(ConnectionGate.Verdict.Refused refused) {
    onVerdict.accept(refused);
    node.counters().onRefused();
    connection
        .context()
        .warn(LOG, "connection from {} refused: {} is reached", peer(), refused.reason());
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
