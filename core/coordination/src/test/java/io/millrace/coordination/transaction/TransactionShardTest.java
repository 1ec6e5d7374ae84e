package io.millrace.coordination.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.shard.CoordinatorBudget;
import io.millrace.runtime.Application;
import io.millrace.runtime.budget.Budget;
import io.millrace.runtime.budget.Budgets;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataImage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.transaction.TransactionCoordinatorRecordSerde;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.junit.jupiter.api.Test;

/// One shard's decisions, each applied through the bytes of its records.
class TransactionShardTest implements ShardSurroundings {

  private static final TopicPartition SHARD = new TopicPartition("__transaction_state", 4);
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final TopicPartition PAYMENTS = new TopicPartition("payments", 1);
  private static final Uuid DELETED = new Uuid(1, 2);
  private static final short NONE = -1;

  private final TransactionCoordinatorRecordSerde serde = new TransactionCoordinatorRecordSerde();
  private final List<CoordinatorRecord> log = new ArrayList<>();
  private final Budget budget = new Budget("transactions", Budget.BYTES, 100_000);
  private TransactionShard shard = empty();
  private TransactionVersion version = TransactionVersion.TV_2;
  private long nowMs = 1_000_000;
  private long nextProducerId = 100;
  private long metadataOffset = 10;
  private long deletionOffset = -1;
  private boolean restored;

  private TransactionShard empty() {
    return new TransactionShard(
        SHARD,
        new SnapshotRegistry(new LogContext()),
        this,
        new CoordinatorBudget(new Budgets(0), budget));
  }

  @Override
  public long nowMs() {
    return nowMs;
  }

  @Override
  public long expiryMs() {
    return nowMs;
  }

  @Override
  public long nextProducerId() {
    return nextProducerId++;
  }

  @Override
  public TransactionVersion version() {
    return version;
  }

  @Override
  public long metadataOffset() {
    return metadataOffset;
  }

  @Override
  public List<Uuid> deletedTopics(Transaction transaction) {
    return transaction.metadataOffset() < deletionOffset ? List.of(DELETED) : List.of();
  }

  @Override
  public boolean mayRepeatSwitch(Transaction transaction) {
    return restored;
  }

  @Override
  public int leaderEpoch(TopicPartition of) {
    return 9;
  }

  @Override
  public void onLoaded(TopicPartition of) {}

  @Override
  public void onUnloaded(TopicPartition of) {}

  private <T> Decision<T> apply(CoordinatorResult<Decision<T>, CoordinatorRecord> result) {
    for (CoordinatorRecord record : result.records()) {
      log.add(stored(record));
      shard.replay(log.size(), -1, NONE, stored(record));
    }
    return result.response();
  }

  private CoordinatorRecord stored(CoordinatorRecord record) {
    byte[] value = serde.serializeValue(record);
    return serde.deserialize(
        ByteBuffer.wrap(serde.serializeKey(record)), value == null ? null : ByteBuffer.wrap(value));
  }

  /// Another node takes over.
  private void reload() {
    shard.onUnloaded();
    shard = empty();
    for (int i = 0; i < log.size(); i++) {
      shard.replay(i, -1, NONE, stored(log.get(i)));
    }
    shard.onLoaded(CoordinatorMetadataImage.EMPTY);
  }

  private ProducerIdentity begins() {
    return apply(shard.begin(Application.UNKNOWN, "id", 60_000, -1, NONE)).answer();
  }

  private ProducerIdentity goesOn(ProducerIdentity had) {
    return apply(shard.begin(Application.UNKNOWN, "id", 60_000, had.producerId(), had.epoch()))
        .answer();
  }

  private Errors adds(ProducerIdentity by, TopicPartition... partitions) {
    return apply(shard.add("id", by.producerId(), by.epoch(), List.of(partitions), version))
        .answer();
  }

  private Decision<ProducerIdentity> ends(ProducerIdentity by, boolean commit) {
    return apply(shard.endAndBump("id", by.producerId(), by.epoch(), commit));
  }

