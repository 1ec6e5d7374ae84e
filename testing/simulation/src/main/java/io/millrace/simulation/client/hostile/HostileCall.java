package io.millrace.simulation.client.hostile;

import io.millrace.runtime.Connection;
import io.millrace.runtime.ConnectionHandler;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Network;
import io.millrace.runtime.ReceiveBuffer;
import org.jspecify.annotations.Nullable;

/// A connection for one message: sends it, throws away what comes back or does not read it, and
/// goes after a while.
final class HostileCall implements ConnectionHandler {

  private static final int CONNECT_TIMEOUT_MS = 1_000;

  private final EventLoop loop;
  private final byte[] message;
  private final boolean reads;
  private final long stayNanos;

  HostileCall(EventLoop loop, byte[] message, boolean reads, long stayNanos) {
    this.loop = loop;
    this.message = message;
    this.reads = reads;
    this.stayNanos = stayNanos;
  }

  /// @param address `host:port`
  void begin(Network network, String address) {
    int colon = address.lastIndexOf(':');
    network.connect(
        loop,
        address.substring(0, colon),
        Integer.parseInt(address.substring(colon + 1)),
        CONNECT_TIMEOUT_MS,
        this);
  }

  @Override
  public void onOpen(Connection connection) {
    connection.reserve(message.length).put(message);
    connection.commit();
    connection.flush();
    connection.setReading(reads);
    loop.schedule(stayNanos, connection::close);
  }

  @Override
  public int onReceive(ReceiveBuffer in) {
    in.readIndex(in.readIndex() + in.readableBytes());
    return 0;
  }

  @Override
  public void onReceiveComplete() {}

  @Override
  public void onWritable() {}

  @Override
  public void onClose(@Nullable Throwable cause) {}
}
