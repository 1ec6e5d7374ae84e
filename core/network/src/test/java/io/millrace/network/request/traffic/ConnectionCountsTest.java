package io.millrace.network.request.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.network.ClientInformation;
import org.junit.jupiter.api.Test;

class ConnectionCountsTest {

  private final ConnectionCounts counts = new ConnectionCounts();

  @Test
  void connectionsAreCountedByListener() {
    counts.onOpened("PLAINTEXT");
    counts.onOpened("PLAINTEXT");
    counts.onClosed("PLAINTEXT");
    ConnectionCounts sum = new ConnectionCounts();
    sum.add(counts);
    sum.add(counts);

    assertThat(sum.listeners())
        .containsExactlyEntriesOf(
            java.util.Map.of("PLAINTEXT", new ConnectionCounts.OfListener(4, 2, 0)));
  }

  @Test
  void clientsCannotMakeAnyNumberOfKinds() {
    for (int i = 0; i < 10_000; i++) {
      counts.addOpen(new ClientInformation("client", "1." + i));
    }

    assertThat(counts.software()).hasSize(ConnectionCounts.MOST_SOFTWARE + 1);
    assertThat(counts.software().values()).contains(10_000L - ConnectionCounts.MOST_SOFTWARE);
  }
}
