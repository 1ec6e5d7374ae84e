package io.millrace.benchmark.tier;

import io.millrace.benchmark.busy.BulkReaders;
import io.millrace.benchmark.load.Ledger;
import io.millrace.benchmark.load.PacedLoad;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Neighbours;
import io.millrace.benchmark.row.Topic;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.Payload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;

/// What a producer and a consumer at the tail notice of a reader of remote segments.
public final class ColdScanRow extends TierRow {
  private static final int PARTITIONS = 6;
  private static final double RECORDS_PER_SECOND = 2_000;

  private final boolean paced;

  /// @param paced whether the scan keeps to a rate; else it takes all that the machine gives
  public ColdScanRow(boolean paced) {
    this.paced = paced;
  }

  @Override
  Measurement run(Trial trial, Admin admin, Path store) throws IOException {
    Topic hot = Topic.create(trial, trial.row(), PARTITIONS);
    Ledger acknowledged = new Ledger(PARTITIONS);
    Ledger read = new Ledger(PARTITIONS);
    Map<Metric, Double> values = new EnumMap<>(Metric.class);
    try (Backlog backlog = Backlog.of(trial, admin, trial.scale().bulkBytes())) {
      backlog.offload(trial);
      try (PacedLoad load =
          new PacedLoad(hot.address(), hot.id(), Payload.random(100, 1), acknowledged, read)) {
        double seconds = trial.scale().seconds();
        // As long as a measurement: the local segments are deleted meanwhile.
        load.run(RECORDS_PER_SECOND, seconds);
        Meter meter = trial.meter();
        values.put(Metric.CALM_P99_MS, load.run(RECORDS_PER_SECOND, seconds).endToEnd().millis(99));
        try (Neighbours scan = BulkReaders.scanning(trial, backlog.filled(), paced)) {
          values.put(Metric.P99_MS, load.run(RECORDS_PER_SECOND, seconds).endToEnd().millis(99));
          scan.count(values, seconds);
          acknowledged.mustEqual(read);
          return new Measurement(
              values, trial.stop(meter).foreign(), "the scan got offsets without a gap");
        }
      }
    } finally {
      hot.delete();
    }
  }
}
