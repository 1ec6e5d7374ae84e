package io.millrace.trash.feature;

import io.millrace.admin.text.Redaction;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.log.config.LogConfig;
import io.millrace.metadata.controller.TopicOrigin;
import io.millrace.network.request.ErrorResponses;
import io.millrace.runtime.Invariant;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.MetadataRows;
import io.millrace.spi.management.KafkaResponses;
import io.millrace.spi.management.OperationDispatcher;
import io.millrace.trash.RemoteTrash;
import io.millrace.trash.Trash;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Executes one [TopicRestore]. Each state names the step that runs next.
///
/// ```
///  VALIDATE --> STAGE --> CopyRemote --> VERIFY --> WRITE_OFFSETS --> CREATE
///  CREATE --> COMPLETE, see RestoreCompletion --> Restored
///
///  STAGE to WRITE_OFFSETS --a failure-------------------> Abandon --delete staged logs--> Failed
///  CREATE                 --another topic has the name--> Abandon
///  any state              --any other failure-----------> Failed
/// ```
///
/// Clients see nothing before CREATE. Staged logs are deleted only if the topic certainly was not
/// created (T9).
final class RestoreRun {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreRun.class);

  private sealed interface State {}

  private enum Step implements State {
    VALIDATE,
    STAGE,
    VERIFY,
    WRITE_OFFSETS,
    CREATE,
    COMPLETE
  }

  /// Records the [PendingRestore] first, by which a purge finds the copies.
  ///
  /// @param localStarts see [StagedLogs.Complete]
  private record CopyRemote(Map<Integer, Long> localStarts) implements State {}

  private record Abandon(Failed failure) implements State {}

  sealed interface Outcome extends State {}

  record Restored() implements Outcome {}

  /// @param brokers those that could not stage their copies. If there are any, no topic was created
  record Failed(Set<Integer> brokers, Throwable cause) implements Outcome {}

  private final BrokerContext broker;
  private final TrashCalls calls;
  private final MetadataRows rows;
  private final ShareStartRestore shares;
  private final Survey survey;
  private final TopicRestore restore;
  private final TrashOperations.RestorePlan plan;
  private final Uuid topicId;

  /// By partition.
  private final List<List<Integer>> replicas;

  private final int initialReplicas;

  private final StagedLogs staged;
  private final PendingRestore pending;

  RestoreRun(
      BrokerContext broker,
      TrashCalls calls,
      MetadataRows rows,
      ShareStartRestore shares,
      Survey survey,
      TopicRestore restore,
      TrashOperations.RestorePlan plan) {
    Invariant.check(restore.groups().containsAll(plan.groups()), "each planned group has offsets");
    this.broker = broker;
    this.calls = calls;
    this.rows = rows;
    this.shares = shares;
    this.survey = survey;
    this.restore = restore;
    this.plan = plan;
    UUID random = broker.world().entropy().uuid();
    // Without the sign bit, its text cannot begin with a dash.
    Uuid attempt =
        new Uuid(
            random.getMostSignificantBits() & Long.MAX_VALUE, random.getLeastSignificantBits());
    this.topicId = restore.keepsId() ? Uuid.fromString(restore.source().topicId()) : attempt;
    RestorePlacement placement = restore.placement(broker.quorum().image().cluster());
    this.replicas = placement.replicas();
    this.initialReplicas = placement.initialReplicas();
    this.staged =
        new StagedLogs(
            calls,
            broker.dutyLoop(),
            survey.reports().brokers().keySet(),
            restore,
            replicas,
            attempt,
            topicId);
    Survey.Found source = restore.source();
    this.pending =
        new PendingRestore(
            source.entry().id(),
            source.topicId(),
            source.part(),
            source.copies().stream().mapToLong(LogCopy::createdMs).min().orElse(0),
            source.copies().stream().mapToLong(LogCopy::createdMs).max().orElse(0),
            broker.world().clock().wallMs(),
            replicas.stream().mapToInt(List::size).max().orElse(0),
            restore.replacesDeletedTopic() && !restore.keepsId(),
            replacesItems() && source.copies().stream().noneMatch(restore::omitsEarlierRecordsOf),
            restore.partitions().stream().map(PartitionSource::end).toList());
  }

  /// An entry that was restored only in part stays, so that the restore can be repeated.
  private boolean replacesItems() {
    return !restore.keepsEntry() && new HashSet<>(plan.groups()).containsAll(restore.groups());
  }

  CompletableFuture<Outcome> run() {
    return runFrom(Step.VALIDATE);
  }

  private CompletableFuture<Outcome> runFrom(State state) {
    LOG.debug("Restore of {} as {}: {}", restore.source().entry().id(), restore.target(), state);
    return state instanceof Outcome outcome
        ? CompletableFuture.completedFuture(outcome)
        : CompletableFuture.completedFuture(state)
            .thenCompose(this::execute)
            .exceptionally(failure -> afterFailure(state, failure))
            .thenCompose(this::runFrom);
  }

  /// @return the next state
  private CompletableFuture<State> execute(State state) {
    return switch (state) {
      case Step.VALIDATE -> then(createTopic(true), Step.STAGE);
      case Step.STAGE -> staged.holdDuring(staged.stage()).thenApply(RestoreRun::afterStaging);
      case CopyRemote(var localStarts) ->
          then(staged.holdDuring(record().thenCompose(_ -> copyRemote(localStarts))), Step.VERIFY);
      case Step.VERIFY ->
          then(staged.requirePresent().thenCompose(_ -> createTopic(true)), Step.WRITE_OFFSETS);
      case Step.WRITE_OFFSETS ->
          then(
              calls.write(offsets().stream().filter(it -> !it.share()).toList(), false),
              Step.CREATE);
      case Step.CREATE -> then(createTopic(false), Step.COMPLETE);
      case Step.COMPLETE -> then(complete(), new Restored());
      case Abandon(Failed failure) -> then(discardStaged(), failure);
      case Outcome _ -> CompletableFuture.completedFuture(state);
    };
  }

  private static CompletableFuture<State> then(CompletableFuture<?> step, State next) {
    return step.thenApply(_ -> next);
  }

  private static State afterStaging(StagedLogs.Result result) {
    return switch (result) {
      case StagedLogs.Complete(var localStarts) -> new CopyRemote(localStarts);
      case StagedLogs.Failed(var brokers, var cause) -> new Abandon(new Failed(brokers, cause));
    };
  }

  private State afterFailure(State state, Throwable cause) {
    var failed = new Failed(Set.of(), cause);
    return switch (state) {
      case Step.STAGE, Step.VERIFY, Step.WRITE_OFFSETS -> new Abandon(failed);
      case CopyRemote _ -> new Abandon(failed);
      case Step.CREATE -> isNameTaken(cause) ? new Abandon(failed) : failed;
      case Step.VALIDATE, Step.COMPLETE -> failed;
      case Abandon(Failed first) -> first;
      case Outcome _ -> state;
    };
  }

  /// A forwarded request may have been repeated, so only another topic id proves that a client took
  /// the name.
  private boolean isNameTaken(Throwable failure) {
    return ErrorResponses.unwrap(failure) instanceof TopicExistsException
        && !restore.keepsId()
        && broker.quorum().image().topics().getTopic(restore.target()) instanceof TopicImage other
        && !other.id().equals(topicId);
  }

  private CompletableFuture<Void> record() {
    MetadataImage image = broker.quorum().image();
    var _ = rows.write(PendingRestore.removeAbandoned(image, pending.timeMs(), topicId));
    return rows.write(pending.put(image, topicId));
  }

  private CompletableFuture<Void> discardStaged() {
    if (!restore.keepsId() && LogConfig.of(plan.settings()).tier().enabled()) {
      var _ = rows.write(List.of(RemoteErasures.ofCopies(topicId, restore.target(), broker)));
    }
    return calls.discard(
        survey,
        _ -> new LocalTrash.Discard(List.of(), List.of(), List.of(), List.of(topicId.toString())));
  }

  private CompletableFuture<Void> copyRemote(Map<Integer, Long> localStarts) {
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
                  copy.extent().withRange(partition.start(), copy.extent().committed()),
                  localStart));
    }
    return all.exceptionallyCompose(failure ->
        CompletableFuture.failedFuture(
            new KafkaStorageException(
                "Cannot restore the remote segments: "
                    + Redaction.withoutSecrets(
                        String.valueOf(ErrorResponses.unwrap(failure).getMessage())))));
  }

  private List<SavedOffsets.Offset> offsets() {
    return pending.translate(restore.offsets(), plan, topicId);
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
                  .setBrokerIds(replicas.get(index).subList(0, initialReplicas)));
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

  private CompletableFuture<Void> complete() {
    Map<Integer, List<Integer>> growing = new TreeMap<>();
    for (int index = 0; index < replicas.size(); index++) {
      if (replicas.get(index).size() > initialReplicas) {
        growing.put(index, replicas.get(index));
      }
    }
    return new RestoreCompletion(
            broker,
            calls,
            rows,
            shares,
            survey,
            restore.source(),
            pending,
            restore.target(),
            topicId)
        .run(growing, offsets(), replacesItems() ? restore::restoredItems : null);
  }
}
