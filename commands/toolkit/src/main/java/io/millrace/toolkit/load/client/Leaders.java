package io.millrace.toolkit.load.client;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// The leader of each partition, as the clients of one loop know it from Metadata responses and
/// from the hints in Produce and Fetch responses (KIP-951). As in Kafka's clients, an older leader
/// epoch never replaces a newer one.
final class Leaders {
  private static final int NO_EPOCH = -1;

  final String topic;
  final Uuid topicId;

  private final Map<Integer, Broker> brokers = new LinkedHashMap<>();
  private final Leader[] byPartition;
  private long changes;

  /// The object is replaced only if its content changes.
  ///
  /// @param broker null while the partition has no leader
  record Leader(@Nullable Broker broker, int epoch) {}

  static final class Broker {
    /// Counts the known brokers from 0.
    final int index;

    Node node;
    private int ledPartitions;

    private Broker(int index, Node node) {
      this.index = index;
      this.node = node;
    }

    boolean isLeader() {
      return ledPartitions > 0;
    }

    @Override
    public String toString() {
      return "broker " + node.id() + " at " + Utils.formatAddress(node.host(), node.port());
    }
  }

  /// The description has no leader epochs. The first Metadata response supplies them.
  Leaders(TopicDescription description) {
    topic = description.name();
    topicId = Objects.requireNonNullElse(description.topicId(), Uuid.ZERO_UUID);
    byPartition = new Leader[description.partitions().size()];
    Arrays.fill(byPartition, new Leader(null, NO_EPOCH));
    for (TopicPartitionInfo partition : description.partitions()) {
      if (partition.leader() instanceof Node node && !node.isEmpty()) {
        set(partition.partition(), new Leader(broker(node), NO_EPOCH));
      }
    }
  }

  Leader of(int partition) {
    return byPartition[partition];
  }

  /// Grows with each new broker and each change of a leader or its epoch.
  long changes() {
    return changes;
  }

  long leaderless() {
    return Arrays.stream(byPartition).filter(leader -> leader.broker() == null).count();
  }

  /// All that were ever named, in the order of [Broker#index].
  Collection<Broker> brokers() {
    return brokers.values();
  }

  /// A random one. The topic must have had a leader.
  Broker anyBroker() {
    List<Broker> known = new ArrayList<>(brokers());
    return known.get(ThreadLocalRandom.current().nextInt(known.size()));
  }

  /// Adds the broker, or updates its address.
  Broker broker(Node node) {
    Broker broker = brokers.get(node.id());
    if (broker == null) {
      broker = new Broker(brokers.size(), node);
      brokers.put(node.id(), broker);
      changes++;
    }
    broker.node = node;
    return broker;
  }

  /// The same epoch is accepted, and so is a response without epochs.
  void onMetadata(MetadataResponseData response) {
    response.brokers().forEach(it -> broker(new Node(it.nodeId(), it.host(), it.port())));
    if (response.topics().find(topic) instanceof MetadataResponseTopic described) {
      for (var partition : described.partitions()) {
        int index = partition.partitionIndex();
        int epoch = partition.leaderEpoch();
        if (index < byPartition.length && (epoch == NO_EPOCH || epoch >= of(index).epoch())) {
          set(index, new Leader(brokers.get(partition.leaderId()), epoch));
        }
      }
    }
  }

  void onHints(ProduceResponseData response) {
    response.nodeEndpoints().forEach(it -> broker(new Node(it.nodeId(), it.host(), it.port())));
    for (var produced : response.responses()) {
      for (var it : produced.partitionResponses()) {
        onHint(it.index(), it.currentLeader().leaderId(), it.currentLeader().leaderEpoch());
      }
    }
  }

  void onHints(FetchResponseData response) {
    response.nodeEndpoints().forEach(it -> broker(new Node(it.nodeId(), it.host(), it.port())));
    for (var fetched : response.responses()) {
      for (var it : fetched.partitions()) {
        onHint(
            it.partitionIndex(), it.currentLeader().leaderId(), it.currentLeader().leaderEpoch());
      }
    }
  }

  private void onHint(int partition, int leaderId, int epoch) {
    if (epoch > of(partition).epoch() && brokers.get(leaderId) instanceof Broker broker) {
      set(partition, new Leader(broker, epoch));
    }
  }

  private void set(int partition, Leader next) {
    Leader previous = of(partition);
    if (next.equals(previous)) {
      return;
    }
    if (previous.broker() instanceof Broker broker) {
      broker.ledPartitions--;
    }
    if (next.broker() instanceof Broker broker) {
      broker.ledPartitions++;
    }
    byPartition[partition] = next;
    changes++;
  }
}
