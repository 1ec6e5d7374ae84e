package io.millrace.trash.feature;

import io.millrace.log.hosted.LogDirectory;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.trash.NoteFile;
import io.millrace.trash.Trash;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.Replicas;

/// The erasures of a topic's first records that have not reached all brokers. Each is a row of the
/// metadata, which its broker removes when it has applied the erasure. Until that broker is in
/// sync, it keeps none of the records that its leaders have removed. Thread-safe.
final class MissedErasures {

  /// A follower may rejoin the ISR before it learns its leader's log start offset.
  private static final int IN_SYNC_TICKS = 10;

  /// @param purgeMs earlier head items are erased; -1 if they stay
  /// @param cleanup the settings whose removals are final
  record Erasure(long purgeMs, Map<String, String> cleanup) {
    static final Codec<Erasure> CODEC =
        Codec.fields(
            it -> List.of(it.purgeMs, NoteFile.encode(it.cleanup)),
            fields -> new Erasure(Long.parseLong(fields[0]), NoteFile.decode(fields[1])));
  }

  private final int nodeId;
  private final Supplier<MetadataImage> latest;

  private final MetadataTable<Uuid, Erasure> own;

  /// By the key and value of a row.
  private final Map<Put, Integer> ticksInSync = new ConcurrentHashMap<>();

  MissedErasures(int nodeId, Supplier<MetadataImage> latest) {
    this.nodeId = nodeId;
    this.latest = latest;
    this.own = table(nodeId);
  }

  /// By topic id.
  private static MetadataTable<Uuid, Erasure> table(int broker) {
    return MetadataTable.of(TableRegistry.MISSED_ERASURES, Codec.UUID, Erasure.CODEC)
        .within(String.valueOf(broker));
  }

  boolean isCatchingUp(Uuid topicId) {
    MetadataImage image = latest.get();
    return own.contains(image, topicId)
        && ticksInSync.getOrDefault(own.unchanged(image, topicId), 0) < IN_SYNC_TICKS;
  }

  long purgeMs(Uuid topicId) {
    return own.get(latest.get(), topicId) instanceof Erasure erasure ? erasure.purgeMs : -1;
  }

  /// The rows that tell these brokers of an erasure. An earlier purge stays in effect.
  List<Put> record(Collection<Integer> brokers, Uuid topicId, Erasure erasure) {
    MetadataImage image = latest.get();
    return brokers.stream()
        .map(MissedErasures::table)
        .filter(table -> erasure.purgeMs >= 0 || !table.contains(image, topicId))
        .map(table -> table.put(image, topicId, erasure))
        .toList();
  }

  /// The brokers that may not have seen all of the topic's removals.
  static List<Integer> outOfSync(TopicImage topic) {
    return topic.partitions().values().stream()
        .flatMapToInt(it -> IntStream.of(Replicas.copyWithout(it.replicas, it.isr)))
        .distinct()
        .sorted()
        .boxed()
        .toList();
  }

  /// Visits this broker's erasures, with their topic ids.
  void forEach(BiConsumer<Uuid, Erasure> action) {
    new TreeMap<>(own.rows(latest.get())).forEach(action);
  }

  /// Called every second.
  ///
  /// @return the removals of the rows that this broker has applied to all its directories
  List<Put> tick(Trash trash, List<LogDirectory> directories) {
    MetadataImage image = latest.get();
    Map<Put, Integer> ticks = new HashMap<>();
    List<Put> applied = new ArrayList<>();
    for (Uuid topicId : own.keys(image)) {
      Put row = own.unchanged(image, topicId);
      int before = ticksInSync.getOrDefault(row, 0);
      boolean lags =
          before < IN_SYNC_TICKS
              && image.topics().getTopic(topicId) instanceof TopicImage topic
              && outOfSync(topic).contains(nodeId);
      ticks.put(row, lags ? 0 : before + 1);
      if (before >= IN_SYNC_TICKS
          && directories.stream().allMatch(LogDirectory::isOnline)
          && trash.itemsOf(topicId, trash::isErased).isEmpty()) {
        applied.add(own.put(image, topicId, null));
      }
    }
    ticksInSync.putAll(ticks);
    ticksInSync.keySet().retainAll(ticks.keySet());
    return applied;
  }
}
