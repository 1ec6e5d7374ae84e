package io.millrace.trash.feature;

import io.millrace.metadata.identity.TopicDeletion;
import io.millrace.metadata.identity.TopicDeletion.Copies;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.PartitionKey;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.MetadataRows;
import io.millrace.trash.TrashCause;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;

/// Records in the metadata below which offset a tiered partition's records have left the trash
/// early. That ends the wait of its retired segments. Thread-safe.
final class RemoteErasures {
  private static final MetadataTable<PartitionKey, Long> TABLE =
      MetadataTable.of(TableRegistry.REMOTE_ERASURES, PartitionKey.CODEC, Codec.LONG);

  /// The final trims that the controller has not recorded yet.
  private final Map<TopicIdPartition, Long> trims = new LinkedHashMap<>();

  static long erasedBelow(MetadataImage image, TopicIdPartition partition) {
    return TABLE.getOrDefault(image, PartitionKey.of(partition), 0L);
  }

  synchronized void onFinalTrim(TopicIdPartition partition, long offset) {
    trims.merge(partition, offset, Math::max);
  }

  /// Called every second.
  synchronized void flush(MetadataImage image, MetadataRows rows) {
    if (!trims.isEmpty()) {
      Map<TopicIdPartition, Long> sent = new LinkedHashMap<>(trims);
      var _ = rows.write(puts(image, sent)).thenRun(() -> onRecorded(sent));
    }
  }

  private synchronized void onRecorded(Map<TopicIdPartition, Long> sent) {
    sent.forEach(trims::remove);
  }

  /// The rows that free the remote segments of the items that a command discards.
  static List<Put> of(
      Survey survey,
      IntFunction<LocalTrash.Discard> request,
      TopicHistory history,
      BrokerContext broker) {
    MetadataImage image = broker.quorum().image();
    Set<String> items = new HashSet<>();
    survey.reports().brokers().keySet().forEach(id -> items.addAll(request.apply(id).items()));
    Predicate<LogCopy> isDiscarded = it -> items.contains(it.item());
    List<Put> puts = ofHeads(image, survey, isDiscarded, history);
    for (Survey.Found found : survey.entries()) {
      if (found.topic().isTiered() && found.copies().stream().anyMatch(isDiscarded)) {
        PendingRestore.interrupted(image, found)
            .forEach(id -> puts.add(ofCopies(id, found.entry().name(), broker)));
      }
    }
    return puts;
  }

  /// Erases the segments that a restore has copied for a topic which it has not created.
  static Put ofCopies(Uuid topicId, String name, BrokerContext broker) {
    long offset = broker.quorum().image().offset();
    return TopicDeletion.TABLE.put(
        topicId, new TopicDeletion(name, offset, broker.world().clock().wallMs(), Copies.ERASED));
  }

  /// The entries that remain keep their segments.
  private static List<Put> ofHeads(
      MetadataImage image, Survey survey, Predicate<LogCopy> isDiscarded, TopicHistory history) {
    List<LogCopy> heads =
        survey
            .all(LocalTrash.Report::copies)
            .filter(it -> it.item() != null && it.cause().isHead())
            .toList();
    Map<TopicIdPartition, Long> offsets = new LinkedHashMap<>();
    heads.stream()
        // A compaction's range lies above the log start offset.
        .filter(isDiscarded.and(it -> it.cause() != TrashCause.COMPACTION))
        .filter(it ->
            history.state(Uuid.fromString(it.topicId())).stream()
                .allMatch(state -> state.definition().isTiered()))
        .forEach(it -> offsets.merge(idOf(it), it.extent().committed(), Math::max));
    heads.stream()
        .filter(isDiscarded.negate())
        .forEach(
            it -> offsets.computeIfPresent(idOf(it), (_, to) -> Math.min(to, it.extent().start())));
    return puts(image, offsets);
  }

  private static TopicIdPartition idOf(LogCopy copy) {
    return new TopicIdPartition(Uuid.fromString(copy.topicId()), copy.partition());
  }

  /// Also removes the rows of deleted topics.
  private static List<Put> puts(MetadataImage image, Map<TopicIdPartition, Long> offsets) {
    List<Put> puts = new ArrayList<>();
    offsets.forEach((id, offset) -> {
      if (offset > erasedBelow(image, id) && image.topics().getTopic(id.topicId()) != null) {
        puts.add(TABLE.put(image, PartitionKey.of(id), offset));
      }
    });
    if (!puts.isEmpty()) {
      puts.addAll(TABLE.removeIf(image, key -> image.topics().getTopic(key.topicId()) == null));
    }
    return puts;
  }
}
