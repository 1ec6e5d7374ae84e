package io.millrace.benchmark.load;

import io.millrace.benchmark.wire.Payload;
import io.millrace.toolkit.load.wire.PrebuiltBatch.Check;
import java.io.IOException;
import java.util.Arrays;
import java.util.stream.LongStream;

/// A topic with copies of one batch, and its acknowledged end offsets.
public record Filled(Topic topic, Payload payload, long[] endOffsets) {
  private static final int DEPTH = 16;
  private static final int MAX_READERS = 32;

  /// Fills an empty topic with records of 1 KiB.
  public static Filled with(Topic topic, long bytes) throws IOException {
    return with(topic, Payload.BULK, bytes / Payload.BULK.valueBytes());
  }

  public static Filled with(Topic topic, Payload payload, long batches) throws IOException {
    try (var clients = BatchClients.connect(topic, payload, 1, 0)) {
      clients.produce(DEPTH, Limit.requests(batches));
      return clients.written();
    }
  }

  public static Filled withOneEach(Topic topic) throws IOException {
    return with(topic, Payload.SMALL, topic.partitions());
  }

  /// The same topic on another listener, or on a mirror.
  public Filled at(ClusterAdmin cluster) {
    return new Filled(cluster.topic(topic.name()), payload, endOffsets);
  }

  public long records() {
    return LongStream.of(endOffsets).sum();
  }

  /// Connections with one partition each, for [BatchClients#replay].
  public BatchClients readers(int count) throws IOException {
    var clients = new BatchClients(topic, payload, 0, count, Check.NONE);
    clients.replay(Double.POSITIVE_INFINITY, Limit.requests(0));
    return clients;
  }

  /// Waits for the leaders, and fails unless each partition ends where it was acknowledged.
  public void awaitEnds() {
    int partition = Arrays.mismatch(endOffsets, topic.endOffsets());
    LoadException.require(partition < 0, "partition " + partition + " has another end offset");
  }

  /// Verifies the offset and checksum of every batch, and returns a description of that.
  public String readBack() throws IOException {
    awaitEnds();
    int readers = Math.min(MAX_READERS, topic.partitions());
    try (var clients = new BatchClients(topic, payload, 0, readers, Check.CHECKSUM)) {
      clients.generator.awaitOffsets(endOffsets);
    }
    return "%,d acknowledged records read back".formatted(records());
  }
}
