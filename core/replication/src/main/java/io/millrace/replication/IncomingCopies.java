package io.millrace.replication;

import io.millrace.directories.LogDirectories;
import io.millrace.log.budget.DirectorySpace;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.peer.BrokerClient;
import io.millrace.peer.Leaders;
import io.millrace.peer.Peers;
import io.millrace.replication.fetcher.ReplicaFetchers;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.EventLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The replicas that reassignments add to this broker, until they are in sync. Their leaders are
/// asked for their sizes every second.
///
/// 1. With several directories, a log is created only after the first response or its failure. It
///    goes to the directory that will be least full after all copies.
/// 2. A copy pauses while its rest does not fit beside the earlier copies, so that it never costs
///    other partitions their directory. The balancer cancels such a move if it is its own.
///
/// On the metadata loop.
public final class IncomingCopies {
  private static final Logger LOG = LoggerFactory.getLogger(IncomingCopies.class);
  private static final long INTERVAL_NANOS = 1_000_000_000;
  private static final int TIMEOUT_MS = 2_000;

  /// Among directories that differ by less, the one with the fewest logs is chosen.
  private static final double SAME_SHARE = 0.01;

  private static final class Copy {
    /// The leader's size; 0 if it is unknown.
    long bytes;

    boolean asked;
    @Nullable Partition partition;
  }

  private final int brokerId;
  private final LogDirectories directories;
  private final Peers peers;
  private final Supplier<MetadataImage> image;
  private final EventLoop loop;
  private final ReplicaFetchers fetchers;
  private final Consumer<List<TopicIdPartition>> host;
  private final Map<TopicIdPartition, Copy> copies = new LinkedHashMap<>();
  private final Map<LogDirectory, Long> incomingBytes = new LinkedHashMap<>();
  private final Set<TopicPartition> paused = ConcurrentHashMap.newKeySet();
  private @Nullable BrokerClient client;
  private boolean asking;
  private int round;
  private boolean closed;

  /// @param host creates the replicas that have waited for their sizes
  IncomingCopies(
      int brokerId,
      LogDirectories directories,
      Peers peers,
      Supplier<MetadataImage> image,
      EventLoop loop,
      ReplicaFetchers fetchers,
      Consumer<List<TopicIdPartition>> host) {
    this.brokerId = brokerId;
    this.directories = directories;
    this.peers = peers;
    this.image = image;
    this.loop = loop;
    this.fetchers = fetchers;
    this.host = host;
  }

  /// Follows the state of a replica here.
  ///
  /// @return whether its log must not be created yet
  boolean awaitsSize(TopicIdPartition id, PartitionRegistration state) {
    if (!Replicas.contains(state.addingReplicas, brokerId)
        || Replicas.contains(state.isr, brokerId)) {
      forget(id);
      return false;
    }
    if (copies.putIfAbsent(id, new Copy()) == null && !asking) {
      schedule(0);
    }
    return copies.get(id) instanceof Copy copy
        && !copy.asked
        && directories.directories().size() > 1
        && directories.log(id.topicPartition()) == null;
  }

  void onHosted(Partition partition) {
    if (copies.get(partition.id()) instanceof Copy copy) {
      copy.partition = partition;
    }
  }

  void forget(TopicIdPartition id) {
    if (copies.remove(id) instanceof Copy copy && copy.partition instanceof Partition partition) {
      setPaused(partition, false);
    }
  }

  /// Chooses the directory of any new replica.
  LogDirectory place(TopicIdPartition id, Predicate<LogDirectory> avoided) throws IOException {
    if (!(copies.get(id) instanceof Copy copy)) {
      return directories.table().place(id.topicPartition(), avoided);
    }
    double best =
        directories.directories().stream()
            .filter(it -> it.isOnline() && !it.isImpaired() && !avoided.test(it))
            .filter(it -> !directories.table().isCordoned(it))
            .mapToDouble(it -> shareWith(it, copy.bytes))
            .min()
            .orElse(0);
    LogDirectory chosen =
        directories
            .table()
            .place(
                id.topicPartition(),
                avoided.or(it -> shareWith(it, copy.bytes) > best + SAME_SHARE));
    incomingBytes.merge(chosen, copy.bytes, Long::sum);
    return chosen;
  }

  /// How full the directory will be; above 1 if it has no room.
  private double shareWith(LogDirectory directory, long bytes) {
    DirectorySpace space = directories.of(directory).space();
    long added = incomingBytes.getOrDefault(directory, 0L) + bytes;
    return space.usedShareWith(added) + (space.hasRoom(added) ? 0 : 1);
  }

