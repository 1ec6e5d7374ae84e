package io.millrace.trash.feature;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.coordination.group.ImportedOffset;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.WorkerShare;
import io.millrace.runtime.Workers;
import io.millrace.spi.BrokerContext;
import io.millrace.trash.FolderContents;
import io.millrace.trash.LogExtent;
import io.millrace.trash.LogTrash;
import io.millrace.trash.Staging;
import io.millrace.trash.TopicPolicy;
import io.millrace.trash.Trash;
import io.millrace.trash.TrashCause;
import io.millrace.trash.TrashImport;
import io.millrace.trash.TrashItem;
import io.millrace.trash.TrashNote;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// This broker's part of the operations. Thread-safe; one change of the files runs at a time.
final class LocalTrash {
  /// @param topicId adds the details that a restore of this topic needs
  record Query(@Nullable String topicId) {}

  /// @param deleted the deleted topics that are still kept
  /// @param partial whether a log directory is offline
  /// @param commits null if the query names no topic, or this broker's coordinator cannot tell
  /// @param deleting true while the query's topic is being moved to the trash; otherwise omitted
  record Report(
      List<LogCopy> copies,
      List<TopicState> deleted,
      List<SavedOffsets> saved,
      List<SavedOffsets.Offset> current,
      List<Trash.Eviction> evictions,
      boolean partial,
      @Nullable Commits commits,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean deleting) {}

  /// The producers whose open transactions in a deleted topic are committed.
  record Commits(List<Long> producers) {}

  /// Starts to stage logs, unless this attempt is known already.
  record Stage(
      String attempt,
      String sourceId,
      String target,
      String targetId,
      int markerEpoch,
      List<StagedLog> logs) {}

  /// @param committed see [Commits]. Earlier releases refuse the field, so it is omitted if empty
  record StagedLog(
      @Nullable String item,
      TopicPartition source,
      long start,
      long end,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable List<Long> committed) {}

  /// @param localStarts by partition; null while the staging runs
  /// @param waiting whether all its logs wait for their topic
  record Progress(@Nullable Map<Integer, Long> localStarts, boolean waiting) {}

  /// @param items names of folders, and ids of saved offsets
  /// @param deletions ids of deleted topics whose remote segments may go
  /// @param changes ids of topics whose changed settings become established
  /// @param staged ids of topics that will not be created
  record Discard(
      List<String> items, List<String> deletions, List<String> changes, List<String> staged) {}

  private record Attempt(String id, CompletableFuture<Map<Integer, Long>> localStarts) {}

  private interface Job<T> {
    T run() throws IOException;
  }

  private static final int MAX_ATTEMPTS = 100;

  /// So many logs are staged at a time, because each waits for several syncs.
  private static final int WRITERS = 8;

  private final BrokerContext broker;
  private final Trash trash;
  private final TopicHistory history;
  private final OffsetTrash offsets;
  private final Workers reader;
  private final Workers writers;
  private final ArrayDeque<Attempt> attempts = new ArrayDeque<>();
  private CompletableFuture<?> lastChange = CompletableFuture.completedFuture(true);

  LocalTrash(BrokerContext broker, TopicHistory history, OffsetTrash offsets) {
    this.broker = broker;
    this.trash = Trash.of(broker.partitions().directories());
    this.history = history;
    this.offsets = offsets;
    this.reader = new WorkerShare(broker.world().workers(), 1);
    this.writers = new WorkerShare(broker.world().dedicatedWorkers("trash", WRITERS), WRITERS);
  }

  /// Starts a change when the previous one has ended.
  private synchronized <T> CompletableFuture<T> inTurn(Supplier<CompletableFuture<T>> change) {
    CompletableFuture<T> result = lastChange.handle((_, _) -> true).thenCompose(_ -> change.get());
    lastChange = result;
    return result;
  }

  private <T> CompletableFuture<T> write(Job<T> job) {
    return inTurn(() -> run(writers, job));
  }

  private static <T> CompletableFuture<T> run(Workers workers, Job<T> job) {
    CompletableFuture<T> result = new CompletableFuture<>();
    workers.execute(() -> {
      try {
        result.complete(job.run());
      } catch (IOException e) {
        result.completeExceptionally(new KafkaStorageException(e.getMessage(), e));
      }
    });
    return result;
  }

