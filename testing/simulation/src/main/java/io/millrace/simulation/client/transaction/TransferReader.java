package io.millrace.simulation.client.transaction;

import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Reads all of a topic of transactions from its beginning.
final class TransferReader {

  private static final long PAUSE_NANOS = 60_000_000L;

  private final ClusterClient cluster;
  private final IsolatedFetch fetch;
  private final EventLoop loop;
  private final String topic;
  private final Consumer<Poll> listener;
  private final Map<Integer, Long> positions = new TreeMap<>();
  private final Set<Integer> atEnd = new TreeSet<>();
  private int round;
  private boolean stopped;

  /// @param damageAllowed whether it may be sent what has a wrong checksum
  TransferReader(
      World world,
      List<String> bootstrap,
      String topic,
      IsolationLevel isolation,
      Consumer<Poll> listener,
      BooleanSupplier damageAllowed) {
    this.loop = world.loops().getLast();
    this.cluster = new ClusterClient(world, loop, topic + "-" + isolation, bootstrap);
    this.fetch = new IsolatedFetch(cluster, isolation, damageAllowed);
    this.topic = topic;
    this.listener = listener;
  }

  void start() {
    loop.execute(() -> cluster.awaitTopic(topic, this::begin));
  }

  private void begin() {
    for (int partition = 0; partition < cluster.partitions(topic); partition++) {
      positions.put(partition, 0L);
      read(partition);
    }
  }

  void stop() {
    stopped = true;
  }

  /// Nothing more is written: what was at its end before may not be any more.
  void forgetEnds() {
    round++;
    atEnd.clear();
  }

  /// Whether everything has been read, and no transaction is open.
  boolean isAtEnd() {
    return !positions.isEmpty() && atEnd.size() == positions.size();
  }

  /// Where it reads on, by partition.
  Map<Integer, Long> positions() {
    return positions;
  }

  @Override
  public String toString() {
    return cluster.name() + " to " + positions + ", all of " + atEnd;
  }

  private void read(int partition) {
    if (!stopped) {
      int asked = round;
      long from = Requests.present(positions.get(partition));
      fetch.poll(
          new TopicPartition(topic, partition), from, poll -> onPoll(partition, asked, poll));
    }
  }

  private void onPoll(int partition, int asked, @Nullable Poll poll) {
    if (poll == null) {
      read(partition);
      return;
    }
    listener.accept(poll);
    positions.put(partition, poll.next());
    if (poll.isAtEnd() && asked == round) {
      atEnd.add(partition);
    } else {
      atEnd.remove(partition);
    }
    loop.schedule(PAUSE_NANOS, () -> read(partition));
  }
}
