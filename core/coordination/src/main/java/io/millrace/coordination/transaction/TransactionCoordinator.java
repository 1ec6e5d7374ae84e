package io.millrace.coordination.transaction;

import io.millrace.coordination.log.CoordinatorLogs;
import io.millrace.coordination.shard.CoordinatorBudget;
import io.millrace.coordination.shard.LoadTimes;
import io.millrace.coordination.shard.RuntimeSettings;
import io.millrace.coordination.shard.ShardHosting;
import io.millrace.coordination.shard.ShardLeadership;
import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.peer.Peers;
import io.millrace.replication.region.RegionRoutes;
import io.millrace.runtime.Application;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.PeriodicTask;
import io.millrace.runtime.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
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
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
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

  /// As for the group coordinator's commits.
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);

  /// How long a request waits for the former transaction's markers, which take milliseconds as a
  /// rule; a client that is told to ask again takes ten times as long.
  private static final long PATIENCE_NANOS = 100_000_000L;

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
  private final TransactionOperations operations;
  private final List<PeriodicTask> tasks;

  private final TransactionCounters counters = new TransactionCounters();

  private volatile MetadataImage image = MetadataImage.EMPTY;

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
    this.budget = new CoordinatorBudget(world.budgets(), world.budgets().heap("transactions"));
    this.loop = shardLoops.getFirst();
    Supplier<MetadataImage> newest = () -> image;
    this.links =
        new SpreadConnections(peers, routes, shardLoops, "transaction-markers-" + nodeId, newest);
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
            new QuietShardMetrics(),
            budget);
    this.operations =
        new TransactionOperations(
            runtime,
            hosting,
            counters,
            shardLoops,
            (each, onDone) -> new MarkerSender(each, nodeId, links, newest, local, onDone));
    this.tasks =
        List.of(
            new PeriodicTask(
                this.config.transactionAbortTimedOutTransactionCleanupIntervalMs(),
                this::abortTimedOut),
            new PeriodicTask(
                this.config.transactionRemoveExpiredTransactionalIdCleanupIntervalMs(),
                this::removeExpired));
  }

  /// What shards see of this node.
  private final class Surroundings implements ShardSurroundings {

    @Override
    public long nowMs() {
      return hosting.time().milliseconds();
    }

    @Override
    public long expiryMs() {
      return clock.finalExpiryMs();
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
      return operations.deletedTopics(transaction);
    }

    @Override
    public boolean mayRepeatSwitch(Transaction transaction) {
      MetadataImage current = image;
      return MetadataRestores.isUnconfirmed(current)
          && transaction.partitions().stream()
              .anyMatch(it -> LinkedTopic.of(current, it.topic()) != null);
    }

    @Override
    public int leaderEpoch(TopicPartition shard) {
      return hosting.leaderEpoch(shard);
    }

    @Override
    public void onLoaded(TopicPartition shard) {
      operations.resume(shard);
    }

    @Override
    public void onUnloaded(TopicPartition shard) {
      operations.withMarkers(shard, markers -> markers.drop(shard));
    }
  }

  // ---- lifecycle ----

  /// Before [#start].
  public void protect(RestorableTopics topics) {
    operations.protect(topics);
  }

  public void start() {
    operations.setServing(true);
    tasks.forEach(task -> task.start(loop));
  }

  /// Follows the metadata. To be called when the partitions have followed already.
  public void onImage(MetadataDelta delta, MetadataImage newImage) {
    image = newImage;
    TopicsDelta topics = delta.topicsDelta();
    if (operations.isServing() && topics != null) {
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
    if (operations.isServing()) {
      operations.setServing(false);
      tasks.forEach(PeriodicTask::stop);
      Utils.closeQuietly(runtime, "transaction coordinator");
      links.close();
    }
  }

  private static TopicPartition shard(int partition) {
    return new TopicPartition(Topic.TRANSACTION_STATE_TOPIC_NAME, partition);
  }

  // ---- decisions ----

  /// Asks again, once, where the id's former transaction is still ending.
  private <T> CompletableFuture<T> patiently(
      String transactionalId, Supplier<CompletableFuture<T>> request, Predicate<T> isConcurrent) {
    return operations
        .afterCompletion(transactionalId, request)
        .thenCompose(answer -> {
          if (!isConcurrent.test(answer)) {
            return CompletableFuture.completedFuture(answer);
          }
          CompletableFuture<T> second = new CompletableFuture<>();
          operations.withMarkers(
              shardOf(transactionalId),
              markers ->
                  markers.whenEnded(
                      transactionalId,
                      PATIENCE_NANOS,
                      () ->
                          operations
                              .afterCompletion(transactionalId, request)
                              .thenAccept(second::complete)));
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
            operations.decide(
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
            operations.decide(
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
    return operations
        .read(
            "verify",
            shardOf(transactionalId),
            (shard, offset) -> shard.verify(transactionalId, producerId, epoch, partitions, offset),
            refusal)
        .thenCompose(errors ->
            errors.values().stream().noneMatch(TransactionShard::isFinal)
                ? CompletableFuture.completedFuture(errors)
                : operations.decide(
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
    return operations.afterCompletion(
        transactionalId,
        () ->
            operations.decide(
                "end",
                shardOf(transactionalId),
                shard ->
                    version.supportsEpochBump()
                        ? shard.confirmIfFinal(
                            transactionalId,
                            shard.endAndBump(transactionalId, producerId, epoch, commit),
                            ProducerIdentity::error)
                        // A success needs it too: a later transaction's end looks like a retry.
                        : shard.confirm(
                            transactionalId, shard.end(transactionalId, producerId, epoch, commit)),
                (error, _) -> ProducerIdentity.refused(error)));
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
              operations.decide(name, shard(partition), operation, (error, _) -> error);
            }
          });
    }
  }

  // ---- reads ----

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
    return operations.afterCompletion(
        transactionalId,
        () ->
            operations.read(
                "describe",
                shardOf(transactionalId),
                (shard, offset) -> {
                  Transaction known = shard.describe(transactionalId, offset);
                  return known == null
                      ? TransactionView.refused(transactionalId, Errors.TRANSACTIONAL_ID_NOT_FOUND)
                      : TransactionView.of(transactionalId, known);
                },
                error -> TransactionView.refused(transactionalId, error)));
  }

  /// The producers whose commits include this deleted topic, and may not be recorded in
  /// [RestorableTopics] yet. Fails if that is unknown for a shard.
  public CompletableFuture<List<Long>> committingIn(Uuid topicId) {
    return operations.readAll("committing", (shard, offset) -> shard.committingIn(topicId, offset));
  }

  /// All ids of this coordinator that the filter takes; fails where a shard is not loaded yet.
  public CompletableFuture<List<TransactionView>> list(Predicate<TransactionView> filter) {
    return operations.readAll(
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

  public int maxTimeoutMs() {
    return config.transactionMaxTimeoutMs();
  }
}
