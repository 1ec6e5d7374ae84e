package io.millrace.network.request.connection;

import io.millrace.runtime.Connection;
import io.millrace.runtime.ConnectionHandler;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.ReceiveBuffer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Creates a [WireConnection] once its socket is open, and passes the socket's events on.
final class AcceptedSocket implements ConnectionHandler {

  private final Function<Connection, WireConnection> factory;
  private @Nullable WireConnection connection;

  AcceptedSocket(Function<Connection, WireConnection> factory) {
    this.factory = factory;
  }

  private WireConnection connection() {
    return Invariant.present(connection, "open connection");
  }

  @Override
  public void onOpen(Connection socket) {
    connection = factory.apply(socket);
    connection.open();
  }

  @Override
  public int onReceive(ReceiveBuffer in) {
    return connection().onReceive(in);
  }

  @Override
  public void onReceiveComplete() {
    connection().onReceiveComplete();
  }

  @Override
  public void onWritable() {
    connection().onWritable();
  }

  @Override
  public boolean keepsOpenAfterInput() {
    return connection().keepsOpenAfterInput();
  }

  @Override
  public boolean hasPendingOutput() {
    return !connection().responses().isEmpty();
  }

  @Override
  public boolean beginDraining() {
    return connection().beginDraining();
  }

  @Override
  public void onClose(@Nullable Throwable cause) {
    if (connection != null) {
      connection.onClose(cause);
    }
  }
}
