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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/// Records in the metadata below which offset a tiered partition's records have left the trash
/// early. That ends the wait of its retired segments. Thread-safe.
final class RemoteErasures {
  private static final MetadataTable<PartitionKey, Long> TABLE =
      MetadataTable.of(TableRegistry.REMOTE_ERASURES, PartitionKey.CODEC, Codec.LONG);

  private final BrokerContext broker;
  private final TopicHistory history;

  /// The final trims that the controller has not recorded yet.
  private final Map<TopicIdPartition, Long> trims = new LinkedHashMap<>();

  /// Topics whose retired segments may belong to no entry.
  private final SequencedSet<Uuid> toSurvey = new LinkedHashSet<>();

  private boolean isSurveying;

  RemoteErasures(BrokerContext broker, TopicHistory history) {
    this.broker = broker;
    this.history = history;
  }

  private MetadataImage image() {
    return broker.quorum().image();
  }

  long erasedBelow(TopicIdPartition partition) {
    return TABLE.getOrDefault(image(), PartitionKey.of(partition), 0L);
  }

  synchronized void onFinalTrim(TopicIdPartition partition, long offset) {
    trims.merge(partition, offset, Math::max);
  }

  /// Soon frees the retired segments that no broker's trash needs.
  synchronized void requestSurvey(Uuid topicId) {
    toSurvey.add(topicId);
  }

  /// Called every second, on the duty loop.
  void flush(MetadataRows rows, TrashCalls calls) {
    Map<TopicIdPartition, Long> sent = pendingTrims();
    var _ = rows.write(puts(sent)).thenRun(() -> onRecorded(sent));
    surveyNext(rows, calls);
  }

  private synchronized Map<TopicIdPartition, Long> pendingTrims() {
    return new LinkedHashMap<>(trims);
  }

  private synchronized void onRecorded(Map<TopicIdPartition, Long> sent) {
    sent.forEach(trims::remove);
  }

  private void surveyNext(MetadataRows rows, TrashCalls calls) {
    if (beginSurvey() instanceof Uuid topicId) {
      var _ =
          calls
              .survey(topicId.toString())
              .thenCompose(survey -> rows.write(ofUnneeded(survey, topicId)))
              .whenComplete((_, _) -> {
                endSurvey();
                broker.dutyLoop().execute(() -> surveyNext(rows, calls));
              });
    }
  }

  /// Null while a broker is down, since it may have an entry.
  private synchronized @Nullable Uuid beginSurvey() {
    if (isSurveying
        || toSurvey.isEmpty()
        || image().cluster().brokers().values().stream().anyMatch(BrokerRegistration::fenced)) {
      return null;
    }
    isSurveying = true;
    return toSurvey.removeFirst();
  }

  private synchronized void endSurvey() {
    isSurveying = false;
  }

  /// Frees the segments below each replica's log start offset and each entry.
  private List<Put> ofUnneeded(Survey survey, Uuid topicId) {
    List<LogCopy> copies =
        survey
            .all(LocalTrash.Report::copies)
            .filter(it -> it.topicId().equals(topicId.toString()) && it.cause().isHead())
            .toList();
    Map<TopicIdPartition, Long> offsets = new LinkedHashMap<>();
    copies.forEach(it -> offsets.merge(idOf(it), it.extent().start(), Math::min));
    return survey.unreached().isEmpty() ? puts(offsets) : List.of();
  }

  /// The rows that free the remote segments of the items that a command discards.
  List<Put> of(Survey survey, IntFunction<LocalTrash.Discard> request) {
    Set<String> items = new HashSet<>();
    survey.reports().brokers().keySet().forEach(id -> items.addAll(request.apply(id).items()));
    Predicate<LogCopy> isDiscarded = it -> items.contains(it.item());
    List<Put> puts = ofHeads(survey, isDiscarded);
    for (Survey.Found found : survey.entries()) {
      if (found.topic().isTiered() && found.copies().stream().anyMatch(isDiscarded)) {
        PendingRestore.interrupted(image(), found)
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
  private List<Put> ofHeads(Survey survey, Predicate<LogCopy> isDiscarded) {
    List<LogCopy> heads =
        survey
            .all(LocalTrash.Report::copies)
            .filter(it -> it.item() != null && it.cause().isHead())
            .toList();
    Map<TopicIdPartition, Long> offsets = new LinkedHashMap<>();
    heads.stream()
        // A compaction's range lies above the log start offset.
        .filter(isDiscarded.and(it -> it.cause() != TrashCause.COMPACTION))
        .filter(it -> history.mayBeTiered(Uuid.fromString(it.topicId())))
        .forEach(it -> offsets.merge(idOf(it), it.extent().committed(), Math::max));
    heads.stream()
        .filter(isDiscarded.negate())
        .forEach(
            it -> offsets.computeIfPresent(idOf(it), (_, to) -> Math.min(to, it.extent().start())));
    return puts(offsets);
  }

  private static TopicIdPartition idOf(LogCopy copy) {
    return new TopicIdPartition(Uuid.fromString(copy.topicId()), copy.partition());
  }

  /// Also removes the rows of topics that are gone.
  private List<Put> puts(Map<TopicIdPartition, Long> offsets) {
    MetadataImage image = image();
    List<Put> puts = new ArrayList<>();
    offsets.forEach((id, offset) -> {
      if (offset > erasedBelow(id) && !isGone(id.topicId())) {
        puts.add(TABLE.put(image, PartitionKey.of(id), offset));
      }
    });
    if (!puts.isEmpty()) {
      puts.addAll(TABLE.removeIf(image, key -> isGone(key.topicId())));
    }
    return puts;
  }

  /// A topic in the trash may return with its id and its segments.
  private boolean isGone(Uuid topicId) {
    return image().topics().getTopic(topicId) == null
        && history.state(topicId).filter(TopicState::enabled).isEmpty();
  }
}
