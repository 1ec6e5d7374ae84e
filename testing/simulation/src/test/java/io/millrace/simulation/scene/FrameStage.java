package io.millrace.simulation.scene;

import io.millrace.replication.frame.FrameReader;
import io.millrace.replication.frame.FrameRequest;
import io.millrace.replication.frame.FrameStream;
import io.millrace.replication.frame.Join;
import io.millrace.replication.frame.Row;
import io.millrace.replication.limits.ReplicationSettings;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.TopicSettings;
import io.millrace.runtime.Connection;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.EventLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/// Broker 1 leads a partition in epoch 1, and has a stream of frames to broker 2, which the scene
/// plays. Kafka's classes parse every request and response.
final class FrameStage {

  static final int LEADER = 1;
  static final int FOLLOWER = 2;
  static final int EPOCH = 1;
  static final long BROKER_EPOCH = 7;

  final Stage stage = new Stage(Stage.CACHED);
  final Partition partition = stage.partition(0);
  final FrameRequest request =
      new FrameRequest(FOLLOWER, BROKER_EPOCH, ReplicationSettings.DEFAULTS);
  final FrameStream stream;
  int wakeups;

  private int partitionEpoch;
  private long frames;

  FrameStage() {
    stream =
        new FrameStream(
            (join, slot) -> partition.leaderFrames().join(FOLLOWER, BROKER_EPOCH, join, slot),
            () -> wakeups++,
            () -> 0,
            stage.nanos());
    elect(LEADER, EPOCH, LEADER, FOLLOWER);
    fetch(0);
  }

  /// With the follower in slot 0, and the row that confirms its join sent.
  static FrameStage joined(boolean syncs) {
    var frames = new FrameStage();
    frames.request.join(0, new Join(ReplicaScenes.TOPIC, 0, EPOCH, 0, -1, 0, 0, syncs));
    frames.exchange();
    return frames;
  }

  void elect(int leader, int epoch, int... isr) {
    int[] replicas = {LEADER, FOLLOWER};
    partition
        .transitions()
        .apply(
            new LeaderState(leader, epoch, ++partitionEpoch, replicas, isr, false),
            new TopicSettings(Stage.CACHED, 1));
  }

  /// An ordinary fetch.
  void fetch(long offset) {
    ReplicaScenes.fetches(partition, FOLLOWER, BROKER_EPOCH, offset, -1);
  }

  void append(int batches) {
    for (int i = 0; i < batches; i++) {
      ByteBuffer batch = Stage.direct(LogScenes.batch(Stage.START_MS, "k", "v"));
      stage.step(() -> Stage.produce(partition, batch));
    }
  }

  /// Sends a request that acknowledges all frames, and returns the rows of its frame.
  List<Row> exchange() {
    send();
    List<Row> rows = receive();
    request.onFrameProcessed();
    return rows;
  }

  void send() {
    FetchRequestData parsed = nextRequest();
    execute(parsed.unknownTaggedFields().getFirst().data(), parsed.maxBytes());
  }

  FetchRequestData nextRequest() {
    ByteBuffer body = ByteBuffer.allocate(request.bodyBytes());
    request.writeBody(body);
    Stage.check(!body.hasRemaining(), "the request is shorter than its size");
    return new FetchRequestData(new ByteBufferAccessor(body.flip()), request.latestVersion());
  }

  void execute(byte[] field, int maxBytes) {
    stream.onRequest(ByteBuffer.wrap(field), 0, field.length, maxBytes, stage.nanos());
  }

  List<Row> receive() {
    long number = frames;
    return rows(response(), number);
  }

  /// The body of the response to the last request.
  ByteBuffer response() {
    var out = new Output();
    stage.step(() -> stream.writeFrame(out, 0, 0));
    frames++;
    ByteBuffer bytes = out.bytes.flip();
    Stage.check(bytes.getInt() == bytes.remaining(), "the response has another size");
    ByteBuffer body = bytes.slice(9, bytes.limit() - 9);
    ByteBuffer parsed = body.duplicate();
    new FetchResponseData().read(new ByteBufferAccessor(parsed), request.latestVersion());
    Stage.check(!parsed.hasRemaining(), "the response is no Fetch response");
    return body;
  }

  static List<Row> rows(ByteBuffer body, long number) {
    var reader = new FrameReader();
    List<Row> rows = new ArrayList<>();
    if (reader.open(body, number)) {
      for (Row row = new Row(); reader.next(body, row); row = new Row()) {
        rows.add(row);
      }
    }
    return rows;
  }

  private final class Output implements Connection {
    final ByteBuffer bytes = ByteBuffer.allocate(1 << 16);

    @Override
    public ByteBuffer reserve(int length) {
      return bytes.limit(bytes.position() + length);
    }

    @Override
    public void commit() {
      Stage.check(!bytes.hasRemaining(), "reserved bytes are not written");
    }

    @Override
    public void write(DiskFile file, long position, int length, boolean recent) {
      try {
        file.read(reserve(length), position);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      file.release();
    }

    @Override
    public EventLoop loop() {
      return stage.loop();
    }

    @Override
    public InetSocketAddress remote() {
      return local();
    }

    @Override
    public InetSocketAddress local() {
      return InetSocketAddress.createUnresolved("n", 0);
    }

    @Override
    public void flush() {}

    @Override
    public long queuedBytes() {
      return 0;
    }

    @Override
    public void setReading(boolean reading) {}

    @Override
    public void close() {}
  }
}
