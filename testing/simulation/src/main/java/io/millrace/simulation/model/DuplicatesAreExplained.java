package io.millrace.simulation.model;

import io.millrace.simulation.audit.InvariantBroken;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.record.internal.Record;

/// The rule for retries without idempotence. A request may leave a copy of its records if it was
/// acknowledged, or if a fault made it fail, as in Kafka. It may leave none if the broker chose to
/// disconnect its producer, or let an `acks=1` write time out.
final class DuplicatesAreExplained {
  private DuplicatesAreExplained() {}

  static void check(ClientHistory clients, ClusterView view) {
    Map<Write.Item, Integer> copies = new LinkedHashMap<>();
    for (ClusterView.Contents log : view.logs().values()) {
      for (Record record : log.records()) {
        copies.merge(clients.item(record), 1, Integer::sum);
      }
    }
    copies.forEach(DuplicatesAreExplained::check);
  }

  private static void check(Write.Item item, int copies) {
    Write write = item.write();
    int explained = Math.max(1, write.requests - write.needlessFailures);
    if (write.needlessFailures > 0 && copies > explained) {
      throw new InvariantBroken(
              DuplicatesAreExplained.class,
              item + " is stored " + copies + " times, and faults explain " + explained)
          .at(item.partition());
    }
  }
}
