package io.millrace.benchmark.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.FloorBroker;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Scale;
import io.millrace.benchmark.row.Trial;
import io.millrace.toolkit.load.client.LoadShape;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FleetRowTest {
  @Test
  void everyRecordOfTheFleetPassesThroughTheFloor(@TempDir Path directory) throws IOException {
    var row = new FleetRow(false, new LoadShape(20, 12, 6, 1_000));
    try (BrokerUnderTest floor = FloorBroker.prepare(directory)) {
      var trial =
          new Trial("fleet", floor, List.of(), new Scale(0.25, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0), 1);
      try {
        row.prepare(trial);
        Measurement run = row.warmUp(trial);

        assertThat(run.checked()).endsWith(" 0 lost, 0 duplicated, 0 reordered, 0 corrupt");
        assertThat(run.value(Metric.RECORDS_PER_SECOND)).isPositive();
      } finally {
        row.finish(trial);
      }
    }
  }
}
