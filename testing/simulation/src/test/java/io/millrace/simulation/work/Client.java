package io.millrace.simulation.work;

import io.millrace.runtime.Connection;
import io.millrace.runtime.ConnectionHandler;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.ReceiveBuffer;
import io.millrace.runtime.World;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.jspecify.annotations.Nullable;

/// One connection to a broker, without retries or timers. By default, any error fails the run.
final class Client implements ConnectionHandler {

  private static final int CONNECT_TIMEOUT_MS = 30_000;

  private record Pending(RequestHeader header, ApiMessage body, Consumer<ApiMessage> onResponse) {}

  private final String id;
  private final EventLoop loop;
  private final ArrayDeque<Pending> pending = new ArrayDeque<>();
  private @Nullable Connection connection;
  private int correlationId;
  private boolean lenient;

  Client(World machine, EventLoop loop, String id, String host, int port) {
    this.id = id;
    this.loop = loop;
    machine.network().connect(loop, host, port, CONNECT_TIMEOUT_MS, this);
  }

  /// Accepts errors, and being disconnected while idle.
  Client lenient() {
    lenient = true;
    return this;
  }

  <T extends ApiMessage> void send(ApiMessage request, Class<T> type, Consumer<T> onResponse) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    RequestHeader header = new RequestHeader(api, api.latestVersion(false), id, ++correlationId);
    Pending sent = new Pending(header, request, response -> onResponse.accept(type.cast(response)));
    loop.execute(() -> {
      pending.add(sent);
      if (connection != null) {
        write(connection, sent);
      }
    });
  }

  private static void write(Connection out, Pending request) {
    RequestHeader header = request.header();
    ByteBuffer bytes =
        RequestUtils.serialize(
            header.data(), header.headerVersion(), request.body(), header.apiVersion());
    out.reserve(Integer.BYTES + bytes.remaining()).putInt(bytes.remaining()).put(bytes);
    out.commit();
    out.flush();
  }

  @Override
  public void onOpen(Connection opened) {
    connection = opened;
    Meter.clientsAt(opened.local().getAddress());
    pending.forEach(request -> write(opened, request));
  }

  @Override
  public int onReceive(ReceiveBuffer in) {
    while (in.readableBytes() >= Integer.BYTES) {
      int size = in.bytes().getInt(in.readIndex());
      if (in.readableBytes() < Integer.BYTES + size) {
        return Integer.BYTES + size;
      }
      byte[] frame = new byte[size];
      in.bytes().get(in.readIndex() + Integer.BYTES, frame);
      in.readIndex(in.readIndex() + Integer.BYTES + size);
      Pending request = pending.remove();
      AbstractResponse response =
          AbstractResponse.parseResponse(ByteBuffer.wrap(frame), request.header());
      if (!lenient
          && response.errorCounts().keySet().stream().anyMatch(error -> error.code() != 0)) {
        throw new AssertionError(
            id + " got " + response.errorCounts() + " for " + request.header());
      }
      request.onResponse().accept(response.data());
    }
    return 0;
  }

  @Override
  public void onReceiveComplete() {}

  @Override
  public void onWritable() {}

  @Override
  public void onClose(@Nullable Throwable cause) {
    if (!lenient || !pending.isEmpty()) {
      throw new AssertionError(id + " was disconnected", cause);
    }
  }
}