  CompletableFuture<Report> report(Query query) {
    Uuid detailed = query.topicId == null ? null : topicId(query.topicId);
    TopicImage live = detailed == null ? null : history.image().topics().getTopic(detailed);
    CompletableFuture<List<SavedOffsets.Offset>> current =
        live == null
            ? CompletableFuture.completedFuture(List.of())
            : broker
                .groups()
                .offsetsOfTopic(live.name(), live.id())
                .thenApply(
                    all -> all.stream().map(it -> SavedOffsets.Offset.of(it, live.id())).toList());
    CompletableFuture<@Nullable Commits> commits =
        detailed == null ? CompletableFuture.completedFuture(null) : commits(detailed);
    CompletableFuture<List<SavedOffsets>> unsaved =
        detailed == null || live != null
            ? CompletableFuture.completedFuture(List.of())
            : unsavedOffsets(detailed);
    return CompletableFuture.allOf(current, commits, unsaved)
        .thenCompose(_ ->
            run(
                reader,
                () ->
                    new Report(
                        copies(detailed, live),
                        history.states().stream()
                            .filter(it ->
                                it.isDeleted()
                                    && !it.name().isEmpty()
                                    && history.keepsDeleted(topicId(it.id())))
                            .toList(),
                        Stream.concat(unsaved.resultNow().stream(), offsets.all().stream())
                            .toList(),
                        current.resultNow(),
                        trash.evictions(),
                        !broker.partitions().directories().directories().stream()
                            .allMatch(LogDirectory::isOnline),
                        commits.resultNow(),
                        isDeleting(live) ? true : null)));
  }

  /// The history gets an image only after the partitions have acted on it. Evaluate this after
  /// listing the copies, so that it covers a deletion that began meanwhile.
  private boolean isDeleting(@Nullable TopicImage live) {
    return live != null && broker.quorum().image().topics().getTopic(live.id()) == null;
  }

  /// A coordinator that stopped before it had saved the offsets of a deleted topic has not deleted
  /// them either. They are reported as if it had saved them.
  private CompletableFuture<List<SavedOffsets>> unsavedOffsets(Uuid topicId) {
    if (!(history.state(topicId).orElse(null) instanceof TopicState state)
        || !history.keepsDeleted(topicId)) {
      return CompletableFuture.completedFuture(List.of());
    }
    // The offsets that a transaction commits have no topic id, so they may be a later topic's.
    boolean nameWasReused =
        history.states().stream()
            .anyMatch(it ->
                it.name().equals(state.name())
                    && (!it.isDeleted() || it.deletedMs() > state.deletedMs()));
    CompletableFuture<List<ImportedOffset>> committed =
        nameWasReused
            ? CompletableFuture.completedFuture(List.of())
            : broker.groups().offsetsOfTopic(state.name(), topicId);
    return committed.thenCombine(
        broker.shares().positions().exceptionally(_ -> List.of()),
        (ofGroups, ofShareGroups) -> {
          List<SavedOffsets.Offset> all =
              Stream.concat(
                      ofGroups.stream().map(it -> SavedOffsets.Offset.of(it, topicId)),
                      ofShareGroups.stream()
                          .filter(it -> it.topicId().equals(state.id()))
                          .map(SavedOffsets.Offset::of))
                  .toList();
          return all.isEmpty()
              ? List.of()
              : List.of(
                  new SavedOffsets(
                      state.id() + "@" + broker.nodeId(),
                      SavedOffsets.Cause.TOPIC_DELETION,
                      SavedOffsets.Origin.OPERATOR,
                      state.id(),
                      state.deletedMs(),
                      all,
                      0));
        });
  }

  /// A coordinator records a commit before it completes it, so the metadata is read last. A live
  /// topic may have the id of a deleted one: a link or a restore has created it again.
  private CompletableFuture<@Nullable Commits> commits(Uuid topicId) {
    return broker
        .transactions()
        .committingIn(topicId)
        .handle((pending, failure) ->
            failure != null
                ? null
                : new Commits(
                    Stream.concat(
                            pending.stream(),
                            InterruptedTransactions.committed(broker.quorum().image(), topicId)
                                .stream())
                        .toList()));
  }

