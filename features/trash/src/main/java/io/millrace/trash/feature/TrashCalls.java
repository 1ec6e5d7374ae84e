package io.millrace.trash.feature;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.MetadataRows;
import io.millrace.spi.management.BrokerFanOut;
import io.millrace.spi.management.Deadlines;
import io.millrace.spi.management.OperationRegistry;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The calls between brokers. Results arrive on the duty loop.
final class TrashCalls {
  private static final int TIMEOUT_MS = 10_000;
  private static final int OFFSETS_PER_CALL = 2_000;
  private static final long DELETION_WAIT_NANOS = TimeUnit.SECONDS.toNanos(8);
  private static final long DELETION_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /// @param reset whether they replace the offsets of one group for existing topics
  record Offsets(List<SavedOffsets.Offset> offsets, boolean reset) {}

  record Group(String id) {}

  private static final Operation<LocalTrash.Query, LocalTrash.Report> REPORT =
      Operation.internal("trash/report", LocalTrash.Query.class, new TypeReference<>() {});
  private static final Operation<LocalTrash.Stage, LocalTrash.Progress> STAGE =
      Operation.internal("trash/stage", LocalTrash.Stage.class, new TypeReference<>() {});
  private static final Operation<LocalTrash.Discard, Boolean> DISCARD =
      Operation.internal("trash/discard", LocalTrash.Discard.class, new TypeReference<>() {});
  private static final Operation<Offsets, Boolean> OFFSETS =
      Operation.internal("trash/offsets", Offsets.class, new TypeReference<>() {});
  private static final Operation<Group, Boolean> HAS_OFFSETS =
      Operation.internal("trash/has-offsets", Group.class, new TypeReference<>() {});

  private static final Operation<OffsetTrash.NewTopicId, Boolean> NEW_TOPIC_ID =
      Operation.internal(
          "trash/new-topic-id", OffsetTrash.NewTopicId.class, new TypeReference<>() {});

  private final BrokerContext broker;
  private final LocalTrash local;
  private final MetadataRows rows;
  private final OffsetWriter writer;
  private final BrokerFanOut brokers;
  private final TopicHistory history;
  private final long retentionMs;

  TrashCalls(BrokerContext broker, LocalTrash local, MetadataRows rows, TopicHistory history) {
    this.broker = broker;
    this.rows = rows;
    this.local = local;
    this.history = history;
    this.retentionMs = history.retentionMs();
    this.writer = new OffsetWriter(broker);
    this.brokers =
        new BrokerFanOut(
            broker.nodeId(),
            broker.quorum()::image,
            broker.brokers(),
            broker.dutyLoop(),
            TIMEOUT_MS);
  }

  void register(OperationRegistry registry) {
    registry.read(REPORT, (_, query) -> local.report(query));
    registry.read(STAGE, (_, request) -> local.stage(request));
    registry.read(DISCARD, (_, request) -> local.discard(request));
    registry.read(NEW_TOPIC_ID, (_, request) -> local.replaceTopicId(request));
    registry.read(OffsetCopies.COPY, (_, batch) -> local.addCopies(batch));
    registry.read(OFFSETS, (_, request) -> writeHere(request));
    registry.read(HAS_OFFSETS, (_, group) -> writer.hasOffsets(group.id));
  }

  private <Q, R> CompletableFuture<R> call(
      int id, Operation<Q, R> operation, Q request, Function<Q, CompletableFuture<R>> here) {
    return Deadlines.run(
        broker.dutyLoop(),
        TIMEOUT_MS,
        () -> brokers.isSelf(id) ? here.apply(request) : brokers.call(id, operation, request));
  }

  /// @param topicId see [LocalTrash.Query]
  CompletableFuture<Survey> survey(@Nullable String topicId) {
    return brokers
        .collect(id -> call(id, REPORT, new LocalTrash.Query(topicId), local::report))
        .thenApply(reports -> new Survey(reports, retentionMs));
  }

  /// Waits for the brokers that are deleting the topic: their copies would seem to be lost.
  CompletableFuture<Survey> settledSurvey(String topicId) {
    return settledSurvey(topicId, broker.world().clock().nanos());
  }

