package io.millrace.benchmark.tier;

import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.clients.admin.Admin;

/// What a broker spends on copying closed segments, with no client at work.
public final class UploadRow extends TierRow {
  private final boolean samePlugin;

  public UploadRow(boolean samePlugin) {
    this.samePlugin = samePlugin;
  }

  @Override
  boolean samePlugin() {
    return samePlugin;
  }

  @Override
  Measurement run(Trial trial, Admin admin, Path store) throws IOException {
    try (Backlog backlog = Backlog.of(trial, admin, trial.scale().bulkBytes())) {
      Meter meter = trial.meter();
      long bytes = backlog.upload();
      Usage usage = trial.stop(meter);
      backlog.offload(trial);
      return new Measurement(Trial.costs(usage, 0, bytes), usage.foreign(), backlog.readBack());
    }
  }
}