  private @Nullable Partition hosted(TopicIdPartition id) {
    return broker.partitions().table().partition(id.topicPartition()) instanceof Partition partition
            && partition.id().equals(id)
        ? partition
        : null;
  }

  private List<LogCopy> copies(@Nullable Uuid detailed, @Nullable TopicImage live)
      throws IOException {
    List<LogCopy> copies = new ArrayList<>();
    for (int index = 0; live != null && index < live.partitions().size(); index++) {
      if (hosted(new TopicIdPartition(live.id(), index, live.name()))
          instanceof Partition partition) {
        // An entry must be listed if its removal is.
        partition.guardedForTrash(log -> LogTrash.of(log).beforeStartStored());
        partition.guardedForTrash(log ->
            copies.add(
                new LogCopy(
                    broker.nodeId(),
                    null,
                    partition.topicPartition(),
                    live.id().toString(),
                    TrashCause.TRIM,
                    false,
                    0,
                    0,
                    0,
                    TopicPolicy.Definition.UNKNOWN,
                    LogExtent.of(
                        log.view(), log.view().logStartOffset(), log.view().logStartOffset()),
                    0,
                    partition.isInSync(),
                    false,
                    null)));
      }
    }
    for (TrashItem item : trash.existing(note -> note.cause() != TrashCause.STAGED)) {
      copies.add(copy(item, item.note().partition().topicId().equals(detailed)));
    }
    return copies;
  }

  private LogCopy copy(TrashItem item, boolean detailed) throws IOException {
    List<Path> folders = new ArrayList<>(List.of(item.folder()));
    @Nullable LogExtent[] continued = new LogExtent[1];
    boolean[] inSync = {false};
    if (hosted(item.note().partition()) instanceof Partition partition) {
      partition.guardedForTrash(log -> {
        if (LogTrash.of(log).continuation(item) instanceof LogExtent whole) {
          continued[0] = whole;
          inSync[0] = partition.isInSync();
          folders.add(log.view().dir());
        }
      });
    }
    TrashNote note = detailed ? item.verifiedNote() : item.note();
    return new LogCopy(
        broker.nodeId(),
        item.name(),
        note.partition().topicPartition(),
        note.partition().topicId().toString(),
        note.cause().stored(),
        note.cause() == TrashCause.CORRUPTION,
        note.createdMs(),
        note.lastRemovalMs(),
        item.bytes(),
        note.topic(),
        Objects.requireNonNullElse(continued[0], note.extent()),
        note.skippedOffsets(),
        continued[0] == null ? note.inSync() : inSync[0],
        note.openTransactions(),
        detailed ? FolderContents.read(broker.world().disk(), folders) : null);
  }

  synchronized CompletableFuture<Progress> stage(Stage request) {
    Uuid sourceId = topicId(request.sourceId);
    Uuid targetId = topicId(request.targetId);
    if (!Topic.isValid(request.target)) {
      throw new InvalidRequestException("Invalid topic name.");
    }
    trash.staging().renew(targetId);
    Attempt attempt =
        attempts.stream().filter(it -> it.id.equals(request.attempt)).findFirst().orElse(null);
    if (attempt == null) {
      history.renew(sourceId);
      attempt =
          new Attempt(
              request.attempt,
              inTurn(() ->
                  run(writers, () -> dropStaged(targetId))
                      .thenCompose(isNew ->
                          isNew
                              ? stageAll(request, sourceId, targetId)
                              : CompletableFuture.completedFuture(Map.of()))));
      attempts.add(attempt);
      if (attempts.size() > MAX_ATTEMPTS) {
        attempts.remove();
      }
    }
    return attempt.localStarts.isDone()
        ? attempt.localStarts.thenApply(
            starts -> new Progress(starts, isWaiting(request, targetId)))
        : CompletableFuture.completedFuture(new Progress(null, true));
  }

  /// Release 0.8 also asks after the topic's creation, until the last log is adopted.
  private boolean isWaiting(Stage request, Uuid targetId) {
    boolean created = broker.quorum().image().topics().getTopic(targetId) != null;
    return trash.staging().staged(targetId).size()
        >= (created ? 1 : Math.max(1, request.logs.size()));
  }