  private CompletableFuture<Survey> settledSurvey(String topicId, long beganNanos) {
    return survey(topicId)
        .thenCompose(survey -> {
          List<Integer> late =
              survey.stillDeleting(
                  broker.quorum().image().topics().getTopic(LocalTrash.topicId(topicId)) == null);
          if (late.isEmpty()) {
            return CompletableFuture.completedFuture(survey);
          }
          if (broker.world().clock().nanos() - beganNanos >= DELETION_WAIT_NANOS) {
            throw new PolicyViolationException(
                "Brokers %s are still moving the topic to the trash. Repeat the restore later, or stop a broker that never finishes."
                    .formatted(late));
          }
          var pause = new CompletableFuture<Boolean>();
          var _ = broker.dutyLoop().schedule(DELETION_POLL_NANOS, () -> pause.complete(true));
          return pause.thenCompose(_ -> settledSurvey(topicId, beganNanos));
        });
  }

  CompletableFuture<LocalTrash.Progress> stage(int id, LocalTrash.Stage request) {
    return call(id, STAGE, request, local::stage);
  }

  /// Asks the brokers that took part in the survey. The metadata tells the others which saved
  /// offsets have gone, so that their copies do not return, and tells tiered storage too.
  CompletableFuture<Void> discard(Survey survey, IntFunction<LocalTrash.Discard> request) {
    LocalTrash.Discard own = request.apply(broker.nodeId());
    Set<String> items = new HashSet<>(own.items());
    List<String> saved = survey.saved().map(SavedOffsets::id).filter(items::contains).toList();
    CompletableFuture<Void> recorded =
        saved.isEmpty() || survey.unreached().isEmpty()
            ? CompletableFuture.completedFuture(null)
            : OffsetCopies.recordPurge(
                rows, broker.quorum().image(), saved, broker.world().clock(), retentionMs);
    return recorded
        .thenCompose(_ -> rows.write(history.remote.of(survey, request)))
        .thenCompose(_ ->
            all(
                survey.reports().brokers().keySet().stream()
                    .map(id -> call(id, DISCARD, request.apply(id), local::discard))))
        .thenRun(
            () -> own.changes().forEach(id -> history.releaseSegments(LocalTrash.topicId(id))));
  }

  /// Never fails. The entries of an earlier release or an unavailable broker keep the former id.
  CompletableFuture<Void> replaceTopicId(Survey survey, OffsetTrash.NewTopicId request) {
    return all(
        survey.reports().brokers().entrySet().stream()
            .filter(it -> it.getValue().saved().stream().anyMatch(request::appliesTo))
            .map(it ->
                call(it.getKey(), NEW_TOPIC_ID, request, local::replaceTopicId)
                    .exceptionally(_ -> false)));
  }

  /// False only if the group's coordinator confirms it.
  CompletableFuture<Boolean> mayHaveOffsets(String group) {
    int coordinator = writer.coordinator(group);
    return coordinator < 0
        ? CompletableFuture.completedFuture(true)
        : call(coordinator, HAS_OFFSETS, new Group(group), _ -> writer.hasOffsets(group))
            .exceptionally(_ -> true);
  }

  CompletableFuture<Void> write(List<SavedOffsets.Offset> offsets, boolean reset) {
    Map<Integer, List<SavedOffsets.Offset>> byCoordinator =
        offsets.stream()
            .collect(
                Collectors.groupingBy(
                    it -> writer.coordinator(it.group()), TreeMap::new, Collectors.toList()));
    if (byCoordinator.containsKey(-1)) {
      return CompletableFuture.failedFuture(Errors.COORDINATOR_NOT_AVAILABLE.exception());
    }
    return all(
        byCoordinator.entrySet().stream()
            .flatMap(it ->
                it.getValue().stream()
                    .gather(Gatherers.windowFixed(OFFSETS_PER_CALL))
                    .map(batch ->
                        call(it.getKey(), OFFSETS, new Offsets(batch, reset), this::writeHere))));
  }

  private CompletableFuture<Boolean> writeHere(Offsets request) {
    return (request.reset && !request.offsets.isEmpty()
            ? writer.reset(request.offsets)
            : writer.importAll(request.offsets))
        .thenApply(_ -> true);
  }

  static CompletableFuture<Void> all(Stream<? extends CompletableFuture<?>> calls) {
    return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new));
  }

  void close() {
    brokers.close();
  }
}
