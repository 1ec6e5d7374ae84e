package io.millrace.server.balancer;

import io.millrace.admin.report.RepairStatus.Obstacle;
import io.millrace.metadata.config.Rack;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/// A broker that is fenced or unregistered, or a log directory that is offline.
///
/// @param directory null for the whole broker
record Failure(int broker, @Nullable Uuid directory) {

  /// The failure that affects this broker's replica; null if the replica is online.
  static @Nullable Failure of(ClusterImage cluster, PartitionRegistration partition, int broker) {
    BrokerRegistration registration = cluster.broker(broker);
    if (registration == null || registration.fenced()) {
      return new Failure(broker, null);
    }
    Uuid directory = partition.directory(broker);
    return registration.hasOnlineDir(directory) ? null : new Failure(broker, directory);
  }

  /// All failures that affect a replica. A broker without replicas is not missed.
  static Set<Failure> findAll(MetadataImage image) {
    Set<Failure> failures = new LinkedHashSet<>();
    for (TopicImage topic : image.topics().topicsById().values()) {
      for (PartitionRegistration partition : topic.partitions().values()) {
        for (int broker : partition.replicas) {
          if (of(image.cluster(), partition, broker) instanceof Failure failure) {
            failures.add(failure);
          }
        }
      }
    }
    return failures;
  }

  boolean hasEnded(ClusterImage cluster) {
    return cluster.broker(broker) instanceof BrokerRegistration registration
        && (directory == null ? !registration.fenced() : registration.hasOnlineDir(directory));
  }

  /// Whether the failures have a common cause, which copying would only make worse; null if not. A
  /// rack with one broker is no failure domain of its own.
  static @Nullable Obstacle outage(ClusterImage cluster, Set<Failure> failures) {
    Predicate<BrokerRegistration> isDown = it -> failures.contains(new Failure(it.id(), null));
    List<BrokerRegistration> brokers =
        cluster.brokers().values().stream().filter(it -> !it.fenced() || isDown.test(it)).toList();
    Map<String, List<BrokerRegistration>> domains = new TreeMap<>();
    for (BrokerRegistration broker : brokers) {
      Stream.of(broker.rack().orElse(""), Rack.regionOfBroker(broker))
          .filter(name -> name != null && !name.isEmpty())
          .distinct()
          .forEach(name -> domains.computeIfAbsent(name, _ -> new ArrayList<>()).add(broker));
    }
    if (domains.values().stream().anyMatch(it -> it.size() > 1 && it.stream().allMatch(isDown))) {
      return Obstacle.RACK_DOWN;
    }
    return 3 * brokers.stream().filter(isDown).count() >= Math.max(1, brokers.size())
        ? Obstacle.BROKERS_DOWN
        : null;
  }
}
