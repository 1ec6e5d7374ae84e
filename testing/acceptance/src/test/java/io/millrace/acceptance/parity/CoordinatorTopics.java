package io.millrace.acceptance.parity;

import static org.apache.kafka.common.internals.Topic.GROUP_METADATA_TOPIC_NAME;
import static org.apache.kafka.common.internals.Topic.TRANSACTION_STATE_TOPIC_NAME;

import io.millrace.acceptance.parity.ProducerSpec.Delivery;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;

/// The coordinators' topics as brokers create them, but with replicas that depend only on the seed.
/// Brokers place them at random, so a fault would hit a group's coordinator in only some runs.
final class CoordinatorTopics {
  private static final int PARTITIONS = 50;
  private static final String SEGMENT_BYTES = "104857600";

  private CoordinatorTopics() {}

  static List<NewTopic> of(Scenario scenario) {
    List<Integer> brokers = scenario.topology().brokers();
    Map<Integer, List<Integer>> replicas = new HashMap<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      List<Integer> rotated = new ArrayList<>(brokers);
      Collections.rotate(rotated, Math.floorMod(scenario.seed() + partition, brokers.size()));
      replicas.put(partition, rotated.subList(0, Math.min(3, brokers.size())));
    }
    var offsets =
        Map.of(
            "cleanup.policy", "compact",
            "compression.type", "producer",
            "segment.bytes", SEGMENT_BYTES);
    var transactions =
        Map.of(
            "cleanup.policy", "compact",
            "compression.type", "uncompressed",
            "segment.bytes", SEGMENT_BYTES,
            "min.insync.replicas", brokers.size() < 3 ? "1" : "2",
            "unclean.leader.election.enable", "false");
    List<NewTopic> topics = new ArrayList<>();
    topics.add(new NewTopic(GROUP_METADATA_TOPIC_NAME, replicas).configs(offsets));
    if (scenario.producers().stream().anyMatch(it -> it.delivery() == Delivery.TRANSACTIONAL)) {
      topics.add(new NewTopic(TRANSACTION_STATE_TOPIC_NAME, replicas).configs(transactions));
    }
    return topics;
  }
}
