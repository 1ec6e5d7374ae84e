package io.millrace.peer;

import io.millrace.runtime.Connection;
import io.millrace.runtime.ConnectionHandler;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.ReceiveBuffer;
import java.nio.ByteBuffer;
import java.util.Objects;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.jspecify.annotations.Nullable;

/// The server side of a connection with Kafka's framing.
public abstract class FakePeer implements ConnectionHandler {
  private @Nullable Connection connection;

  protected abstract void handle(ByteBuffer request);

  protected EventLoop loop() {
    return Objects.requireNonNull(connection).loop();
  }

  @Override
  public int onReceive(ReceiveBuffer in) {
    while (in.readableBytes() >= 4) {
      int size = in.bytes().getInt(in.readIndex());
      if (in.readableBytes() < 4 + size) {
        return 4 + size;
      }
      byte[] request = new byte[size];
      in.bytes().get(in.readIndex() + 4, request);
      in.readIndex(in.readIndex() + 4 + size);
      handle(ByteBuffer.wrap(request));
    }
    return 0;
  }

  @Override
  public void onOpen(Connection opened) {
    connection = opened;
  }

  @Override
  public void onReceiveComplete() {}

  @Override
  public void onWritable() {}

  @Override
  public void onClose(@Nullable Throwable cause) {}

  protected void sendFrame(ByteBuffer frame) {
    Connection to = Objects.requireNonNull(connection);
    ByteBuffer out = to.reserve(4 + frame.remaining());
    out.putInt(frame.remaining()).put(frame);
    to.commit();
    to.flush();
  }

  void answer(RequestHeader header, ApiMessage response) {
    sendFrame(encode(header, response));
  }

  protected static ByteBuffer encode(RequestHeader header, ApiMessage response) {
    short version = header.apiVersion();
    return RequestUtils.serialize(
        new ResponseHeaderData().setCorrelationId(header.correlationId()),
        header.apiKey().responseHeaderVersion(version),
        response,
        version);
  }

  SSLSession tls() {
    return Objects.requireNonNull(connection).tls();
  }
}