  /// Replaces the round that is scheduled.
  private void schedule(long nanos) {
    int scheduled = ++round;
    loop.schedule(
        nanos,
        () -> {
          if (scheduled == round && !closed) {
            askLeaders();
          }
        });
  }

  private void askLeaders() {
    if (client == null) {
      client = new BrokerClient(peers, "incoming-copies", image, loop, TIMEOUT_MS);
    }
    Map<Integer, Map<TopicPartition, Copy>> byLeader = new TreeMap<>();
    copies.forEach((id, copy) ->
        byLeader
            .computeIfAbsent(Leaders.of(image.get(), id), _ -> new LinkedHashMap<>())
            .put(id.topicPartition(), copy));
    List<CompletableFuture<?>> responses = new ArrayList<>();
    for (var leader : byLeader.entrySet()) {
      responses.add(
          client
              .send(leader.getKey(), request(leader.getValue()), DescribeLogDirsResponseData.class)
              .thenAccept(response -> onSizes(response, leader.getValue())));
    }
    asking = true;
    List<TopicIdPartition> asked = List.copyOf(copies.keySet());
    client.onComplete(
        CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new)),
        _ -> onResponses(asked),
        _ -> onResponses(asked));
  }

  private static DescribeLogDirsRequestData request(Map<TopicPartition, Copy> led) {
    var request = new DescribeLogDirsRequestData();
    for (TopicPartition partition : led.keySet()) {
      if (request.topics().find(partition.topic()) == null) {
        request.topics().add(new DescribableLogDirTopic().setTopic(partition.topic()));
      }
      request.topics().find(partition.topic()).partitions().add(partition.partition());
    }
    return request;
  }

  private static void onSizes(DescribeLogDirsResponseData response, Map<TopicPartition, Copy> led) {
    for (var directory : response.results()) {
      for (var topic : directory.topics()) {
        for (var replica : topic.partitions()) {
          if (!replica.isFutureKey()
              && led.get(new TopicPartition(topic.name(), replica.partitionIndex()))
                  instanceof Copy copy) {
            copy.bytes = Math.max(0, replica.partitionSize());
          }
        }
      }
    }
  }

  private void onResponses(List<TopicIdPartition> asked) {
    if (closed) {
      return;
    }
    List<TopicIdPartition> waiting = new ArrayList<>();
    for (TopicIdPartition id : asked) {
      if (copies.get(id) instanceof Copy copy && !copy.asked) {
        copy.asked = true;
        waiting.add(id);
      }
    }
    admit();
    if (!waiting.isEmpty()) {
      host.accept(waiting);
      admit();
    }
    fetchers.begin();
    asking = false;
    copies.keySet().removeIf(this::hasLeft);
    if (copies.isEmpty()) {
      disconnect();
    } else {
      schedule(copies.values().stream().allMatch(it -> it.asked) ? INTERVAL_NANOS : 0);
    }
  }

  /// Only a replica without a log leaves unnoticed.
  private boolean hasLeft(TopicIdPartition id) {
    return !(image.get().topics().getPartition(id.topicId(), id.partition())
            instanceof PartitionRegistration state
        && Replicas.contains(state.replicas, brokerId));
  }

  private void admit() {
    incomingBytes.clear();
    for (Copy copy : copies.values()) {
      if (copy.partition instanceof Partition partition) {
        LogDirectory directory = partition.hosted().directory();
        long restBytes = Math.max(0, copy.bytes - partition.status().bytes());
        long bytes = incomingBytes.getOrDefault(directory, 0L) + restBytes;
        boolean fits = restBytes == 0 || directories.of(directory).space().hasRoom(bytes);
        if (fits) {
          incomingBytes.put(directory, bytes);
        }
        setPaused(partition, !fits);
      }
    }
  }

  private void setPaused(Partition partition, boolean pause) {
    TopicPartition id = partition.topicPartition();
    if (pause ? paused.add(id) : paused.remove(id)) {
      if (pause) {
        LOG.warn(
            "The copy of {} pauses: it does not fit in {}",
            id,
            partition.hosted().directory().path());
      }
      partition.following().setPaused(pause);
      fetchers.restart(partition);
    }
  }

  /// The copies that do not fit. Any thread.
  public List<TopicPartition> paused() {
    return paused.stream().sorted(Comparator.comparing(Object::toString)).toList();
  }

  void close() {
    closed = true;
    disconnect();
  }

  private void disconnect() {
    incomingBytes.clear();
    if (client != null) {
      client.close();
      client = null;
    }
  }
}
