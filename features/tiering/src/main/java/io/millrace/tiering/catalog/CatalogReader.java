package io.millrace.tiering.catalog;

import io.millrace.tiering.host.TierHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the shards up with the topic: one fetch at a time to each broker that leads some.
final class CatalogReader {

  private static final Logger LOG = LoggerFactory.getLogger(CatalogReader.class);
  private static final long PAUSE_MS = 200;

  private final TierHost host;
  private final CatalogWire wire;
  private final Catalog.Listener listener;
  private final List<Shard> shards = new ArrayList<>();
  private final Set<Integer> asked = new TreeSet<>();
  private @Nullable TopicImage topic;
  private boolean refused;
  private int generations;

  CatalogReader(TierHost host, CatalogWire wire, Catalog.Listener listener) {
    this.host = host;
    this.wire = wire;
    this.listener = listener;
  }

  /// Empty while there is no topic.
  List<Shard> shards() {
    return shards;
  }

  Uuid topicId() {
    return topic == null ? Uuid.ZERO_UUID : topic.id();
  }

  /// -1 for none.
  int leaderOf(Shard shard) {
    PartitionRegistration state = topic == null ? null : topic.partitions().get(shard.index);
    return state == null ? -1 : state.leader;
  }

  /// Whether the shard has not been given up for one that is read from its start.
  boolean isCurrent(Shard shard) {
    return shard.index < shards.size() && shards.get(shard.index) == shard;
  }

  void follow(@Nullable TopicImage now) {
    Uuid before = topicId();
    topic = now;
    if (!before.equals(topicId())) {
      shards.forEach(shard -> shard.endWaits(Long.MAX_VALUE));
      shards.clear();
      for (int i = 0; now != null && i < now.partitions().size(); i++) {
        shards.add(newShard(i, 0));
      }
    }
    shards.forEach(shard -> ask(leaderOf(shard)));
  }

  private void ask(int broker) {
    if (broker < 0 || asked.contains(broker)) {
      return;
    }
    List<Shard> led = shards.stream().filter(shard -> leaderOf(shard) == broker).toList();
    if (!led.isEmpty()) {
      asked.add(broker);
      long[] positions = led.stream().mapToLong(Shard::position).toArray();
      wire.fetch(
          broker,
          topicId(),
          led,
          host.control()
              .then(
                  answers -> askAgain(broker, onFetched(broker, led, positions, answers)),
                  _ -> askAgain(broker, false)));
    }
  }

  private void askAgain(int broker, boolean atOnce) {
    host.control()
        .after(
            atOnce ? 0 : PAUSE_MS,
            () -> {
              asked.remove(broker);
              ask(broker);
            });
  }

  /// @return whether the next fetch may follow at once: this one brought records, or waited for
  ///   some
  private boolean onFetched(
      int broker,
      List<Shard> led,
      long[] positions,
      List<FetchResponseData.PartitionData> answers) {
    boolean moved = false;
    boolean waited = !answers.isEmpty();
    for (FetchResponseData.PartitionData answer : answers) {
      int i =
          answer.partitionIndex() < shards.size()
              ? led.indexOf(shards.get(answer.partitionIndex()))
              : -1;
      // The next leader of the shard may have answered first.
      if (i >= 0 && led.get(i).position() == positions[i]) {
        take(broker, led.get(i), answer);
        moved |= led.get(i).position() > positions[i];
      }
      waited &= answer.errorCode() == Errors.NONE.code() && FetchResponse.recordsSize(answer) == 0;
    }
    return moved || waited;
  }

  private void take(int broker, Shard shard, FetchResponseData.PartitionData answer) {
    Errors error = Errors.forCode(answer.errorCode());
    if (error == Errors.NONE && FetchResponse.isDivergingEpoch(answer)) {
      onShortened(shard, answer.logStartOffset());
    } else if (error == Errors.NONE && shard.startsAfter(answer.logStartOffset())) {
      // A new leader has missed a trim. Brokers that never saw it do not restore the records.
      readAnew(shard, answer.logStartOffset());
    } else if (error == Errors.NONE) {
      boolean loaded = shard.isLoaded();
      long skipped = shard.skippedRecords();
      Set<TopicIdPartition> changed =
          shard.replay((MemoryRecords) FetchResponse.recordsOrFail(answer), answer.highWatermark());
      if (shard.skippedRecords() > skipped) {
        // Leaders restore missing segments from the manifests before they delete anything.
        shard.generation = ++generations;
      }
      if (loaded) {
        changed.forEach(listener::onChange);
      } else if (shard.isLoaded()) {
        listener.onLoaded();
      }
      shard.endWaits(host.nanos());
      if (shard.position() >= answer.highWatermark() && shard.isCutBy(answer.logStartOffset())) {
        onShortened(shard, answer.logStartOffset());
      }
    } else if (error == Errors.OFFSET_OUT_OF_RANGE) {
      // The next fetch is refused in the same way where this question fails.
      wire.startOf(
          broker, shard.index, host.control().then(start -> readAnew(shard, start), _ -> {}));
    } else if (error == Errors.TOPIC_AUTHORIZATION_FAILED && !refused) {
      refused = true;
      LOG.error(
          "Tiered storage waits: brokers need Read and Write ACLs on the topic {}", Catalog.TOPIC);
    }
  }

  /// The leader lacks records that were replayed here. All brokers must forget them, or a
  /// partition's leader would not restore them for the others.
  private void onShortened(Shard shard, long startOffset) {
    LOG.warn("{}-{} has lost records, and is read again", Catalog.TOPIC, shard.index);
    readAnew(shard, startOffset);
  }

  private void readAnew(Shard shard, long startOffset) {
    if (isCurrent(shard)) {
      shard.endWaits(Long.MAX_VALUE);
      shards.set(shard.index, newShard(shard.index, startOffset));
    }
  }

  private Shard newShard(int index, long startOffset) {
    Shard shard = new Shard(index, startOffset);
    shard.generation = ++generations;
    return shard;
  }
}
