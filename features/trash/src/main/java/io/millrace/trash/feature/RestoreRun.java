package io.millrace.trash.feature;

import io.millrace.admin.text.Redaction;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.admin.trash.UndoReference.Part;
import io.millrace.log.config.LogConfig;
import io.millrace.metadata.controller.TopicOrigin;
import io.millrace.network.request.ErrorResponses;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.management.KafkaResponses;
import io.millrace.spi.management.OperationDispatcher;
import io.millrace.trash.RemoteTrash;
import io.millrace.trash.TopicPolicy;
import io.millrace.trash.Trash;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.image.TopicImage;

/// Executes one [TopicRestore].
///
/// ```
///  stage logs --> remote segments --> group offsets --> create the topic --> add replicas
///    --> share start offsets --> discard
/// ```
///
/// Clients see nothing before the topic is created, and the entry stays until the brokers have
/// opened the new logs.
final class RestoreRun {
  private static final long POLL_NANOS = 50_000_000;
  private static final int MAX_ADOPTION_POLLS = 1_200;

  private final BrokerContext broker;
  private final TrashCalls calls;
  private final Survey survey;
  private final TopicRestore restore;
  private final TrashOperations.RestorePlan plan;
  private final Uuid attempt;
  private final Uuid topicId;

  /// By partition.
  private final List<List<Integer>> replicas;

  private final int initialReplicas;

  private final Map<Integer, Long> localStarts = new ConcurrentSkipListMap<>();
  private final Set<Integer> failedBrokers = new ConcurrentSkipListSet<>();

  RestoreRun(
      BrokerContext broker,
      TrashCalls calls,
      Survey survey,
      TopicRestore restore,
      TrashOperations.RestorePlan plan) {
    this.broker = broker;
    this.calls = calls;
    this.survey = survey;
    this.restore = restore;
    this.plan = plan;
    UUID random = broker.world().entropy().uuid();
    // Without the sign bit, its text cannot begin with a dash.
    this.attempt =
        new Uuid(
            random.getMostSignificantBits() & Long.MAX_VALUE, random.getLeastSignificantBits());
    this.topicId = restore.keepsId() ? Uuid.fromString(restore.source().topicId()) : attempt;
    RestorePlacement placement = restore.placement(broker.quorum().image().cluster());
    this.replicas = placement.replicas();
    this.initialReplicas = placement.initialReplicas();
  }

  CompletableFuture<Void> run(ShareStartRestore shares) {
    return createTopic(true)
        .thenCompose(_ -> prepare().exceptionallyCompose(this::abandon))
        .thenCompose(_ ->
            createTopic(false)
                .exceptionallyCompose(failure ->
                    ErrorResponses.unwrap(failure) instanceof TopicExistsException
                            && !restore.keepsId()
                        ? confirmTaken(failure)
                        : CompletableFuture.failedFuture(failure)))
        .thenCompose(_ -> addReplicas())
        .thenCompose(_ -> awaitAdoption())
        .thenCompose(_ -> shares.restore(offsets()))
        .thenCompose(_ -> discardSource());
  }

  /// The brokers that could not stage their copies. If there are any, no topic was created.
  Set<Integer> failedBrokers() {
    return failedBrokers;
  }

  /// A forwarded request may have been repeated, so only another topic id proves that a client took
  /// the name.
  private CompletableFuture<Void> confirmTaken(Throwable failure) {
    return broker.quorum().image().topics().getTopic(restore.target()) instanceof TopicImage other
            && !other.id().equals(topicId)
        ? abandon(failure)
        : CompletableFuture.failedFuture(failure);
  }

  private CompletableFuture<Void> prepare() {
    return TrashCalls.all(survey.reports().brokers().keySet().stream().map(this::stage))
        .thenCompose(_ -> restoreRemote())
        .thenCompose(_ -> requireStaged())
        .thenCompose(_ -> createTopic(true))
        .thenCompose(
            _ -> calls.write(offsets().stream().filter(it -> !it.share()).toList(), false));
  }

  private CompletableFuture<Void> stage(int id) {
    CompletableFuture<LocalTrash.Progress> result = new CompletableFuture<>();
    poll(
        id,
        stageRequest(id),
        progress -> progress.localStarts() != null,
        Integer.MAX_VALUE,
        result);
    return result
        .thenAccept(progress ->
            Objects.requireNonNull(progress.localStarts())
                .forEach((index, start) -> onStaged(id, index, start)))
        .whenComplete((_, failure) -> {
          if (failure != null) {
            failedBrokers.add(id);
          }
        });
  }

