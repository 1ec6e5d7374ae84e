package io.millrace.toolkit.load.client;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// The leader of each partition. Its own thread asks the cluster again when a client has met an
/// error or a delay. Thread-safe.
final class Leaders implements AutoCloseable {
  private static final int REQUEST_TIMEOUT_MS = 2_000;
  private static final long MIN_INTERVAL_MS = 50;

  final String topic;
  final Uuid topicId;

  private final Admin admin;
  private final Map<Integer, Broker> brokers = new ConcurrentHashMap<>();
  private final AtomicInteger nextIndex = new AtomicInteger();
  private final Thread thread = Thread.ofPlatform().name("leaders").daemon().unstarted(this::run);
  private volatile @Nullable Broker[] byPartition;
  private volatile boolean isStale;

  /// A broker that has been a leader or a group coordinator.
  static final class Broker {
    final int id;

    /// Counts these brokers from 0.
    final int index;

    volatile InetSocketAddress address;
    volatile boolean isLeader;

    private Broker(int id, int index, InetSocketAddress address) {
      this.id = id;
      this.index = index;
      this.address = address;
    }

    @Override
    public String toString() {
      return "broker "
          + id
          + " at "
          + Utils.formatAddress(address.getHostString(), address.getPort());
    }
  }

  Leaders(Admin admin, TopicDescription topic) {
    this.admin = admin;
    this.topic = topic.name();
    topicId = Objects.requireNonNullElse(topic.topicId(), Uuid.ZERO_UUID);
    byPartition = new Broker[topic.partitions().size()];
    update(topic);
    thread.start();
  }

  /// Null for a partition without a leader. The array is replaced, and never changed.
  @Nullable Broker[] byPartition() {
    return byPartition;
  }

  /// A random one. The topic must have had a leader.
  Broker anyBroker() {
    List<Broker> known = List.copyOf(brokers.values());
    return known.get(ThreadLocalRandom.current().nextInt(known.size()));
  }

  /// Waits for DNS only if that broker leads no partition.
  Broker coordinator(Node node) {
    return brokers.get(node.id()) instanceof Broker known && known.isLeader ? known : broker(node);
  }

  void requestRefresh() {
    if (!isStale) {
      isStale = true;
      LockSupport.unpark(thread);
    }
  }

  private void run() {
    try {
      while (!Thread.interrupted()) {
        if (isStale) {
          isStale = false;
          refresh();
          Thread.sleep(MIN_INTERVAL_MS);
        } else {
          LockSupport.park();
        }
      }
    } catch (InterruptedException _) {
      // Closed.
    }
  }

  private void refresh() throws InterruptedException {
    var options = new DescribeTopicsOptions().timeoutMs(REQUEST_TIMEOUT_MS);
    try {
      admin
          .describeTopics(List.of(topic), options)
          .allTopicNames()
          .get()
          .values()
          .forEach(this::update);
    } catch (ExecutionException _) {
      isStale = true;
    }
  }

  private void update(TopicDescription description) {
    @Nullable Broker[] leaders = new Broker[byPartition.length];
    for (TopicPartitionInfo partition : description.partitions()) {
      if (partition.partition() < leaders.length
          && partition.leader() instanceof Node node
          && !node.isEmpty()) {
        leaders[partition.partition()] = broker(node);
      }
    }
    Set<@Nullable Broker> leading = new HashSet<>(Arrays.asList(leaders));
    brokers.values().forEach(broker -> broker.isLeader = leading.contains(broker));
    if (!Arrays.equals(leaders, byPartition)) {
      byPartition = leaders;
    }
  }

  private Broker broker(Node node) {
    var address = resolve(node);
    Broker broker =
        brokers.computeIfAbsent(
            node.id(), id -> new Broker(id, nextIndex.getAndIncrement(), address));
    if (!address.equals(broker.address)) {
      broker.address = address;
    }
    return broker;
  }

  /// The address keeps the advertised name, which TLS verifies; Kafka's SASL client would replace
  /// that of an IP address by a reverse lookup.
  private static InetSocketAddress resolve(Node node) {
    try {
      byte[] ip = InetAddress.getByName(node.host()).getAddress();
      return new InetSocketAddress(InetAddress.getByAddress(node.host(), ip), node.port());
    } catch (UnknownHostException _) {
      return InetSocketAddress.createUnresolved(node.host(), node.port());
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
