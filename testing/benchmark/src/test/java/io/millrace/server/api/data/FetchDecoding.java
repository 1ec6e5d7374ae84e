package io.millrace.server.api.data;

import io.millrace.network.request.wire.WireReader;
import io.millrace.replication.session.FetchParams;
import io.millrace.replication.session.PartitionData;
import io.millrace.replication.session.PartitionKey;
import io.millrace.toolkit.load.wire.Requests;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/// Decoding a Fetch request by hand, beside Kafka's generated class. In the package of what it
/// measures, which is nobody else's business.
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class FetchDecoding implements FetchParams.Visitor {
  /// Partitions that the request names; none is what a session asks with at the end of its logs.
  @Param({"0", "1", "100"})
  public int partitions;

  private final WireReader reader = new WireReader();
  private ByteBuffer frame = ByteBuffer.allocate(0);
  private int body;
  private final FetchRequest decoded = new FetchRequest();

  /// Public, so that decoding it is not dead code.
  public long offsets;

  @Setup
  public void encode() {
    var request = new Requests("bench", "topic", new Uuid(1, 2), 1 << 20, 500);
    ByteBuffer out = ByteBuffer.allocateDirect(8 * 1024);
    short version = ApiKeys.FETCH.latestVersion();
    request.beginFetch(out, version, 0, 7, 3, partitions);
    for (int i = 0; i < partitions; i++) {
      request.fetchPartition(out, version, i, -1, 1_000_000L + i);
    }
    request.endFetch(out, version, partitions);
    frame = out.flip();
    ByteBuffer header = frame.duplicate().position(Integer.BYTES);
    RequestHeader.parse(header);
    body = header.position();
  }

  @Benchmark
  public Object byHand() {
    reader.reset(frame, body, frame.limit() - body);
    decoded.read(reader, ApiKeys.FETCH.latestVersion());
    decoded.visitPartitions(this);
    return decoded;
  }

  @Override
  public void onPartition(PartitionKey key, PartitionData data) {
    offsets += data.fetchOffset;
  }

  @Override
  public void onForgotten(PartitionKey key) {}

  @Benchmark
  public Object generated() {
    ByteBuffer bytes = frame.duplicate().position(body);
    return new FetchRequestData(new ByteBufferAccessor(bytes), ApiKeys.FETCH.latestVersion());
  }
}