  private void complete(Decision<?> decision) {
    decision.endings().forEach(ending -> apply(shard.complete(ending)));
  }

  private static ProducerIdentity is(long producerId, int epoch) {
    return new ProducerIdentity(Errors.NONE, producerId, (short) epoch);
  }

  private Transaction known() {
    return io.millrace.runtime.Invariant.present(shard.describe("id", Long.MAX_VALUE), "id");
  }

  private Errors commitsWithoutBump(ProducerIdentity by) {
    Decision<ProducerIdentity> decision = apply(shard.end("id", by.producerId(), by.epoch(), true));
    complete(decision);
    return decision.answer().error();
  }

  @Test
  void madeUpIdsAreRefusedAlsoAfterAReloadWhileOthersContinue() {
    ProducerIdentity existing = begins();
    int ids = 0;
    while (begins("leaking", "made-up-" + ids) == Errors.NONE) {
      assertThat(++ids).isLessThan(400);
    }
    long used = budget.used();
    reload();
    assertThat(budget.used()).isEqualTo(used).isGreaterThan(90_000);
    assertThat(begins("checkout", "new")).isEqualTo(Errors.NONE);

    assertThat(begins("leaking", "another")).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
    assertThat(begins("leaking", "made-up-100")).isEqualTo(Errors.NONE);
    assertThat(adds(existing, ORDERS)).isEqualTo(Errors.NONE);

    complete(ends(existing, true));
    apply(shard.removeExpired(0));
    assertThat(budget.used()).isZero();
  }

  private Errors begins(String clientId, String id) {
    var application = new Application("User:shop", clientId, "");
    return apply(shard.begin(application, id, 60_000, -1, NONE)).answer().error();
  }

  @Test
  void abortsInsteadOfCommittingAfterATopicWentToTheTrash() {
    ProducerIdentity producer = begins();
    adds(producer, ORDERS);
    deletionOffset = 15;
    metadataOffset = 20;
    adds(producer, PAYMENTS);
    reload();

    Decision<ProducerIdentity> commit = ends(producer, true);
    complete(commit);

    assertThat(commit.answer().error()).isEqualTo(Errors.TRANSACTION_ABORTABLE);
    assertThat(known().state()).isEqualTo(TransactionState.COMPLETE_ABORT);
    ProducerIdentity next = ends(producer, false).answer();
    adds(next, ORDERS);
    assertThat(ends(next, true).answer().error()).isEqualTo(Errors.NONE);
  }

  @Test
  void refusesOnlyTheCommitThatWasOpenAtARestore() {
    ProducerIdentity producer = begins();
    adds(producer, ORDERS);
    restored = true;
    reload();

    Decision<ProducerIdentity> commit = ends(producer, true);
    complete(commit);

    assertThat(commit.answer().error()).isEqualTo(Errors.TRANSACTION_ABORTABLE);
    ProducerIdentity next = ends(producer, false).answer();
    nowMs++;
    adds(next, ORDERS);
    assertThat(ends(next, true).answer().error()).isEqualTo(Errors.NONE);
  }

  @Test
  void abortsATransactionThatWasOpenAtARestoreBeforeItsTimeout() {
    adds(begins(), ORDERS);
    restored = true;
    reload();

    complete(apply(shard.abortTimedOut()));

    assertThat(known().state()).isEqualTo(TransactionState.COMPLETE_ABORT);
  }

  @Test
  void abortsAnOlderClientsTransactionAfterATopicWentToTheTrash() {
    ProducerIdentity producer = begins();
    adds(producer, ORDERS, PAYMENTS);
    deletionOffset = 15;
    metadataOffset = 20;

    assertThat(commitsWithoutBump(producer)).isEqualTo(Errors.TRANSACTION_ABORTABLE);
    assertThat(known().state()).isEqualTo(TransactionState.COMPLETE_ABORT);
    assertThat(
            apply(shard.end("id", producer.producerId(), producer.epoch(), false)).answer().error())
        .isEqualTo(Errors.NONE);
    adds(producer, ORDERS);
    assertThat(commitsWithoutBump(producer)).isEqualTo(Errors.NONE);
  }

