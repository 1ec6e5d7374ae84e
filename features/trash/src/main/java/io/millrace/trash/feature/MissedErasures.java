package io.millrace.trash.feature;

import io.millrace.log.hosted.LogDirectory;
import io.millrace.metadata.link.LinkStore;
import io.millrace.metadata.link.LinkUpdate.Put;
import io.millrace.trash.NoteFile;
import io.millrace.trash.Trash;
import java.util.ArrayList;
import java.util.Collection;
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
import org.jspecify.annotations.Nullable;

/// The erasures of a topic's first records that have not reached all brokers. Each is a row of the
/// metadata, which its broker removes when it has applied the erasure. Until that broker is in
/// sync, it keeps none of the records that its leaders have removed. Thread-safe.
final class MissedErasures {
  static final String TABLE = "missed-erasures";

  /// A follower may rejoin the ISR before it learns its leader's log start offset.
  private static final int IN_SYNC_TICKS = 10;

  /// @param purgeMs earlier head items are erased; -1 if they stay
  /// @param cleanup the settings whose removals are final
  record Erasure(long purgeMs, Map<String, String> cleanup) {
    String text() {
      return purgeMs + " " + NoteFile.encode(cleanup);
    }

    static Erasure parse(String text) {
      String[] fields = text.split(" ", 2);
      return new Erasure(Long.parseLong(fields[0]), NoteFile.decode(fields[1]));
    }
  }

  private final int nodeId;
  private final Supplier<MetadataImage> latest;

  /// By the key and value of a row.
  private final Map<String, Integer> ticksInSync = new ConcurrentHashMap<>();

  MissedErasures(int nodeId, Supplier<MetadataImage> latest) {
    this.nodeId = nodeId;
    this.latest = latest;
  }

  private static String key(int broker, Uuid topicId) {
    return broker + " " + topicId;
  }

  private @Nullable String row(Uuid topicId) {
    MetadataImage image = latest.get();
    return LinkStore.isEmpty(image, TABLE)
        ? null
        : LinkStore.get(image, TABLE, key(nodeId, topicId));
  }

  boolean isCatchingUp(Uuid topicId) {
    return row(topicId) instanceof String text
        && ticksInSync.getOrDefault(topicId + text, 0) < IN_SYNC_TICKS;
  }

  long purgeMs(Uuid topicId) {
    return row(topicId) instanceof String text ? Erasure.parse(text).purgeMs : -1;
  }

  /// The rows that tell these brokers of an erasure. An earlier purge stays in effect.
  List<Put> record(Collection<Integer> brokers, Uuid topicId, Erasure erasure) {
    MetadataImage image = latest.get();
    return brokers.stream()
        .map(broker -> key(broker, topicId))
        .filter(key -> erasure.purgeMs >= 0 || LinkStore.get(image, TABLE, key) == null)
        .map(key -> Put.of(image, TABLE, key, erasure.text()))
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
    own().forEach((topicId, text) -> action.accept(topicId, Erasure.parse(text)));
  }

  private Map<Uuid, String> own() {
    Map<Uuid, String> rows = new TreeMap<>();
    String prefix = nodeId + " ";
    LinkStore.table(latest.get(), TABLE)
        .forEach((key, text) -> {
          if (key.startsWith(prefix)) {
            rows.put(Uuid.fromString(key.substring(prefix.length())), text);
          }
        });
    return rows;
  }

  /// Called every second.
  ///
  /// @return the removals of the rows that this broker has applied to all its directories
  List<Put> tick(Trash trash, List<LogDirectory> directories) {
    MetadataImage image = latest.get();
    Map<String, Integer> ticks = new TreeMap<>();
    List<Put> applied = new ArrayList<>();
    own()
        .forEach((topicId, text) -> {
          int before = ticksInSync.getOrDefault(topicId + text, 0);
          boolean lags =
              before < IN_SYNC_TICKS
                  && image.topics().getTopic(topicId) instanceof TopicImage topic
                  && outOfSync(topic).contains(nodeId);
          ticks.put(topicId + text, lags ? 0 : before + 1);
          if (before >= IN_SYNC_TICKS
              && directories.stream().allMatch(LogDirectory::isOnline)
              && trash.itemsOf(topicId, trash::isErased).isEmpty()) {
            applied.add(new Put(TABLE, key(nodeId, topicId), text, null));
          }
        });
    ticksInSync.putAll(ticks);
    ticksInSync.keySet().retainAll(ticks.keySet());
    return applied;
  }
}
