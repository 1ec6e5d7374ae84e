package io.millrace.trash.feature;

import io.millrace.coordination.transaction.RestorableTopics;
import io.millrace.metadata.identity.TopicDeletion;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.spi.MetadataRows;
import io.millrace.trash.TrashRules.Deletion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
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
  private static final MetadataTable<Commit, Boolean> TABLE =
      MetadataTable.of(
          TableRegistry.COMMITS_IN_DELETED_TOPICS,
          Codec.fields(
              it -> List.of(it.topicId, it.deletionOffset, it.producerId),
              fields ->
                  new Commit(
                      Uuid.fromString(fields[0]),
                      Long.parseLong(fields[1]),
                      Long.parseLong(fields[2]))),
          Codec.BOOLEAN);
  private static final long RETRY_NANOS = 50_000_000;

  /// @param deletionOffset a topic that has returned with its id can be deleted again
  private record Commit(Uuid topicId, long deletionOffset, long producerId) {}

  /// @param deletions by topic id, the newest first
  private record Parsed(@Nullable Object version, List<Map.Entry<Uuid, TopicDeletion>> deletions) {}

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
    for (var row : deletions()) {
      TopicDeletion deletion = row.getValue();
      if (metadataOffset >= 0 ? deletion.offset() <= metadataOffset : deletion.timeMs() < startMs) {
        break;
      }
      if (effect.apply(deletion) == Deletion.KEPT
          && partitions.stream().anyMatch(it -> it.topic().equals(deletion.topic()))) {
        ids.add(row.getKey());
      }
    }
    return ids;
  }

  @SuppressWarnings("ReferenceEquality") // Comparing the content would cost as much as parsing it.
  private List<Map.Entry<Uuid, TopicDeletion>> deletions() {
    MetadataImage image = latest.get();
    Object version = TableRegistry.DELETED_TOPICS.version(image);
    Parsed current = parsed;
    if (current.version != version) {
      current =
          new Parsed(
              version,
              TopicDeletion.TABLE.rows(image).entrySet().stream()
                  .sorted(
                      Map.Entry.comparingByValue(
                          Comparator.comparingLong(TopicDeletion::offset).reversed()))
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
      if (TopicDeletion.TABLE.get(image, id) instanceof TopicDeletion deletion) {
        var commit = new Commit(id, deletion.offset(), producerId);
        if (!TABLE.contains(image, commit)) {
          puts.add(TABLE.put(commit, true));
        }
      }
    }
    if (puts.isEmpty()) {
      result.complete(null);
      return;
    }
    puts.addAll(TABLE.removeIf(image, commit -> isObsolete(image, commit)));
    var _ =
        rows.write(puts)
            .whenComplete((_, _) ->
                rows.loop().schedule(RETRY_NANOS, () -> record(producerId, topicIds, result)));
  }

  private boolean isObsolete(MetadataImage image, Commit commit) {
    return !(TopicDeletion.TABLE.get(image, commit.topicId) instanceof TopicDeletion deletion)
        || effect.apply(deletion) != Deletion.KEPT
        || deletion.offset() != commit.deletionOffset;
  }

  /// The producers whose open transactions in the deleted topic are recorded as committed.
  static List<Long> committed(MetadataImage image, Uuid topicId) {
    if (!(TopicDeletion.TABLE.get(image, topicId) instanceof TopicDeletion deletion)) {
      return List.of();
    }
    return TABLE.keys(image).stream()
        .filter(it -> it.topicId.equals(topicId) && it.deletionOffset == deletion.offset())
        .map(Commit::producerId)
        .toList();
  }
}
