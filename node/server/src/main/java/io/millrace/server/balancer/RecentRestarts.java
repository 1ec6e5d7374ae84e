package io.millrace.server.balancer;

import static java.util.stream.Collectors.toSet;

import io.millrace.runtime.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;

/// The brokers that have registered again, and have not served for `leader.return.delay.ms` yet. A
/// registration has no time, so a controller that starts in a cluster with topics assumes that all
/// brokers have just restarted. Belongs to the `metadata` loop.
final class RecentRestarts {
  private final Clock clock;
  private final long delayNanos;

  /// When each was last seen to be fenced.
  private final Map<Integer, Long> sinceNanos = new HashMap<>();

  RecentRestarts(Clock clock, long delayNanos) {
    this.clock = clock;
    this.delayNanos = delayNanos;
  }

  void onBrokers(MetadataImage before, MetadataImage now) {
    sinceNanos.keySet().retainAll(now.cluster().brokers().keySet());
    for (BrokerRegistration broker : now.cluster().brokers().values()) {
      BrokerRegistration former = before.cluster().broker(broker.id());
      boolean starting =
          former == null
              ? before.isEmpty() && !now.topics().isEmpty()
              : former.epoch() != broker.epoch()
                  || (former.fenced() && sinceNanos.containsKey(broker.id()));
      if (starting) {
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