  /// Ends when no log is being staged any more, also after a failure.
  private CompletableFuture<Map<Integer, Long>> stageAll(
      Stage request, Uuid sourceId, Uuid targetId) {
    Map<String, TrashItem> items =
        trash.itemsOf(sourceId, _ -> true).stream()
            .collect(Collectors.toMap(TrashItem::name, item -> item, (first, _) -> first));
    Map<Integer, Long> localStarts = new ConcurrentSkipListMap<>();
    var failed = new AtomicBoolean();
    List<CompletableFuture<?>> logs = new ArrayList<>();
    for (StagedLog log : request.logs) {
      int index = log.source.partition();
      var target =
          new Staging.Target(
              new TopicIdPartition(targetId, index, request.target),
              log.start,
              log.end,
              request.markerEpoch,
              Objects.requireNonNullElse(log.committed, List.of()));
      Job<Boolean> job =
          () -> {
            if (!failed.get()) {
              localStarts.put(index, stage(log, items.get(log.item), sourceId, target));
            }
            return true;
          };
      logs.add(run(writers, job).whenComplete((_, e) -> failed.compareAndSet(false, e != null)));
    }
    return CompletableFuture.allOf(logs.toArray(CompletableFuture[]::new))
        .thenApply(_ -> localStarts);
  }

  private long stage(StagedLog log, @Nullable TrashItem item, Uuid sourceId, Staging.Target target)
      throws IOException {
    OwnedLog live =
        hosted(new TopicIdPartition(sourceId, log.source)) instanceof Partition partition
            ? new OwnedLog(partition.hosted(), partition)
            : null;
    if (log.item == null ? live == null : item == null) {
      throw new IOException("the copy of " + log.source + " is gone");
    }
    return trash.staging().stage(item, live, target);
  }

  /// @return false if the topic exists, and so needs its logs
  private boolean dropStaged(Uuid topicId) throws IOException {
    if (broker.quorum().image().topics().getTopic(topicId) != null) {
      return false;
    }
    trash.purge(trash.staging().staged(topicId));
    return true;
  }

  CompletableFuture<Boolean> discard(Discard request) {
    Set<String> names = new HashSet<>(request.items);
    List<Uuid> staged = request.staged.stream().map(LocalTrash::topicId).toList();
    Stream.concat(request.deletions.stream(), request.changes.stream())
        .flatMap(id -> history.state(topicId(id)).stream())
        .map(TopicState::name)
        .forEach(trash::eraseRemains);
    request.deletions.forEach(id -> history.purge(topicId(id), true));
    request.changes.forEach(id -> history.purge(topicId(id), false));
    offsets.purge(names.stream().filter(it -> !it.endsWith("-stray")).collect(Collectors.toSet()));
    var synced = CompletableFuture.allOf(history.file.sync(), offsets.file.sync());
    return write(
            () -> {
              List<TrashItem> items =
                  trash.items(_ -> true).stream().filter(it -> names.contains(it.name())).toList();
              for (TrashItem item : items) {
                TrashImport.resolve(trash, item);
              }
              trash.purge(items);
              // An interrupted restore has left further copies of these items.
              for (Uuid id :
                  Stream.concat(staged.stream(), trash.staging().targetsOf(names)).toList()) {
                dropStaged(id);
              }
              return true;
            })
        .thenCombine(synced, (done, _) -> done);
  }

  CompletableFuture<Boolean> addCopies(OffsetCopies.Batch batch) {
    return run(
            reader,
            () ->
                offsets.addCopies(
                    batch.entries(), id -> OffsetCopies.isPurged(broker.quorum().image(), id)))
        .thenCompose(synced -> synced.thenApply(_ -> true));
  }

  CompletableFuture<Boolean> replaceTopicId(OffsetTrash.NewTopicId request) {
    return write(
            () -> {
              offsets.replaceTopicId(request);
              return offsets.file.sync();
            })
        .thenCompose(synced -> synced.thenApply(_ -> true));
  }

  static Uuid topicId(String text) {
    try {
      return Uuid.fromString(text);
    } catch (IllegalArgumentException e) {
      throw new InvalidRequestException("Invalid topic id.", e);
    }
  }
}
