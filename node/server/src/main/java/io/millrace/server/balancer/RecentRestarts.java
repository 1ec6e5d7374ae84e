package io.millrace.server.balancer;

import static java.util.stream.Collectors.toSet;

import io.millrace.runtime.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.metadata.BrokerRegistration;

/// The brokers that have registered again, and have not served for `leader.return.delay.ms` yet.
/// Belongs to the `metadata` loop.
final class RecentRestarts {
  private final Clock clock;
  private final long delayNanos;

  /// When each was last seen to be fenced.
  private final Map<Integer, Long> sinceNanos = new HashMap<>();

  RecentRestarts(Clock clock, long delayNanos) {
    this.clock = clock;
    this.delayNanos = delayNanos;
  }

  void onBrokers(ClusterImage before, ClusterImage now) {
    sinceNanos.keySet().retainAll(now.brokers().keySet());
    for (BrokerRegistration broker : now.brokers().values()) {
      BrokerRegistration former = before.broker(broker.id());
      if (former == null) {
        continue;
      }
      boolean starting = former.fenced() && sinceNanos.containsKey(broker.id());
      if (starting || former.epoch() != broker.epoch()) {
        sinceNanos.put(broker.id(), clock.nanos());
      } else if (!contains(broker.id())) {
        sinceNanos.remove(broker.id());
      }
    }
  }

  Set<Integer> brokers() {
    return sinceNanos.keySet().stream().filter(this::contains).collect(toSet());
  }

  private boolean contains(int broker) {
    return sinceNanos.get(broker) instanceof Long since && clock.nanos() - since < delayNanos;
  }
}
