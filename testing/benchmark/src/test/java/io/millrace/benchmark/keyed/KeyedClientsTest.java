package io.millrace.benchmark.keyed;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.FloorBroker;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.row.Nodes;
import io.millrace.benchmark.row.Scale;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyedClientsTest {
  @Test
  void eachGroupReadsEveryRecordFromTheFloorOverTls(@TempDir Path directory) throws IOException {
    try (BrokerUnderTest floor = FloorBroker.prepare(directory);
        var trial = new Trial("test", floor, Scale.QUICK)) {
      var clients = new KeyedClients(trial.start(Nodes.TLS), new KeyedLoad(1_000, 1_000, 7, 2, 1));
      for (int records : List.of(200, 100)) {
        assertThat(clients.send(1_000, Limit.requests(records)).latencyMicros().getTotalCount())
            .isEqualTo(2 * records);
      }
    }
  }
}
