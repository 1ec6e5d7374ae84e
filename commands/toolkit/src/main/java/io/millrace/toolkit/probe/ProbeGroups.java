package io.millrace.toolkit.probe;

import io.millrace.admin.client.BrokerClient;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;

/// Finds a group id for each coordinator. The ids are the same in every run, so that restarts leave
/// no further groups behind. One thread at a time.
final class ProbeGroups implements AutoCloseable {
  /// These hash to all of the default 50 partitions of `__consumer_offsets`.
  private static final int CANDIDATES = 300;

  private static final int TIMEOUT_MS = 3_000;

  private final BrokerClient client;
  private final List<String> candidates;
  private final Map<String, Integer> chosen = new HashMap<>();
  private int lookups;

  ProbeGroups(Map<String, Object> config, String prefix) {
    client = new BrokerClient(config, TIMEOUT_MS);
    candidates = IntStream.range(0, CANDIDATES).mapToObj(i -> prefix + i).toList();
    // Brokers before Kafka 3.0 cannot look up several ids at once.
    chosen.put(candidates.getFirst(), -1);
  }

  /// The groups to commit for, with their coordinators. A chosen group stays chosen.
  Map<String, Integer> refresh(List<Node> brokers) throws IOException, InterruptedException {
    var request =
        new FindCoordinatorRequest.Builder(
            new FindCoordinatorRequestData().setCoordinatorKeys(candidates));
    Node broker = brokers.get(Math.floorMod(lookups++, brokers.size()));
    for (var response :
        client.ask(Map.of(broker, request), FindCoordinatorResponse.class).values()) {
      var found = response.coordinators().stream().filter(it -> it.errorCode() == 0).toList();
      found.forEach(it -> chosen.replace(it.key(), it.nodeId()));
      for (var coordinator : found) {
        if (!chosen.containsValue(coordinator.nodeId())) {
          chosen.put(coordinator.key(), coordinator.nodeId());
        }
      }
    }
    return Map.copyOf(chosen);
  }

  @Override
  public void close() {
    client.close();
  }
}
