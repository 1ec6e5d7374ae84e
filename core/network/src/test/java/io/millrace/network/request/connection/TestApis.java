package io.millrace.network.request.connection;

import io.millrace.network.request.Responder;
import io.millrace.network.request.wire.WireReader;
import io.millrace.runtime.Connection;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.FileSlice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// Five APIs whose answers a test holds in its hand: ApiVersions is answered at once; Heartbeat
/// when the test says so; Produce, decoded by hand, too; Fetch with a part of a file; Metadata with
/// [#topics] topics.
final class TestApis {

  /// Heartbeats not answered yet, in the order in which they started.
  final List<Responder> heartbeats = new ArrayList<>();

  /// How many of the first heartbeats let the next one start.
  int overlappingHeartbeats;

  /// Produce requests not answered yet.
  final List<HeldAnswer> produces = new ArrayList<>();

  /// Bodies of the Produce requests that came.
  final List<byte[]> produced = new ArrayList<>();

  /// How often each Produce asks to be put off before it is taken; without end where negative.
  int early;

  /// How often a Produce was looked at.
  int looks;

  /// What each Produce and Fetch was told to wait, in milliseconds.
  final List<Integer> throttles = new ArrayList<>();

  /// Bytes that each Fetch counts as, and how many were withheld.
  long recordBytes;

  int withheld;

  int discarded;
  @Nullable DiskFile file;
  int fetchBytes;

  /// Added to each Produce and Fetch response.
  int paddingBytes;

  /// How many topics Metadata tells of, each with a name of 32 KB.
  int topics;

  private final Map<RequestChannel, MetadataWait> metadataWaits = new HashMap<>();

  ApiTable table() {
    return ApiTable.builder()
        .serve(ApiKeys.API_VERSIONS, (_, _, out) -> out.respond(new ApiVersionsResponseData()))
        .serve(ApiKeys.HEARTBEAT, (_, _, out) -> heartbeat(out))
        .serve(ApiKeys.METADATA, (_, _, out) -> out.respond(metadata()))
        .serveWire(ApiKeys.PRODUCE, this::produce)
        .serveWire(ApiKeys.FETCH, this::fetch)
        .build();
  }

  private void heartbeat(Responder out) {
    heartbeats.add(out);
    if (heartbeats.size() <= overlappingHeartbeats) {
      out.allowOverlap();
    }
  }

  private MetadataResponseData metadata() {
    MetadataResponseData response = new MetadataResponseData();
    for (int i = 0; i < topics; i++) {
      String name = i + "t".repeat(Short.MAX_VALUE - 10);
      response.topics().mustAdd(new MetadataResponseTopic().setName(name));
    }
    return response;
  }

  static HeartbeatResponseData beat() {
    return new HeartbeatResponseData();
  }

  private Progress produce(RequestChannel connection, WireHeader header, WireReader body) {
    looks++;
    MetadataWait metadata = metadataWaits.computeIfAbsent(connection, MetadataWait::new);
    if (early != 0 && metadata.tryBegin(100_000_000L)) {
      early--;
      return MetadataWait.WAIT;
    }
    metadata.end();
    byte[] bytes = new byte[body.remaining()];
    body.bytes().get(body.position(), bytes);
    produced.add(bytes);
    HeldAnswer answer = new HeldAnswer(connection, header.correlationId(), true);
    connection.enqueue(answer);
    produces.add(answer);
    return Progress.DONE;
  }

  private Progress fetch(RequestChannel connection, WireHeader header, WireReader body) {
    HeldAnswer answer = new HeldAnswer(connection, header.correlationId(), false);
    connection.enqueue(answer);
    connection.wake(answer);
    return Progress.DONE;
  }

  /// An answer that is a correlation id, and for Fetch a part of the file.
  final class HeldAnswer extends Answer {
    private final RequestChannel connection;
    private final int correlationId;
    private final boolean produce;

    HeldAnswer(RequestChannel connection, int correlationId, boolean produce) {
      this.connection = connection;
      this.correlationId = correlationId;
      this.produce = produce;
    }

    void release() {
      connection.context().mailbox().post(() -> connection.wakeInTurn(this));
    }

    @Override
    protected long fetchedBytes() {
      return produce ? 0 : recordBytes;
    }

    @Override
    protected void withhold() {
      withheld++;
    }

    @Override
    protected boolean encode(Connection out, int throttleMs) {
      throttles.add(throttleMs);
      int slice = produce ? 0 : fetchBytes;
      ByteBuffer buffer = out.reserve(8 + paddingBytes);
      buffer.putInt(4 + paddingBytes + slice).putInt(correlationId).put(new byte[paddingBytes]);
      out.commit();
      DiskFile source = file;
      if (slice > 0 && source != null) {
        source.retain();
        out.write(new FileSlice(source, 0, slice));
      }
      return true;
    }

    @Override
    protected void discard() {
      discarded++;
    }
  }
}
