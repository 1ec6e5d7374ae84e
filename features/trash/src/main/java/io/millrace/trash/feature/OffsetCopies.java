package io.millrace.trash.feature;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.RequestParser;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.runtime.Clock;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.MetadataRows;
import io.millrace.spi.management.BrokerFanOut;
import io.millrace.spi.management.Deadlines;
import io.millrace.trash.feature.OffsetEntries.Stored;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/// Copies saved offsets to other brokers (T11). An entry belongs on the replicas of the partition
/// of `__consumer_offsets` that its subject hashes to. A monitor that never blocks.
///
/// A new entry is sent by the broker that has saved it. A broker that starts, or gains partitions,
/// gets its entries from all that have them. That also repairs a lost disk and follows a drain.
final class OffsetCopies {
  record Batch(List<SavedOffsets> entries) {}

  static final Operation<Batch, Boolean> COPY =
      Operation.internal("trash/copy-offsets", Batch.class, new TypeReference<>() {});

  /// By entry id, the time of a purge or restore that did not reach all brokers.
  private static final MetadataTable<String, Long> PURGED =
      MetadataTable.of(TableRegistry.PURGED_OFFSETS, Codec.STRING, Codec.LONG);

  private static final int TIMEOUT_MS = 5_000;
  private static final int BATCH_CHARACTERS = 256 << 10;

  /// An unfenced broker.
  private static final class Peer {
    /// By entry id, completed after the next attempt to send it.
    final Map<String, CompletableFuture<Void>> unsent = new HashMap<>();

    long epoch = -1;
    Set<Integer> shards = Set.of();
    boolean sending;

    /// Whether the next batch must not wait for a tick.
    boolean hurried;
  }

  private final BrokerContext broker;
  private final Supplier<List<Stored>> entries;
  private final BrokerFanOut brokers;
  private final Map<Integer, Peer> peers = new TreeMap<>();
  private Map<Integer, PartitionRegistration> shards = Map.of();

  /// @param entries is called without this monitor
  OffsetCopies(BrokerContext broker, Supplier<List<Stored>> entries) {
    this.broker = broker;
    this.entries = entries;
    this.brokers =
        new BrokerFanOut(
            broker.nodeId(),
            broker.quorum()::image,
            broker.brokers(),
            broker.dutyLoop(),
            TIMEOUT_MS);
  }

  static boolean isPurged(MetadataImage image, String id) {
    return PURGED.contains(image, id);
  }

  static Set<String> purged(MetadataImage image) {
    return new TreeSet<>(PURGED.keys(image));
  }

  /// Tells the brokers that return of a purge, and drops the rows of entries that have expired.
  static CompletableFuture<Void> recordPurge(
      MetadataRows rows, MetadataImage image, List<String> ids, Clock clock, long retentionMs) {
    long oldestMs = clock.finalExpiryMs() - retentionMs;
    return rows.write(
        Stream.concat(
                ids.stream()
                    .filter(id -> !isPurged(image, id))
                    .map(id -> PURGED.put(image, id, clock.wallMs())),
                PURGED
                    .removeIf(image, id -> PURGED.getOrDefault(image, id, 0L) < oldestMs)
                    .stream())
            .toList());
  }

  void onImage(MetadataImage image) {
    List<Peer> changed = follow(image);
    if (!changed.isEmpty()) {
      List<Stored> all = entries.get();
      synchronized (this) {
        changed.forEach(peer -> all.forEach(it -> enqueue(peer, it.id(), it.subject())));
      }
    }
  }

  /// @return the peers that may lack earlier entries
  private synchronized List<Peer> follow(MetadataImage image) {
    shards =
        image.topics().getTopic(Topic.GROUP_METADATA_TOPIC_NAME) instanceof TopicImage topic
            ? topic.partitions()
            : Map.of();
    Map<Integer, Set<Integer>> hosted = new TreeMap<>();
    shards.forEach((index, shard) -> {
      for (int id : shard.replicas) {
        if (id != broker.nodeId()
            && image.cluster().broker(id) instanceof BrokerRegistration it
            && !it.fenced()) {
          hosted.computeIfAbsent(id, _ -> new HashSet<>()).add(index);
        }
      }
    });
    peers.keySet().retainAll(hosted.keySet());
    List<Peer> changed = new ArrayList<>();
    hosted.forEach((id, its) -> {
      Peer peer = peers.computeIfAbsent(id, _ -> new Peer());
      long epoch = image.cluster().brokerEpoch(id);
      if (peer.epoch != epoch || !peer.shards.containsAll(its)) {
        changed.add(peer);
      }
      peer.epoch = epoch;
      peer.shards = its;
    });
    return changed;
  }

