package io.millrace.metadata.controller;

import io.millrace.peer.WireTags;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.Nullable;

/// Carries the balancer's requests for disk usage in heartbeats, because a dedicated controller may
/// have no credentials for the brokers' listeners. Each heartbeat response repeats a [Request]
/// until a heartbeat has the [Report]. Thread-safe.
public final class DiskSurveys {

  /// @param brokers whose disks to describe: the recipient, and perhaps brokers that cannot report
  public record Request(long id, List<Integer> brokers) {
    void attach(BrokerHeartbeatResponseData response) {
      var out = ByteBuffer.allocate(Long.BYTES + Integer.BYTES * brokers.size()).putLong(id);
      brokers.forEach(out::putInt);
      response.unknownTaggedFields().add(new RawTaggedField(WireTags.DISK_SURVEY, out.array()));
    }

    public static @Nullable Request in(BrokerHeartbeatResponseData response) {
      if (!(field(response) instanceof ByteBuffer in)) {
        return null;
      }
      long id = in.getLong();
      List<Integer> brokers = new ArrayList<>();
      while (in.remaining() >= Integer.BYTES) {
        brokers.add(in.getInt());
      }
      return new Request(id, brokers);
    }
  }

  /// @param id of the request
  public record Report(long id, ByteBuffer content) {
    public void attach(BrokerHeartbeatRequestData request) {
      var out = ByteBuffer.allocate(Long.BYTES + content.remaining());
      out.putLong(id).put(content.duplicate());
      request.unknownTaggedFields().add(new RawTaggedField(WireTags.DISK_SURVEY, out.array()));
    }
  }

  private record Pending(Request request, Consumer<ByteBuffer> onReport) {}

  private final Map<Integer, Pending> pending = new TreeMap<>();

  /// Replaces the broker's earlier request.
  ///
  /// @param onReport runs on the controller's thread, and must not block
  public synchronized void ask(int broker, Request request, Consumer<ByteBuffer> onReport) {
    pending.put(broker, new Pending(request, onReport));
  }

  public synchronized void cancel(long id) {
    pending.values().removeIf(it -> it.request.id == id);
  }

  synchronized void onHeartbeat(
      BrokerHeartbeatRequestData request, BrokerHeartbeatResponseData response) {
    if (!(pending.get(request.brokerId()) instanceof Pending asked)) {
      return;
    }
    if (field(request) instanceof ByteBuffer in && in.getLong() == asked.request.id) {
      pending.remove(request.brokerId());
      asked.onReport.accept(in);
    } else {
      asked.request.attach(response);
    }
  }

  private static @Nullable ByteBuffer field(ApiMessage message) {
    for (RawTaggedField field : message.unknownTaggedFields()) {
      if (field.tag() == WireTags.DISK_SURVEY && field.size() >= Long.BYTES) {
        return ByteBuffer.wrap(field.data());
      }
    }
    return null;
  }
}