  @Test
  void commitsAnOlderClientsTransactionAfterAnOutageLongerThanItsTimeout() {
    ProducerIdentity producer = begins();
    adds(producer, ORDERS);
    nowMs += 60_001;
    reload();

    assertThat(commitsWithoutBump(producer)).isEqualTo(Errors.NONE);
    assertThat(known().state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
  }

  @Test
  void givesEachTransactionItsEpoch() {
    ProducerIdentity producer = begins();
    assertThat(producer).isEqualTo(is(100, 0));
    assertThat(adds(producer, ORDERS, PAYMENTS)).isEqualTo(Errors.NONE);

    Decision<ProducerIdentity> committed = ends(producer, true);
    assertThat(committed.answer()).isEqualTo(is(100, 1));
    Ending ending = committed.endings().getFirst();
    assertThat(ending.coordinatorEpoch()).isEqualTo(9);
    assertThat(ending.transaction().epoch()).isEqualTo((short) 1);
    assertThat(ending.transaction().partitions()).containsExactlyInAnyOrder(ORDERS, PAYMENTS);
    assertThat(adds(committed.answer(), ORDERS)).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);

    complete(committed);
    assertThat(known().state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
    assertThat(adds(committed.answer(), ORDERS)).isEqualTo(Errors.NONE);
    assertThat(adds(producer, ORDERS)).isEqualTo(Errors.PRODUCER_FENCED);
  }

  @Test
  void knowsARepetitionOfTheEnd() {
    ProducerIdentity producer = begins();
    adds(producer, ORDERS);
    Decision<ProducerIdentity> committed = ends(producer, true);

    assertThat(ends(producer, true)).isEqualTo(new Decision<>(is(100, 1), List.of()));
    complete(committed);
    reload();
    assertThat(ends(producer, true)).isEqualTo(new Decision<>(is(100, 1), List.of()));
    assertThat(ends(producer, false).answer().error()).isEqualTo(Errors.INVALID_TXN_STATE);
    assertThat(ends(committed.answer(), true).answer().error()).isEqualTo(Errors.INVALID_TXN_STATE);
    assertThat(ends(committed.answer(), false).answer()).isEqualTo(is(100, 2));
  }

  @Test
  void abortsWhatAnotherProducerHadOpen() {
    ProducerIdentity former = begins();
    adds(former, ORDERS);

    Decision<ProducerIdentity> fence =
        apply(shard.begin(Application.UNKNOWN, "id", 60_000, -1, NONE));
    assertThat(fence.answer().error()).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
    assertThat(fence.endings().getFirst().transaction().isCommitted()).isFalse();
    assertThat(begins().error()).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
    complete(fence);

    assertThat(begins()).isEqualTo(is(100, 2));
    assertThat(ends(former, true).answer().error()).isEqualTo(Errors.PRODUCER_FENCED);
  }

  @Test
  void knowsARepetitionOfTheBeginningAlsoElsewhere() {
    ProducerIdentity first = begins();
    assertThat(goesOn(first)).isEqualTo(is(100, 1));
    reload();

    assertThat(goesOn(first)).isEqualTo(is(100, 1));
    assertThat(begins()).isEqualTo(is(100, 2));
    assertThat(goesOn(first).error()).isEqualTo(Errors.PRODUCER_FENCED);
  }

  @Test
  void takesAnotherProducerIdWhereEpochsAreUsedUp() {
    ProducerIdentity producer = begins();
    for (int epoch = 1; epoch < Short.MAX_VALUE; epoch++) {
      producer = begins();
    }
    assertThat(producer).isEqualTo(is(100, Short.MAX_VALUE - 1));
    adds(producer, ORDERS);

    Decision<ProducerIdentity> committed = ends(producer, true);
    assertThat(committed.answer()).isEqualTo(is(101, 0));
    assertThat(committed.endings().getFirst().transaction().producerId()).isEqualTo(100);
    complete(committed);

    assertThat(ends(producer, true).answer()).isEqualTo(is(101, 0));
    assertThat(adds(is(101, 0), ORDERS)).isEqualTo(Errors.NONE);
  }

  @Test
  void abortsWhatHasTimedOut() {
    ProducerIdentity producer = begins();
    adds(producer, ORDERS);
    nowMs += 60_000;
    assertThat(apply(shard.abortTimedOut()).endings()).isEmpty();

    nowMs++;
    Decision<Errors> aborted = apply(shard.abortTimedOut());
    assertThat(aborted.endings()).hasSize(1);
    complete(aborted);
    assertThat(known().state()).isEqualTo(TransactionState.COMPLETE_ABORT);
    assertThat(adds(producer, ORDERS)).isEqualTo(Errors.PRODUCER_FENCED);
    assertThat(ends(producer, false).answer()).isEqualTo(is(100, 1));
  }

  @Test
  void goesOnWithWhatAFormerCoordinatorDecided() {
    ProducerIdentity producer = begins();
    adds(producer, ORDERS);
    ends(producer, true);
    reload();

    Decision<Errors> resumed = apply(shard.resume());
    assertThat(resumed.endings().getFirst().transaction().isCommitted()).isTrue();
    complete(resumed);
    assertThat(apply(shard.resume()).endings()).isEmpty();
  }

  @Test
  void servesClientsWhoseEpochStays() {
    version = TransactionVersion.TV_0;
    ProducerIdentity producer = begins();
    adds(producer, ORDERS);
    var commit = shard.end("id", producer.producerId(), producer.epoch(), true);
    Decision<ProducerIdentity> committed = apply(commit);
    assertThat(committed.answer().error()).isEqualTo(Errors.NONE);
    assertThat(committed.endings().getFirst().transaction().epoch()).isEqualTo((short) 0);
    assertThat(apply(shard.end("id", 100, (short) 0, true)).answer().error())
        .isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
    complete(committed);

    assertThat(apply(shard.end("id", 100, (short) 0, true)).answer().error())
        .isEqualTo(Errors.NONE);
    assertThat(apply(shard.end("id", 100, (short) 0, false)).answer().error())
        .isEqualTo(Errors.INVALID_TXN_STATE);
    assertThat(adds(producer, ORDERS)).isEqualTo(Errors.NONE);
  }

  @Test
  void forgetsWhatNobodyUses() {
    ProducerIdentity producer = begins();
    adds(producer, ORDERS);
    nowMs += 1_000_000;
    apply(shard.removeExpired(1_000));
    assertThat(shard.describe("id", Long.MAX_VALUE)).isNotNull();

    complete(ends(producer, false));
    nowMs += 1_000;
    apply(shard.removeExpired(1_000));
    assertThat(shard.describe("id", Long.MAX_VALUE)).isNull();
    assertThat(adds(producer, ORDERS)).isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
  }

  @Test
  void aRetriedCompletionDoesNotCompleteTheNextTransactionOfTheSameEpoch() {
    version = TransactionVersion.TV_1;
    ProducerIdentity producer = begins();
    adds(producer, ORDERS);
    var first = apply(shard.end("id", producer.producerId(), producer.epoch(), true));
    complete(first);
    nowMs += 5_000;
    adds(producer, ORDERS);
    var second = apply(shard.end("id", producer.producerId(), producer.epoch(), true));

    complete(first);
    assertThat(known().isEnding()).isTrue();
    complete(second);
    assertThat(known().isEnding()).isFalse();
  }

  @Test
  void aTransactionThatStartedFarInTheFutureTimesOut() {
    nowMs += 86_400_000;
    adds(begins(), ORDERS);
    nowMs -= 120_000;
    assertThat(apply(shard.abortTimedOut()).endings()).isEmpty();
    nowMs -= 86_000_000;
    assertThat(apply(shard.abortTimedOut()).endings()).hasSize(1);
  }
}