  private int shardOf(String subject) {
    return Utils.abs(subject.hashCode()) % Math.max(1, shards.size());
  }

  private void enqueue(Peer peer, String id, String subject) {
    if (peer.shards.contains(shardOf(subject))) {
      var _ = peer.unsent.computeIfAbsent(id, _ -> new CompletableFuture<>());
    }
  }

  /// Completes when the in-sync replicas have synced a new entry. It also completes, and never
  /// fails, if they do not respond, and at once for what may be a consumer's commit.
  synchronized CompletableFuture<Void> send(SavedOffsets entry) {
    List<CompletableFuture<Void>> awaited = new ArrayList<>();
    peers.forEach((id, peer) -> {
      enqueue(peer, entry.id(), entry.subject());
      if (entry.origin() != SavedOffsets.Origin.UNKNOWN_CLIENT
          && peer.unsent.get(entry.id()) instanceof CompletableFuture<Void> sent
          && shards.get(shardOf(entry.subject())) instanceof PartitionRegistration shard
          && Replicas.contains(shard.isr, id)) {
        peer.hurried = true;
        awaited.add(sent);
      }
    });
    return awaited.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : Deadlines.run(
                broker.dutyLoop(),
                TIMEOUT_MS,
                () -> {
                  flush();
                  return TrashCalls.all(awaited.stream());
                })
            .exceptionally(_ -> null);
  }

  /// Sends each idle peer its next batch. Called on the duty loop, at least every second.
  void flush() {
    Map<Integer, Peer> idle;
    synchronized (this) {
      idle = new TreeMap<>(peers);
      idle.values().removeIf(peer -> peer.sending || peer.unsent.isEmpty());
    }
    idle.forEach(this::sendBatch);
  }

  private void sendBatch(int id, Peer peer) {
    Map<String, CompletableFuture<Void>> taken;
    synchronized (this) {
      taken = new TreeMap<>(peer.unsent);
      peer.sending = true;
      peer.hurried = false;
    }
    List<SavedOffsets> batch = new ArrayList<>();
    long characters = 0;
    boolean more = false;
    // The newest first, because requests wait for those. Others may have left the trash.
    for (Stored entry : entries.get().reversed()) {
      int size = entry.json().length();
      if (!taken.containsKey(entry.id())
          || size > RequestParser.MAX_CHARACTERS - BATCH_CHARACTERS) {
        continue;
      }
      if (batch.isEmpty() || characters + size <= BATCH_CHARACTERS) {
        batch.add(entry.decode());
        characters += size;
      } else {
        var _ = taken.remove(entry.id());
        more = true;
      }
    }
    boolean continues = more;
    var _ =
        Deadlines.run(
                broker.dutyLoop(),
                TIMEOUT_MS,
                () -> brokers.call(id, COPY, new Batch(batch.reversed())))
            .whenComplete((_, failure) -> {
              // An earlier release gets its entries when it starts again.
              boolean done = failure == null || BrokerFanOut.isUnsupported(failure);
              boolean again = onResponse(peer, done ? taken.keySet() : Set.of()) || continues;
              taken.values().forEach(sent -> sent.complete(null));
              if (done && again) {
                flush();
              }
            });
  }

  /// @return whether a request waits for the next batch
  private synchronized boolean onResponse(Peer peer, Set<String> sent) {
    peer.unsent.keySet().removeAll(sent);
    peer.sending = false;
    return peer.hurried;
  }

  void close() {
    synchronized (this) {
      peers.clear();
    }
    brokers.close();
  }
}