  private void onStaged(int id, int index, long localStart) {
    PartitionSource partition = restore.partitions().get(index);
    if (localStart > partition.start() && !mayBeRemote(partition)) {
      throw new KafkaStorageException(
          "Broker " + id + " lacks the first segments of partition " + index + ".");
    }
    localStarts.merge(index, localStart, Math::max);
  }

  /// A topic whose settings are unknown may have been tiered.
  private static boolean mayBeRemote(PartitionSource partition) {
    TopicPolicy.Definition topic = partition.copies().getFirst().topic();
    return topic.isTiered() || topic.partitions() == 0;
  }

  private CompletableFuture<Void> abandon(Throwable failure) {
    return calls
        .discard(
            survey,
            _ ->
                new LocalTrash.Discard(
                    List.of(), List.of(), List.of(), List.of(topicId.toString())))
        .exceptionally(_ -> null)
        .thenCompose(_ -> CompletableFuture.failedFuture(failure));
  }

  private List<Integer> initial(int partition) {
    return replicas.get(partition).subList(0, initialReplicas);
  }

  private CompletableFuture<Void> awaitAdoption() {
    return TrashCalls.all(
        survey.reports().brokers().keySet().stream()
            .map(id -> {
              CompletableFuture<LocalTrash.Progress> result = new CompletableFuture<>();
              poll(
                  id,
                  stageRequest(id),
                  progress -> !progress.waiting(),
                  MAX_ADOPTION_POLLS,
                  result);
              return result;
            }));
  }

  /// Replicas that are added later adopt their copies too.
  private LocalTrash.Stage stageRequest(int id) {
    List<LocalTrash.StagedLog> logs =
        restore.partitions().stream()
            .filter(it -> replicas.get(it.index()).contains(id))
            .flatMap(it ->
                it.copies().stream()
                    .filter(copy -> copy.broker() == id)
                    .map(copy ->
                        new LocalTrash.StagedLog(
                            copy.item(),
                            copy.partition(),
                            it.start(),
                            it.end(),
                            restore.commits().get(it.index()))))
            .toList();
    return new LocalTrash.Stage(
        attempt.toString(),
        restore.source().topicId(),
        restore.target(),
        topicId.toString(),
        restore.lastEpoch() + 1,
        logs);
  }

  private void poll(
      int id,
      LocalTrash.Stage request,
      Predicate<LocalTrash.Progress> done,
      int polls,
      CompletableFuture<LocalTrash.Progress> result) {
    var _ =
        calls
            .stage(id, request)
            .whenComplete((progress, failure) -> {
              if (failure != null) {
                result.completeExceptionally(failure);
              } else if (done.test(progress)) {
                result.complete(progress);
              } else if (polls == 0) {
                result.completeExceptionally(
                    new KafkaStorageException(
                        "Broker "
                            + id
                            + " has not opened the restored logs. See millrace health."));
              } else {
                broker
                    .dutyLoop()
                    .schedule(POLL_NANOS, () -> poll(id, request, done, polls - 1, result));
              }
            });
  }

  private CompletableFuture<Void> restoreRemote() {
    RemoteTrash store = Trash.of(broker.partitions().directories()).remote();
    CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
    for (PartitionSource partition : restore.partitions()) {
      long localStart = localStarts.getOrDefault(partition.index(), 0L);
      if (localStart <= partition.start()) {
        continue;
      }
      LogCopy copy = partition.copies().getFirst();
      if (store == null || !LogConfig.of(plan.settings()).tier().enabled()) {
        throw new InvalidConfigurationException(
            copy.partition()
                + " has no local records below offset "
                + localStart
                + ", so it needs remote.storage.enable=true.");
      }
      all =
          all.thenCompose(_ ->
              store.restore(
                  new TopicIdPartition(Uuid.fromString(copy.topicId()), copy.partition()),
                  new TopicIdPartition(topicId, partition.index(), restore.target()),
                  copy.extent(),
                  localStart));
    }
    return all.exceptionallyCompose(failure ->
        CompletableFuture.failedFuture(
            new KafkaStorageException(
                "Cannot restore the remote segments: "
                    + Redaction.withoutSecrets(
                        String.valueOf(ErrorResponses.unwrap(failure).getMessage())))));
  }

