package io.millrace.simulation.client.transaction;

import io.millrace.simulation.audit.EveryRequestAnswered;
import io.millrace.simulation.audit.FencedWritesNothing;
import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.CoordinatorLink;
import io.millrace.simulation.client.group.GroupOffsets;
import io.millrace.simulation.client.group.Membership;
import io.millrace.simulation.client.producer.BatchWriter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/// One process's producer with a transactional id, as applications know the Java client's:
///
/// ```
///  initialize → begin → send, flush, commitOffsets, in any order → end → begin …
/// ```
///
/// Each step is taken when the one before has called back. What can be repeated is, until it has an
/// answer; when another process has taken over, or the coordinator has given it up, nobody is
/// called back any more but `onFenced`.
public final class TransactionalProducer {

  private final ClusterClient cluster;
  private final ClientSoftware software;
  private final String topic;
  private final FencedWritesNothing fencing;
  private final Runnable onFenced;
  private final CoordinatorLink coordinator;

  /// Whether the brokers add partitions, and epochs go up with each end.
  private final boolean bumps;

  private final Set<Integer> unflushed = new TreeSet<>();

  /// What the coordinator was told of in this transaction: partitions, and groups.
  private final Set<Integer> added = new TreeSet<>();

  private final Set<String> groups = new TreeSet<>();
  private BatchWriter.Identity identity;
  private BatchWriter writer;

  /// Whether something was given up on: the next transaction needs another epoch (KIP-360).
  private boolean failed;

  private String last = "nothing";
  private int timeoutMs = 6_000;

  /// @param fencing of the transactional id
  /// @param topic that it writes to
  /// @param onFenced called when the producer is of no use any more
  public TransactionalProducer(
      ClientSoftware software,
      ClusterClient cluster,
      FencedWritesNothing fencing,
      String topic,
      Runnable onFenced) {
    this.software = software;
    this.cluster = cluster;
    this.fencing = fencing;
    this.topic = topic;
    this.onFenced = onFenced;
    this.bumps = software == ClientSoftware.NEWEST;
    this.coordinator =
        new CoordinatorLink(cluster, CoordinatorType.TRANSACTION, fencing.transactionalId());
    this.identity = new BatchWriter.Identity(fencing.transactionalId(), -1, (short) -1);
    this.writer = writer();
  }

  /// `transaction.timeout.ms`, from the next [#initialize] on.
  public void timeoutMs(int ms) {
    timeoutMs = ms;
  }

  private BatchWriter writer() {
    return new BatchWriter(cluster, topic, identity, this::leaving);
  }

  /// Epochs may repeat after a restore.
  private FencedWritesNothing.Answer leaving() {
    FencedWritesNothing.Answer judge = fencing.asks(identity.epoch());
    return error -> {
      if (!cluster.expected().allowsResetTransactions()) {
        judge.is(error);
      }
    };
  }

  @Override
  public String toString() {
    return String.format("%s with %s, last answer: %s, %s", identity, software, last, writer);
  }

  // ---- to the transaction's coordinator ----

  /// What repeating does not help against.
  private interface Refusal {
    /// @param repeated whether an earlier attempt may have been taken
    void is(Errors error, boolean repeated);
  }

  /// Asks again and again, as long as that may help.
  ///
  /// @param error finds it in the answer
  private <T extends ApiMessage> void ask(
      ApiKeys api,
      ApiMessage request,
      Class<T> type,
      Function<T, Errors> error,
      Consumer<T> then,
      Refusal refusal) {
    ask(api, request, type, error, then, refusal, false);
  }

  private <T extends ApiMessage> void ask(
      ApiKeys api,
      ApiMessage request,
      Class<T> type,
      Function<T, Errors> error,
      Consumer<T> then,
      Refusal refusal,
      boolean repeated) {
    FencedWritesNothing.Answer heard = leaving();
    coordinator.send(
        api,
        request,
        cluster.requestTimeoutMs() * 1_000_000L,
        answer -> {
          T data = type.isInstance(answer) ? type.cast(answer) : null;
          Errors found = data == null ? Errors.NETWORK_EXCEPTION : error.apply(data);
          last = api + " " + found;
          if (data != null && found == Errors.NONE) {
            heard.is(found);
            then.accept(data);
          } else if (coordinator.isGone(found) || found.exception() instanceof RetriableException) {
            cluster.later(() -> ask(api, request, type, error, then, refusal, true));
          } else {
            refusal.is(found, repeated);
          }
        });
  }

  /// Whether an answer says that another process has taken over, or that the coordinator has
  /// aborted what took too long. INVALID_TXN_STATE does where the abort is not complete, or the
  /// request looks like a repetition of it (KIP-890).
  static boolean isFenced(Errors error) {
    return error == Errors.PRODUCER_FENCED
        || error == Errors.INVALID_PRODUCER_EPOCH
        || error == Errors.INVALID_TXN_STATE;
  }

  private void fenced(Errors error, boolean repeated) {
    if (!isFenced(error) && !cluster.expected().allowsRefusal(error)) {
      throw EveryRequestAnswered.refused(toString(), error);
    }
    onFenced.run();
  }

