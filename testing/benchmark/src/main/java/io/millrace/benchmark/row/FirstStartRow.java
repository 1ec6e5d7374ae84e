package io.millrace.benchmark.row;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import java.io.IOException;

/// The first start of a new node. Millrace formats its directory within that time, Kafka before.
public final class FirstStartRow implements Row {
  @Override
  public Measurement run(Trial trial) throws IOException {
    trial.broker().stop();
    try (BrokerCluster own = trial.broker().cluster(trial.row() + "-" + trial.number(), 1)) {
      Meter meter = Meter.startUnborn(trial.others());
      BrokerUnderTest.Start start = own.node(1).start();
      Usage usage = meter.stop(own.node(1).pid());
      return new Measurement(
          StartRow.values(start, usage), usage.foreign(), "Metadata names the broker");
    }
  }
}