  /// An offset beyond the restored log would skip new records.
  private List<SavedOffsets.Offset> offsets() {
    Set<String> groups = new HashSet<>(plan.groups());
    return restore.offsets().stream()
        .filter(it -> groups.contains(it.group()))
        .map(it -> {
          int index = it.partition().partition();
          return new SavedOffsets.Offset(
              it.group(),
              it.share(),
              new TopicPartition(restore.target(), index),
              topicId.toString(),
              Math.min(it.offset(), restore.partitions().get(index).end()),
              it.metadata());
        })
        .toList();
  }

  private CompletableFuture<Void> createTopic(boolean validateOnly) {
    var topic =
        new CreatableTopic()
            .setName(restore.target())
            .setNumPartitions(-1)
            .setReplicationFactor((short) -1);
    for (int index = 0; index < replicas.size(); index++) {
      topic
          .assignments()
          .add(
              new CreatableReplicaAssignment()
                  .setPartitionIndex(index)
                  .setBrokerIds(initial(index)));
    }
    plan.settings()
        .forEach((key, value) ->
            topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value)));
    topic
        .configs()
        .add(
            new CreatableTopicConfig()
                .setName(TopicOrigin.KEY)
                .setValue(new TopicOrigin(topicId, restore.lastEpoch() + 2, 0).text()));
    var request =
        new CreateTopicsRequestData()
            .setTimeoutMs(OperationDispatcher.TIMEOUT_MS)
            .setValidateOnly(validateOnly);
    request.topics().add(topic);
    return broker.localApis().apply(request).thenAccept(KafkaResponses::requireSuccess);
  }

  private CompletableFuture<Void> addReplicas() {
    var topic = new ReassignableTopic().setName(restore.target());
    for (int index = 0; index < replicas.size(); index++) {
      if (replicas.get(index).size() > initialReplicas) {
        topic
            .partitions()
            .add(
                new ReassignablePartition()
                    .setPartitionIndex(index)
                    .setReplicas(replicas.get(index)));
      }
    }
    return topic.partitions().isEmpty()
        ? CompletableFuture.completedFuture(null)
        : broker
            .localApis()
            .apply(
                new AlterPartitionReassignmentsRequestData()
                    .setTimeoutMs(OperationDispatcher.TIMEOUT_MS)
                    .setTopics(List.of(topic)))
            .thenAccept(KafkaResponses::requireSuccess);
  }

  /// An entry that was restored only in part stays, so that the restore can be repeated.
  private CompletableFuture<Void> discardSource() {
    if (restore.keepsEntry() || offsets().size() < restore.offsets().size()) {
      return CompletableFuture.completedFuture(null);
    }
    if (restore.source().part() != Part.HEAD) {
      return discardItems();
    }
    return calls
        .survey(null)
        .thenCompose(now ->
            now.isComplete() && now.all(LocalTrash.Report::copies).noneMatch(this::hasGrown)
                ? discardItems()
                : CompletableFuture.completedFuture(null));
  }

  /// Whether a trim or retention has added records to the entry that the new topic lacks.
  private boolean hasGrown(LogCopy copy) {
    return copy.item() != null
        && restore.source().itemsOf(copy.broker()).contains(copy.item())
        && restore.partitions().stream()
            .anyMatch(it ->
                it.index() == copy.partition().partition() && it.end() < copy.extent().committed());
  }

  private CompletableFuture<Void> discardItems() {
    Survey.Found source = restore.source();
    boolean unused =
        source.part() == Part.WHOLE
            && !restore.keepsId()
            && survey.entries().stream().filter(it -> it.topicId().equals(source.topicId())).count()
                == 1;
    return calls.discard(
        survey,
        id ->
            new LocalTrash.Discard(
                source.itemsOf(id),
                unused ? List.of(source.topicId()) : List.of(),
                List.of(),
                List.of()));
  }

  /// A broker may have lost its staged logs during a long copy. It would then lead with empty ones.
  private CompletableFuture<Void> requireStaged() {
    return TrashCalls.all(
        survey.reports().brokers().keySet().stream()
            .filter(id -> !stageRequest(id).logs().isEmpty())
            .map(id ->
                calls
                    .stage(id, stageRequest(id))
                    .thenAccept(progress -> {
                      if (progress.localStarts() == null || !progress.waiting()) {
                        throw new KafkaStorageException(
                            "Broker " + id + " has restarted or lost a disk. Repeat the restore.");
                      }
                    })));
  }
}
