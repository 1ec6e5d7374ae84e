package io.millrace.benchmark.tier;

import io.millrace.benchmark.broker.Command;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Trial;
import io.millrace.runtime.CacheLines;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;

/// One consumer reads a remote partition once. A plain reader of the store's files is the
/// yardstick.
public final class BacklogRow extends TierRow {
  @Override
  Measurement run(Trial trial, Admin admin, Path store) throws IOException {
    try (Backlog backlog = Backlog.of(trial, admin, trial.scale().bulkBytes())) {
      backlog.offload(trial);
      List<Path> files;
      try (Stream<Path> all = Files.walk(store)) {
        files =
            all.filter(file ->
                    file.toString().endsWith(".log")
                        && file.toString().contains(backlog.filled().topic().id().toString()))
                .sorted()
                .toList();
      }
      forget(files, store);
      double plain = megabytesPerSecond(files);
      forget(files, store);
      Meter meter = trial.meter();
      String checked = backlog.readBack();
      Usage usage = trial.stop(meter);
      Map<Metric, Double> values = Trial.costs(usage, 0, backlog.bytes());
      values.put(Metric.MEGABYTES_PER_SECOND, backlog.bytes() / 1e6 / usage.seconds());
      values.put(Metric.STORE_MEGABYTES_PER_SECOND, plain);
      return new Measurement(values, usage.foreign(), checked);
    }
  }

  private static void forget(List<Path> files, Path store) throws IOException {
    for (Path file : files) {
      Command.run(List.of("dd", "if=" + file, "iflag=nocache", "count=0"), store);
    }
  }

  private static double megabytesPerSecond(List<Path> files) throws IOException {
    ByteBuffer buffer = CacheLines.allocate(1 << 20);
    long bytes = 0;
    long begin = System.nanoTime();
    for (Path file : files) {
      try (FileChannel channel = FileChannel.open(file)) {
        while (channel.read(buffer.clear()) > 0) {
          bytes += buffer.position();
        }
      }
    }
    return 1e3 * bytes / (System.nanoTime() - begin);
  }
}
