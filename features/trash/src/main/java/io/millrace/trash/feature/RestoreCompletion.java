package io.millrace.trash.feature;

import io.millrace.admin.trash.TrashOperations.RestorePlan;
import io.millrace.admin.trash.UndoReference.Part;
import io.millrace.metadata.identity.TopicDeletion;
import io.millrace.metadata.table.Put;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.MetadataRows;
import io.millrace.spi.management.KafkaResponses;
import io.millrace.spi.management.OperationDispatcher;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.jspecify.annotations.Nullable;

/// The steps of a restore after the creation of its topic. Each can be repeated, by any broker.
///
/// ```
///  add replicas --> await the logs --> start share groups --> update the groups' entries
///               --> discard the entry --> remove the PendingRestore
/// ```
record RestoreCompletion(
    BrokerContext broker,
    TrashCalls calls,
    MetadataRows rows,
    ShareStartRestore shares,
    Survey survey,
    Survey.Found source,
    PendingRestore pending,
    String target,
    Uuid topicId) {
  private static final long POLL_NANOS = 100_000_000;
  private static final long OPEN_TIMEOUT_NANOS = 60_000_000_000L;

  /// Continues an interrupted restore.
  CompletableFuture<Void> resume(RestorePlan plan) {
    MetadataImage image = broker.quorum().image();
    List<List<Integer>> current =
        IntStream.range(0, pending.ends().size())
            .mapToObj(index ->
                image.topics().getPartition(topicId, index) instanceof PartitionRegistration it
                    ? Replicas.toList(it.replicas)
                    : List.<Integer>of())
            .toList();
    List<List<Integer>> placed =
        RestorePlacement.of(
                current, pending.replicas(), RestorePlacement.Broker.all(image.cluster()))
            .replicas();
    Map<Integer, List<Integer>> growing = new TreeMap<>();
    for (int index = 0; index < current.size(); index++) {
      if (placed.get(index).size() > current.get(index).size()) {
        growing.put(
            index,
            Stream.concat(current.get(index).stream(), placed.get(index).stream())
                .distinct()
                .limit(placed.get(index).size())
                .toList());
      }
    }
    List<SavedOffsets.Offset> saved = TopicRestore.offsets(survey, source, current.size());
    List<SavedOffsets.Offset> permitted = pending.translate(saved, plan, topicId);
    boolean discards =
        pending.discardsEntry()
            && pending.hasPlanned(source)
            && survey.isComplete()
            && permitted.size() == saved.size();
    return run(growing, permitted, discards ? source::itemsOf : null);
  }

  /// @param growing the replicas of the partitions that still lack some
  /// @param restoredItems by broker, the items that the new topic replaces; null if all stay
  CompletableFuture<Void> run(
      Map<Integer, List<Integer>> growing,
      List<SavedOffsets.Offset> offsets,
      @Nullable IntFunction<List<String>> restoredItems) {
    return addReplicas(growing)
        .thenCompose(_ -> awaitLogs(growing, broker.world().clock().nanos()))
        .thenCompose(_ -> shares.restore(offsets))
        .thenCompose(_ -> updateGroupEntries())
        .thenCompose(_ ->
            restoredItems == null
                ? CompletableFuture.<Void>completedFuture(null)
                : discardSource(restoredItems))
        // A row that stays only permits a repetition.
        .thenCompose(_ ->
            rows.write(PendingRestore.remove(broker.quorum().image(), topicId))
                .exceptionally(_ -> null));
  }

  private CompletableFuture<Void> addReplicas(Map<Integer, List<Integer>> growing) {
    var topic = new ReassignableTopic().setName(target);
    growing.forEach((index, replicas) ->
        topic
            .partitions()
            .add(new ReassignablePartition().setPartitionIndex(index).setReplicas(replicas)));
    return growing.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : broker
            .localApis()
            .apply(
                new AlterPartitionReassignmentsRequestData()
                    .setTimeoutMs(OperationDispatcher.TIMEOUT_MS)
                    .setTopics(List.of(topic)))
            .thenAccept(KafkaResponses::requireSuccess);
  }

  /// Asks the brokers for the logs themselves, because a staged log may have been lost (T13).
  private CompletableFuture<Void> awaitLogs(Map<Integer, List<Integer>> growing, long startNanos) {
    return calls
        .survey(topicId.toString())
        .thenCompose(now -> {
          int missing = firstMissing(now, growing);
          if (missing < 0) {
            return CompletableFuture.completedFuture(null);
          }
          if (broker.world().clock().nanos() - startNanos > OPEN_TIMEOUT_NANOS) {
            throw new KafkaStorageException(
                "Partition %d of %s has not opened its restored records, so the entry stays. See millrace health, and repeat the restore."
                    .formatted(missing, target));
          }
          CompletableFuture<Void> pause = new CompletableFuture<>();
          broker.dutyLoop().schedule(POLL_NANOS, () -> pause.complete(null));
          return pause.thenCompose(_ -> awaitLogs(growing, startNanos));
        });
  }

  /// A partition that lacks replicas, or whose in-sync replicas do not all show their records; -1
  /// for none.
  private int firstMissing(Survey now, Map<Integer, List<Integer>> growing) {
    Map<List<Integer>, Long> ends = new HashMap<>();
    now.all(LocalTrash.Report::copies)
        .filter(it -> it.item() == null)
        .forEach(
            it -> ends.put(List.of(it.partition().partition(), it.broker()), it.extent().end()));
    TopicsImage topics = broker.quorum().image().topics();
    IntPredicate isOpen =
        index ->
            topics.getPartition(topicId, index) instanceof PartitionRegistration partition
                && partition.replicas.length >= growing.getOrDefault(index, List.of()).size()
                && partition.isr.length > 0
                && IntStream.of(partition.isr)
                    .allMatch(id ->
                        ends.getOrDefault(List.of(index, id), 0L) >= pending.ends().get(index));
    return IntStream.range(0, pending.ends().size()).filter(isOpen.negate()).findFirst().orElse(-1);
  }

  /// The groups' own entries name the topic by its former id.
  private CompletableFuture<Void> updateGroupEntries() {
    return pending.replacesId()
        ? calls.replaceTopicId(
            survey, new OffsetTrash.NewTopicId(source.topicId(), topicId.toString()))
        : CompletableFuture.completedFuture(null);
  }

  private CompletableFuture<Void> discardSource(IntFunction<List<String>> items) {
    if (source.part() != Part.HEAD) {
      return discard(items);
    }
    Set<String> names =
        source.copies().stream().map(it -> String.valueOf(it.item())).collect(Collectors.toSet());
    return calls
        .survey(null)
        .thenCompose(now ->
            now.isComplete()
                    && now.all(LocalTrash.Report::copies)
                        .noneMatch(it -> names.contains(it.item()) && pending.lacksRecordsOf(it))
                ? discard(items)
                : CompletableFuture.completedFuture(null));
  }

  private CompletableFuture<Void> discard(IntFunction<List<String>> items) {
    boolean unused =
        source.part() == Part.WHOLE
            && !source.topicId().equals(topicId.toString())
            && survey.entries().stream().filter(it -> it.topicId().equals(source.topicId())).count()
                == 1;
    return calls
        .discard(
            survey,
            id ->
                new LocalTrash.Discard(
                    items.apply(id),
                    unused ? List.of(source.topicId()) : List.of(),
                    List.of(),
                    List.of()))
        .thenCompose(_ -> rows.write(unused ? releaseSource(items) : List.of()));
  }

  /// The new topic has copies of the remote segments. A copy that stays still needs the originals.
  private List<Put> releaseSource(IntFunction<List<String>> items) {
    MetadataImage image = broker.quorum().image();
    Uuid id = Uuid.fromString(source.topicId());
    return source.topic().isTiered()
            && source.copies().stream().allMatch(it -> items.apply(it.broker()).contains(it.item()))
            && TopicDeletion.TABLE.get(image, id) instanceof TopicDeletion row
        ? List.of(TopicDeletion.TABLE.put(image, id, row.with(TopicDeletion.Copies.PURGED)))
        : List.of();
  }
}
