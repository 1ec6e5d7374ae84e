package io.millrace.trash.feature;

import io.millrace.coordination.transaction.RestorableTopics;
import io.millrace.metadata.identity.TopicDeletion;
import io.millrace.metadata.link.LinkStore;
import io.millrace.metadata.link.LinkUpdate.Put;
import io.millrace.trash.TrashRules.Deletion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// The transactions that were open in a topic when it went to the trash. Their coordinators abort
/// them, unless the commit was decided. Those commits are rows of the metadata, from which a
/// restore writes the missing markers. Thread-safe.
final class InterruptedTransactions implements RestorableTopics {
  private static final String TABLE = "commits-in-deleted-topics";
  private static final long RETRY_NANOS = 50_000_000;

  /// @param deletions the newest first
  private record Parsed(@Nullable Object version, List<TopicDeletion> deletions) {}

  private final Supplier<MetadataImage> latest;
  private final Function<TopicDeletion, Deletion> effect;
  private final MetadataRows rows;
  private volatile Parsed parsed = new Parsed(null, List.of());

  InterruptedTransactions(
      Supplier<MetadataImage> latest, Function<TopicDeletion, Deletion> effect, MetadataRows rows) {
    this.latest = latest;
    this.effect = effect;
    this.rows = rows;
  }

  /// Every commit calls this, and rarely finds a deletion since its start.
  @Override
  public List<Uuid> deletedSince(
      Set<TopicPartition> partitions, long metadataOffset, long startMs) {
    List<Uuid> ids = new ArrayList<>();
    for (TopicDeletion deletion : deletions()) {
      if (metadataOffset >= 0 ? deletion.offset() <= metadataOffset : deletion.timeMs() < startMs) {
        break;
      }
      if (effect.apply(deletion) == Deletion.KEPT
          && partitions.stream().anyMatch(it -> it.topic().equals(deletion.topic()))) {
        ids.add(deletion.topicId());
      }
    }
    return ids;
  }

  @SuppressWarnings("ReferenceEquality") // Comparing the content would cost as much as parsing it.
  private List<TopicDeletion> deletions() {
    MetadataImage image = latest.get();
    Object version = LinkStore.version(image, TopicDeletion.TABLE);
    Parsed current = parsed;
    if (current.version != version) {
      current =
          new Parsed(
              version,
              LinkStore.table(image, TopicDeletion.TABLE).entrySet().stream()
                  .map(row -> TopicDeletion.parse(row.getKey(), row.getValue()))
                  .sorted(Comparator.comparingLong(TopicDeletion::offset).reversed())
                  .toList());
      parsed = current;
    }
    return current.deletions;
  }

  @Override
  public CompletableFuture<Void> recordCommit(long producerId, List<Uuid> topicIds) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    rows.loop().execute(() -> record(producerId, topicIds, result));
    return result;
  }

  /// Repeats until this broker's own image has the rows: a restore reads them there.
  private void record(long producerId, List<Uuid> topicIds, CompletableFuture<Void> result) {
    MetadataImage image = latest.get();
    List<Put> puts = new ArrayList<>();
    for (Uuid id : topicIds) {
      if (TopicDeletion.find(image, id) instanceof TopicDeletion deletion
          && !committed(image, id).contains(producerId)) {
        puts.add(new Put(TABLE, prefix(deletion) + producerId, null, "true"));
      }
    }
    if (puts.isEmpty()) {
      result.complete(null);
      return;
    }
    LinkStore.table(image, TABLE).keySet().stream()
        .filter(key -> isObsolete(image, key))
        .forEach(key -> puts.add(Put.of(image, TABLE, key, null)));
    var _ =
        rows.write(puts)
            .whenComplete((_, _) ->
                rows.loop().schedule(RETRY_NANOS, () -> record(producerId, topicIds, result)));
  }

  /// A topic that has returned with its id can be deleted again.
  private static String prefix(TopicDeletion deletion) {
    return deletion.topicId() + " " + deletion.offset() + " ";
  }

  private boolean isObsolete(MetadataImage image, String key) {
    Uuid id = Uuid.fromString(key.substring(0, key.indexOf(' ')));
    return !(TopicDeletion.find(image, id) instanceof TopicDeletion deletion)
        || effect.apply(deletion) != Deletion.KEPT
        || !key.startsWith(prefix(deletion));
  }

  /// The producers whose open transactions in the deleted topic are recorded as committed.
  static List<Long> committed(MetadataImage image, Uuid topicId) {
    if (!(TopicDeletion.find(image, topicId) instanceof TopicDeletion deletion)) {
      return List.of();
    }
    String prefix = prefix(deletion);
    return LinkStore.table(image, TABLE).keySet().stream()
        .filter(key -> key.startsWith(prefix))
        .map(key -> Long.valueOf(key.substring(prefix.length())))
        .toList();
  }
}
