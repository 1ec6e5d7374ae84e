package io.millrace.benchmark.tier;

import io.millrace.benchmark.load.Filled;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;

/// A filled partition on the first node, on its way to remote storage.
record Backlog(Trial run, Filled filled) {
  static final int SEGMENT_BYTES = 32 << 20;

  static Backlog of(Trial run, long bytes) throws IOException {
    Filled filled = Filled.with(run.topic(1, Map.of(), _ -> List.of(1)), bytes);
    run.settle();
    return new Backlog(run, filled);
  }

  /// Enables tiering, waits for all closed segments, and returns their payload bytes.
  long upload() {
    filled.topic().set("remote.storage.enable", true);
    return awaitActiveSegment(OffsetSpec.latestTiered());
  }

  /// Uploads, and leaves only the active segment on disk.
  Filled offload() throws IOException {
    upload();
    filled.topic().set("local.retention.bytes", 1);
    awaitActiveSegment(OffsetSpec.earliestLocal());
    run.settle();
    return filled;
  }

  /// Waits until an offset is within a segment of the partition's end, and returns the bytes below.
  private long awaitActiveSegment(OffsetSpec spec) {
    long recordBytes = filled.payload().valueBytes() / filled.payload().records();
    while (true) {
      long reached = filled.topic().offsets(spec)[0];
      if ((filled.records() - reached) * recordBytes <= SEGMENT_BYTES) {
        return reached * recordBytes;
      }
      Waits.until(
          "tiering beyond offset " + reached, () -> filled.topic().offsets(spec)[0] > reached);
    }
  }
}
