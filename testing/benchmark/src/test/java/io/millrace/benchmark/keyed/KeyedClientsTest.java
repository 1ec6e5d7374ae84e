package io.millrace.benchmark.keyed;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.FloorBroker;
import io.millrace.benchmark.broker.TlsCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class KeyedClientsTest {
  @Test
  void eachGroupReadsEveryRecordFromTheFloorOverTls(@TempDir Path directory) throws IOException {
    var load = new KeyedLoad(1_000, 1_000, 7, 3, 2, 1, true);
    try (BrokerUnderTest floor = FloorBroker.prepare(directory);
        BrokerCluster cluster = TlsCluster.of(floor, "tls", 3)) {
      cluster.begin();
      try (var clients = new KeyedClients(cluster, "orders", load, false)) {
        clients.awaitAssignment();

        assertThat(clients.run(1_000, 0.2).latencyNanos().getTotalCount()).isEqualTo(2 * 200);
        assertThat(clients.run(1_000, 0.1).latencyNanos().getTotalCount()).isEqualTo(2 * 100);
      }
    }
  }
}
