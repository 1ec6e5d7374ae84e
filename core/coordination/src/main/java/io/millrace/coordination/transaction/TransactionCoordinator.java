package io.millrace.coordination.transaction;

import io.millrace.coordination.log.CoordinatorLogs;
import io.millrace.coordination.shard.CoordinatorBudget;
import io.millrace.coordination.shard.LoadTimes;
import io.millrace.coordination.shard.RuntimeSettings;
import io.millrace.coordination.shard.ShardHosting;
import io.millrace.coordination.shard.ShardLeadership;
import io.millrace.metadata.peer.Peers;
import io.millrace.replication.region.RegionRoutes;
import io.millrace.runtime.Application;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.common.runtime.CoordinatorOperationExceptionHelper;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime.CoordinatorWriteOperation;
import org.apache.kafka.coordinator.transaction.TransactionCoordinatorRecordSerde;
import org.apache.kafka.coordinator.transaction.TransactionLogConfig;
import org.apache.kafka.coordinator.transaction.TransactionStateManagerConfig;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsDelta;
import org.apache.kafka.server.common.TransactionVersion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node's transaction coordinator. While it serves, it has the shards of the
/// `__transaction_state` partitions that this node leads.
///
/// ```
///  made --start--> serving --close--> closed
/// ```
///
/// `start`, `onImage` and `close` are called one after the other, on the metadata loop. The others
/// may be called on any thread, do not wait, and answer on the shard's loop.
public final class TransactionCoordinator implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(TransactionCoordinator.class);

  /// As for the group coordinator's commits.
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);

  /// How long a request waits for the former transaction's markers, which take milliseconds as a
  /// rule; a client that is told to ask again takes ten times as long.
  private static final long PATIENCE_NANOS = 100_000_000L;

  private static final long RETRY_NANOS = 100_000_000L;
  private static final long RESUME_NANOS = 1_000_000_000L;

  private final TransactionStateManagerConfig config;
  private final TransactionLogConfig logConfig;
  private final Clock clock;
  private final ShardHosting hosting;
  private final CoordinatorBudget budget;
  private final ShardLeadership leadership;
  private final LongSupplier producerIds;
  private final CoordinatorRuntime<TransactionShard, CoordinatorRecord> runtime;
  private final EventLoop loop;
  private final SpreadConnections links;

  /// Each sends the markers of the shards on its loop.
  private final Map<EventLoop, MarkerSender> senders = new LinkedHashMap<>();

  private final TransactionCounters counters = new TransactionCounters();

  /// Shards that are about to be looked through; on [#loop].
  private final Set<TopicPartition> resuming = new HashSet<>();

  private volatile MetadataImage image = MetadataImage.EMPTY;
  private volatile RestorableTopics restorable = RestorableTopics.NONE;
  private volatile boolean serving;

  /// @param config the node's, with Kafka's keys
  /// @param peers the way to other brokers
  /// @param producerIds gives one that no producer has had, −1 while there is none
  /// @param local writes markers to the partitions of this broker
  public TransactionCoordinator(
      World world,
      int nodeId,
      AbstractConfig config,
      Peers peers,
      RegionRoutes routes,
      List<EventLoop> shardLoops,
      CoordinatorLogs logs,
      LongSupplier producerIds,
      MarkerWriter local) {
    this.config = new TransactionStateManagerConfig(config);
    this.logConfig = new TransactionLogConfig(config);
    this.clock = world.clock();
    this.hosting = new ShardHosting(world, shardLoops, logs);
    this.leadership = new ShardLeadership(Topic.TRANSACTION_STATE_TOPIC_NAME, nodeId);
    this.producerIds = producerIds;
    this.budget = new CoordinatorBudget(world.budgets().heap("transactions"));
    this.loop = shardLoops.getFirst();
    Supplier<MetadataImage> newest = () -> image;
    this.links =
        new SpreadConnections(peers, routes, shardLoops, "transaction-markers-" + nodeId, newest);
    for (EventLoop each : shardLoops) {
      senders.put(each, new MarkerSender(each, nodeId, links, newest, local, this::onTold));
    }
    Surroundings surroundings = new Surroundings();
    TransactionCoordinatorRecordSerde records = new TransactionCoordinatorRecordSerde();
    this.runtime =
        hosting.runtime(
            new RuntimeSettings(
                "TransactionCoordinator id=" + nodeId,
                logConfig.transactionLoadBufferSize(),
                WRITE_TIMEOUT),
            () -> new TransactionShardBuilder(surroundings, budget),
            records,
            records,
            new QuietShardMetrics());
  }

  /// What shards see of this node.
  private final class Surroundings implements ShardSurroundings {

    @Override
    public long nowMs() {
      return hosting.time().milliseconds();
    }

    @Override
    public long expiryMs() {
      return clock.expiryMs();
    }

    @Override
    public long nextProducerId() {
      return producerIds.getAsLong();
    }

    @Override
    public TransactionVersion version() {
      return TransactionVersion.fromFeatureLevel(
          image
              .features()
              .finalizedVersions()
              .getOrDefault(TransactionVersion.FEATURE_NAME, (short) 0));
    }

    @Override
    public long metadataOffset() {
      return image.offset();
    }

    @Override
    public List<Uuid> deletedTopics(Transaction transaction) {
      return TransactionCoordinator.this.deletedTopics(transaction);
    }

    @Override
    public int leaderEpoch(TopicPartition shard) {
      return hosting.leaderEpoch(shard);
    }

    @Override
    public void onLoaded(TopicPartition shard) {
      resume(shard);
    }

    @Override
    public void onUnloaded(TopicPartition shard) {
      withMarkers(shard, markers -> markers.drop(shard));
    }
  }

  // ---- lifecycle ----

  /// Before [#start].
  public void protect(RestorableTopics topics) {
    restorable = topics;
  }

  public void start() {
    serving = true;
    every(config.transactionAbortTimedOutTransactionCleanupIntervalMs(), this::abortTimedOut);
    every(config.transactionRemoveExpiredTransactionalIdCleanupIntervalMs(), this::removeExpired);
  }

  private void every(long ms, Runnable step) {
    loop.schedule(
        ms * 1_000_000L,
        () -> {
          if (serving) {
            step.run();
            every(ms, step);
          }
        });
  }

  /// Follows the metadata. To be called when the partitions have followed already.
  public void onImage(MetadataDelta delta, MetadataImage newImage) {
    image = newImage;
    TopicsDelta topics = delta.topicsDelta();
    if (serving && topics != null) {
      budget.onImage(leadership, newImage);
      leadership.follow(
          topics,
          newImage,
          (partition, epoch) -> runtime.scheduleLoadOperation(shard(partition), epoch),
          (partition, epoch) -> runtime.scheduleUnloadOperation(shard(partition), epoch));
    }
  }

  @Override
  public void close() {
    if (serving) {
      serving = false;
      Utils.closeQuietly(runtime, "transaction coordinator");
      links.close();
    }
  }

  private static TopicPartition shard(int partition) {
    return new TopicPartition(Topic.TRANSACTION_STATE_TOPIC_NAME, partition);
  }

  private MarkerSender markersOf(TopicPartition shard) {
    return Invariant.present(senders.get(hosting.loopOf(shard)), "a marker sender");
  }

  private void withMarkers(TopicPartition shard, Consumer<MarkerSender> step) {
    hosting.loopOf(shard).execute(() -> step.accept(markersOf(shard)));
  }

  // ---- decisions ----

  private <T> CompletableFuture<T> decide(
      String name,
      TopicPartition shard,
      CoordinatorWriteOperation<TransactionShard, Decision<T>, CoordinatorRecord> operation,
      BiFunction<Errors, String, T> refusal) {
    if (!serving) {
      return CompletableFuture.completedFuture(refusal.apply(Errors.COORDINATOR_NOT_AVAILABLE, ""));
    }
    return runtime
        .scheduleWriteOperation(name, shard, operation)
        .handle((decision, failure) -> {
          if (failure != null) {
            // A failed write may still be committed. A `resume` writes nothing, but fails together
            // with the batch of other operations that it waits for.
            loop.execute(() -> resumeLater(shard));
            return CoordinatorOperationExceptionHelper.handleOperationException(
                name, shard, failure, refusal, LOG);
          }
          if (decision.answer() == Errors.INVALID_TXN_STATE
              || (decision.answer() instanceof ProducerIdentity identity
                  && identity.error() == Errors.INVALID_TXN_STATE)) {
            counters.onStateError();
          }
          if (!decision.endings().isEmpty()) {
            withMarkers(shard, markers -> decision.endings().forEach(markers::tell));
          }
          return decision.answer();
        });
  }

  /// Tells the partitions of everything that was decided, by this coordinator or one before.
  /// Answered once all that was written is committed: else somebody might hear of what is lost yet.
  private void resume(TopicPartition shard) {
    decide("resume", shard, TransactionShard::resume, (error, _) -> error);
  }

  private void resumeLater(TopicPartition shard) {
    if (serving && hosting.leaderEpoch(shard) >= 0 && resuming.add(shard)) {
      loop.schedule(
          RESUME_NANOS,
          () -> {
            resuming.remove(shard);
            resume(shard);
          });
    }
  }

  /// Asks again, once, where the id's former transaction is still ending.
  private <T> CompletableFuture<T> patiently(
      String transactionalId, Supplier<CompletableFuture<T>> request, Predicate<T> isConcurrent) {
    return request
        .get()
        .thenCompose(answer -> {
          if (!isConcurrent.test(answer)) {
            return CompletableFuture.completedFuture(answer);
          }
          CompletableFuture<T> second = new CompletableFuture<>();
          withMarkers(
              shardOf(transactionalId),
              markers ->
                  markers.whenEnded(
                      transactionalId,
                      PATIENCE_NANOS,
                      () -> request.get().thenAccept(second::complete)));
          return second;
        });
  }

  private static boolean isConcurrent(ProducerIdentity answer) {
    return answer.error() == Errors.CONCURRENT_TRANSACTIONS;
  }

  /// A producer begins, or goes on after an error (InitProducerId).
  ///
  /// @param producerId that it has, −1 where it begins
  /// @param epoch likewise
  public CompletableFuture<ProducerIdentity> begin(
      Application application,
      String transactionalId,
      int timeoutMs,
      long producerId,
      short epoch) {
    if (transactionalId.isEmpty()) {
      return refused(Errors.INVALID_REQUEST);
    }
    if (timeoutMs <= 0 || timeoutMs > config.transactionMaxTimeoutMs()) {
      return refused(Errors.INVALID_TRANSACTION_TIMEOUT);
    }
    return patiently(
        transactionalId,
        () ->
            decide(
                "begin",
                shardOf(transactionalId),
                shard ->
                    shard.confirmIfFinal(
                        transactionalId,
                        shard.begin(application, transactionalId, timeoutMs, producerId, epoch),
                        ProducerIdentity::error),
                (error, _) -> ProducerIdentity.refused(error)),
        TransactionCoordinator::isConcurrent);
  }

  private static CompletableFuture<ProducerIdentity> refused(Errors error) {
    return CompletableFuture.completedFuture(ProducerIdentity.refused(error));
  }

  /// Partitions take part in the producer's transaction, which begins with the first.
  public CompletableFuture<Errors> add(
      String transactionalId,
      long producerId,
      short epoch,
      Collection<TopicPartition> partitions,
      TransactionVersion version) {
    if (transactionalId.isEmpty()) {
      return CompletableFuture.completedFuture(Errors.INVALID_REQUEST);
    }
    return patiently(
        transactionalId,
        () ->
            decide(
                "add",
                shardOf(transactionalId),
                shard ->
                    shard.confirmIfFinal(
                        transactionalId,
                        shard.add(transactionalId, producerId, epoch, partitions, version),
                        error -> error),
                (error, _) -> error),
        error -> error == Errors.CONCURRENT_TRANSACTIONS);
  }

  /// Which of the partitions do not take part in the producer's transaction, and why.
  public CompletableFuture<Map<TopicPartition, Errors>> verify(
      String transactionalId, long producerId, short epoch, Collection<TopicPartition> partitions) {
    Function<Errors, Map<TopicPartition, Errors>> refusal =
        error -> {
          Map<TopicPartition, Errors> errors = new LinkedHashMap<>();
          partitions.forEach(partition -> errors.put(partition, error));
          return errors;
        };
    return read(
            "verify",
            shardOf(transactionalId),
            (shard, offset) -> shard.verify(transactionalId, producerId, epoch, partitions, offset),
            refusal)
        .thenCompose(errors ->
            errors.values().stream().noneMatch(TransactionShard::isFinal)
                ? CompletableFuture.completedFuture(errors)
                : decide(
                    "verify",
                    shardOf(transactionalId),
                    shard -> shard.verifyAndConfirm(transactionalId, producerId, epoch, partitions),
                    (error, _) -> refusal.apply(error)));
  }

  /// EndTxn.
  ///
  /// @return with which id and epoch the producer goes on, where those change
  public CompletableFuture<ProducerIdentity> end(
      String transactionalId,
      long producerId,
      short epoch,
      boolean commit,
      TransactionVersion version) {
    if (transactionalId.isEmpty()) {
      return refused(Errors.INVALID_REQUEST);
    }
    return decide(
        "end",
        shardOf(transactionalId),
        shard ->
            version.supportsEpochBump()
                ? shard.confirmIfFinal(
                    transactionalId,
                    shard.endAndBump(transactionalId, producerId, epoch, commit),
                    ProducerIdentity::error)
                // A success needs it too: the end of a later transaction looks like a retry.
                : shard.confirm(
                    transactionalId,
                    countTimeout(shard.end(transactionalId, producerId, epoch, commit))),
        (error, _) -> ProducerIdentity.refused(error));
  }

  /// An EndTxn that is fenced ends its transaction only if that has timed out.
  private CoordinatorResult<Decision<ProducerIdentity>, CoordinatorRecord> countTimeout(
      CoordinatorResult<Decision<ProducerIdentity>, CoordinatorRecord> result) {
    if (result.response().answer().error() == Errors.PRODUCER_FENCED) {
      counters.onTimeouts(result.response().endings().size());
    }
    return result;
  }

  private List<Uuid> deletedTopics(Transaction transaction) {
    return restorable.deletedSince(
        transaction.partitions(), transaction.metadataOffset(), transaction.startMs());
  }

  /// All partitions that still exist have their markers. On the shard's loop.
  private void onTold(Ending ending) {
    Transaction ended = ending.transaction();
    List<Uuid> deleted = ended.isCommitted() ? deletedTopics(ended) : List.of();
    if (deleted.isEmpty()) {
      complete(ending);
    } else {
      restorable
          .recordCommit(ended.producerId(), deleted)
          .thenRunAsync(() -> retryCompletion(ending), hosting.loopOf(ending.shard()));
    }
  }

  /// All partitions know how it ended. On the shard's loop.
  private void complete(Ending ending) {
    decide("complete", ending.shard(), shard -> shard.complete(ending), (error, _) -> error)
        .thenAccept(error -> {
          if (error == Errors.NONE) {
            if (ending.transaction().isCommitted()) {
              counters.onCommitted(
                  hosting.time().milliseconds() - ending.transaction().updatedMs());
            }
            withMarkers(ending.shard(), markers -> markers.forget(ending));
          } else {
            hosting.loopOf(ending.shard()).schedule(RETRY_NANOS, () -> retryCompletion(ending));
          }
        });
  }

  /// Even after NOT_COORDINATOR, which a full disk causes while the shard stays here.
  private void retryCompletion(Ending ending) {
    if (serving && markersOf(ending.shard()).isPending(ending)) {
      complete(ending);
    }
  }

  private void abortTimedOut() {
    onAllShards(
        "abort-timed-out",
        shard -> {
          var result = shard.abortTimedOut();
          counters.onTimeouts(result.response().endings().size());
          return result;
        });
  }

  private void removeExpired() {
    onAllShards(
        "remove-expired", shard -> shard.removeExpired(config.transactionalIdExpirationMs()));
  }

  private void onAllShards(
      String name,
      CoordinatorWriteOperation<TransactionShard, Decision<Errors>, CoordinatorRecord> operation) {
    TopicImage topic = image.topics().getTopic(Topic.TRANSACTION_STATE_TOPIC_NAME);
    if (topic != null) {
      new TreeMap<>(topic.partitions())
          .forEach((partition, registration) -> {
            if (registration.leader == leadership.nodeId()) {
              decide(name, shard(partition), operation, (error, _) -> error);
            }
          });
    }
  }

  // ---- reads ----

  private interface Read<T> {
    T from(TransactionShard shard, long committedOffset);
  }

  private <T> CompletableFuture<T> read(
      String name, TopicPartition shard, Read<T> read, Function<Errors, T> refusal) {
    if (!serving) {
      return CompletableFuture.completedFuture(refusal.apply(Errors.COORDINATOR_NOT_AVAILABLE));
    }
    return runtime
        .scheduleReadOperation(name, shard, read::from)
        .exceptionally(failure ->
            CoordinatorOperationExceptionHelper.handleOperationException(
                name, shard, failure, (error, _) -> refusal.apply(error), LOG));
  }

  public TransactionCounters counters() {
    return counters;
  }

  /// How long shards took to load.
  public LoadTimes loadTimes() {
    return hosting.loadTimes();
  }

  /// The partition of `__transaction_state` that an id belongs to.
  public TopicPartition shardOf(String transactionalId) {
    return shardOf(transactionalId, image, logConfig.transactionTopicPartitions());
  }

  static TopicPartition shardOf(String transactionalId, MetadataImage image, int otherwise) {
    TopicImage topic = image.topics().getTopic(Topic.TRANSACTION_STATE_TOPIC_NAME);
    int partitions = topic == null ? otherwise : topic.partitions().size();
    return shard(Utils.abs(transactionalId.hashCode()) % partitions);
  }

  /// One transactional id, for DescribeTransactions.
  public CompletableFuture<TransactionView> describe(String transactionalId) {
    return read(
        "describe",
        shardOf(transactionalId),
        (shard, offset) -> {
          Transaction known = shard.describe(transactionalId, offset);
          return known == null
              ? TransactionView.refused(transactionalId, Errors.TRANSACTIONAL_ID_NOT_FOUND)
              : TransactionView.of(transactionalId, known);
        },
        error -> TransactionView.refused(transactionalId, error));
  }

  /// The producers whose commits include this deleted topic, and may not be recorded in
  /// [RestorableTopics] yet. Fails if that is unknown for a shard.
  public CompletableFuture<List<Long>> committingIn(Uuid topicId) {
    return readAll("committing", (shard, offset) -> shard.committingIn(topicId, offset));
  }

  /// All ids of this coordinator that the filter takes; fails where a shard is not loaded yet.
  public CompletableFuture<List<TransactionView>> list(Predicate<TransactionView> filter) {
    return readAll(
        "list",
        (shard, offset) -> {
          List<TransactionView> found = new ArrayList<>();
          shard
              .all(offset)
              .forEach((id, transaction) -> found.add(TransactionView.of(id, transaction)));
          found.removeIf(filter.negate());
          return found;
        });
  }

  private <T> CompletableFuture<List<T>> readAll(String name, Read<List<T>> read) {
    if (!serving) {
      return CompletableFuture.failedFuture(Errors.COORDINATOR_NOT_AVAILABLE.exception());
    }
    List<CompletableFuture<List<T>>> parts = runtime.scheduleReadAllOperation(name, read::from);
    return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
        .thenApply(_ -> parts.stream().flatMap(part -> part.resultNow().stream()).toList());
  }
}