  // ---- steps ----

  /// Gets a producer id, at which the transactions of earlier processes are over; or the next
  /// epoch, where it has an id.
  public void initialize(Runnable then) {
    ask(
        ApiKeys.INIT_PRODUCER_ID,
        new InitProducerIdRequestData()
            .setTransactionalId(identity.transactionalId())
            .setTransactionTimeoutMs(timeoutMs)
            .setProducerId(identity.producerId())
            .setProducerEpoch(identity.epoch()),
        InitProducerIdResponseData.class,
        answer -> Errors.forCode(answer.errorCode()),
        answer -> {
          goOn(answer.producerId(), answer.producerEpoch());
          then.run();
        },
        this::fenced);
  }

  private void goOn(long producerId, short epoch) {
    identity = new BatchWriter.Identity(identity.transactionalId(), producerId, epoch);
    fencing.given(epoch);
    writer = writer();
    failed = false;
  }

  public void begin() {
    added.clear();
    groups.clear();
  }

  /// Puts a batch where [#flush] finds it.
  public void send(int partition, BatchWriter.Receipt receipt, SimpleRecord... records) {
    unflushed.add(partition);
    writer.add(partition, receipt, records);
  }

  /// Writes what was sent.
  ///
  /// @param then gets whether all is written; else the transaction can only be aborted
  public void flush(Consumer<Boolean> then) {
    unflushed.removeAll(added);
    if (bumps || unflushed.isEmpty()) {
      unflushed.clear();
      writer.write(written -> {
        failed |= !written;
        then.accept(written);
      });
      return;
    }
    AddPartitionsToTxnTopicCollection topics = new AddPartitionsToTxnTopicCollection();
    topics.add(new AddPartitionsToTxnTopic().setName(topic).setPartitions(List.copyOf(unflushed)));
    ask(
        ApiKeys.ADD_PARTITIONS_TO_TXN,
        new AddPartitionsToTxnRequestData()
            .setV3AndBelowTransactionalId(identity.transactionalId())
            .setV3AndBelowProducerId(identity.producerId())
            .setV3AndBelowProducerEpoch(identity.epoch())
            .setV3AndBelowTopics(topics),
        AddPartitionsToTxnResponseData.class,
        // All or none are added, each with the same error.
        answer ->
            Errors.forCode(
                answer
                    .resultsByTopicV3AndBelow()
                    .iterator()
                    .next()
                    .resultsByPartition()
                    .iterator()
                    .next()
                    .partitionErrorCode()),
        _ -> {
          added.addAll(unflushed);
          flush(then);
        },
        this::fenced);
  }

  /// Has a group's offsets committed with the transaction.
  ///
  /// @param then gets NONE, or why the transaction can only be aborted
  public void commitOffsets(
      GroupOffsets group, Membership member, Map<Integer, Long> offsets, Consumer<Errors> then) {
    if (bumps || groups.contains(group.group())) {
      FencedWritesNothing.Answer heard = leaving();
      group.commit(
          identity,
          member,
          offsets,
          error -> {
            last = "offsets " + error;
            if (group.isGone(error) || error.exception() instanceof RetriableException) {
              cluster.later(() -> commitOffsets(group, member, offsets, then));
            } else {
              heard.is(error);
              then.accept(error);
            }
          });
      return;
    }
    ask(
        ApiKeys.ADD_OFFSETS_TO_TXN,
        new AddOffsetsToTxnRequestData()
            .setTransactionalId(identity.transactionalId())
            .setProducerId(identity.producerId())
            .setProducerEpoch(identity.epoch())
            .setGroupId(group.group()),
        AddOffsetsToTxnResponseData.class,
        answer -> Errors.forCode(answer.errorCode()),
        _ -> {
          groups.add(group.group());
          commitOffsets(group, member, offsets, then);
        },
        this::fenced);
  }

  /// Ends the transaction.
  ///
  /// @param then run when the next one may begin
  /// @param onRefused run, before the producer ends, if the request has certainly had no effect
  public void end(boolean commit, Runnable then, Runnable onRefused) {
    if (!bumps && added.isEmpty() && groups.isEmpty()) {
      // The coordinator has not heard of it.
      then.run();
      return;
    }

    ask(
        ApiKeys.END_TXN,
        new EndTxnRequestData()
            .setTransactionalId(identity.transactionalId())
            .setProducerId(identity.producerId())
            .setProducerEpoch(identity.epoch())
            .setCommitted(commit),
        EndTxnResponseData.class,
        answer -> Errors.forCode(answer.errorCode()),
        answer -> {
          if (bumps) {
            goOn(answer.producerId(), answer.producerEpoch());
          }

          if (failed || (!bumps && !commit && cluster.random().nextBoolean())) {
            initialize(then);
          } else {
            then.run();
          }
        },
        (error, repeated) -> {
          if (!repeated) {
            onRefused.run();
          }
          if (commit && error == Errors.TRANSACTION_ABORTABLE) {
            // A topic has gone to the trash, and the coordinator has aborted the transaction.
            onFenced.run();
          } else {
            fenced(error, repeated);
          }
        });
  }
}
