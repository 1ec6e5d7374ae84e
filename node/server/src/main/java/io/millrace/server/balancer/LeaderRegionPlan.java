package io.millrace.server.balancer;

import io.millrace.admin.balance.Plan;
import io.millrace.metadata.config.Rack;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/// The next steps that bring leaders into their preferred regions. None of them copies data.
///
/// @param reorders put an in-sync replica of the region first
/// @param elections partitions that have such a first replica, but a leader in another region
record LeaderRegionPlan(List<Plan.Change> reorders, List<TopicPartition> elections) {

  /// @param regions by topic
  static LeaderRegionPlan of(MetadataImage image, Map<String, String> regions) {
    var plan = new LeaderRegionPlan(new ArrayList<>(), new ArrayList<>());
    regions.forEach((topic, region) ->
        new TreeMap<>(image.topics().getTopic(topic).partitions())
            .forEach((index, state) ->
                plan.add(new TopicPartition(topic, index), state, region, image.cluster())));
    return plan;
  }

  private void add(
      TopicPartition partition, PartitionRegistration state, String region, ClusterImage cluster) {
    List<Integer> eligible =
        Arrays.stream(state.isr)
            .filter(id -> canLead(cluster.broker(id), region))
            .sorted()
            .boxed()
            .toList();
    if (eligible.isEmpty() || state.addingReplicas.length + state.removingReplicas.length > 0) {
      return;
    }
    int first = state.replicas[0];
    if (eligible.contains(state.leader)) {
      // Otherwise the next preferred election would take the leader out of the region.
      if (!region.equals(Rack.regionOfBroker(cluster.broker(first)))) {
        putFirst(partition, state, state.leader);
      }
    } else if (eligible.contains(first)) {
      elections.add(partition);
    } else {
      putFirst(partition, state, eligible.get(partition.partition() % eligible.size()));
    }
  }

  private static boolean canLead(@Nullable BrokerRegistration broker, String region) {
    return broker != null
        && !broker.fenced()
        && !broker.inControlledShutdown()
        && region.equals(Rack.regionOfBroker(broker));
  }

  private void putFirst(TopicPartition partition, PartitionRegistration state, int broker) {
    List<Integer> from = Arrays.stream(state.replicas).boxed().toList();
    List<Integer> to = new ArrayList<>(from);
    Collections.swap(to, 0, to.indexOf(broker));
    reorders.add(new Plan.Change(partition, from, to, 0, Plan.Goal.LEADERS, List.of()));
  }
}
