package io.millrace.benchmark.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.FloorBroker;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Nodes;
import io.millrace.benchmark.row.Scale;
import io.millrace.benchmark.row.Trial;
import io.millrace.toolkit.load.client.LoadShape;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FleetLoadTest {
  @Test
  void everyRecordOfTheFleetPassesThroughTheFloor(@TempDir Path directory) throws IOException {
    try (BrokerUnderTest floor = FloorBroker.prepare(directory);
        var trial = new Trial("test", floor, Scale.QUICK)) {
      var fleet = new FleetLoad(trial.start(Nodes.THREE), new LoadShape(20, 12, 6, 1_000), 3);
      assertThat(fleet.measure(2_000, 0.25).value(Metric.RECORDS_PER_SECOND)).isPositive();
      assertThat(fleet.check()).endsWith(" 0 lost, 0 duplicated, 0 reordered, 0 corrupt");
    }
  }

  @Test
  void everyOrderOfTheCheckoutGetsOneInvoiceFromTheFloor(@TempDir Path directory)
      throws IOException {
    try (BrokerUnderTest floor = FloorBroker.prepare(directory);
        var trial = new Trial("test", floor, Scale.QUICK)) {
      Trial run = trial.start(Nodes.THREE);
      var checkout = new CheckoutLoad(run, LoadShape.checkout(3, 6, 250, 20), 500);
      assertThat(checkout.measure(run).value(Metric.REQUESTS_PER_SECOND)).isPositive();
      assertThat(checkout.account()).endsWith(" 0 lost, 0 duplicated, 0 reordered, 0 corrupt");
    }
  }
}
