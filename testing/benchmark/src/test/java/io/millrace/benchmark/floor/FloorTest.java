package io.millrace.benchmark.floor;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.FloorBroker;
import io.millrace.benchmark.load.BatchClients;
import io.millrace.benchmark.load.Filled;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.row.Scale;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.Payload;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FloorTest {
  @Test
  void givesBackEveryBatchThatItHasAcknowledged(@TempDir Path directory) throws IOException {
    try (BrokerUnderTest floor = FloorBroker.prepare(directory);
        var trial = new Trial("test", floor, Scale.QUICK)) {
      floor.start();
      var clients = trial.own(BatchClients.connect(trial.topic(2), Payload.BULK, 3, 2));

      Outcome closed = clients.produce(5, Limit.requests(120));
      assertThat(closed.requests())
          .isEqualTo(120)
          .isEqualTo(closed.latencyMicros().getTotalCount());
      BatchClients.Paced paced = clients.produceAt(1_000, Limit.requests(10));
      assertThat(paced.delivered().latencyMicros().getTotalCount()).isEqualTo(2 * 10 * 63);

      Filled data = clients.written();
      assertThat(data.records()).isEqualTo(closed.records() + paced.acknowledged().records());
      assertThat(data.readBack()).endsWith("read back");
      assertThat(trial.own(data.readers(2)).replay(1e6, Limit.requests(40)).bytes())
          .isGreaterThan(2 * closed.bytes());
    }
  }
}
