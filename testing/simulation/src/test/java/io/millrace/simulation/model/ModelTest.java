package io.millrace.simulation.model;

import static io.millrace.simulation.model.History.EVENTS;
import static io.millrace.simulation.model.History.log;
import static io.millrace.simulation.program.Step.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.link.LinkStatus;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.simulation.model.History.View;
import io.millrace.simulation.scenario.FaultKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Each test shows a loss that an event excuses, and a similar one that it does not.
class ModelTest {
  private static final String COMPACTED = "cleanup.policy=compact";
  private static final View EMPTY_EAST = new View("east", List.of());
  private static final View EMPTY_WEST = new View("west", List.of());

  @Test
  void aReadMayLagButNotSkipOrRepeatARecord() {
    var history = new History("single", "", "idempotent");
    List<Record> records = history.write(2);

    history.model.checkSafety(east(records, 0).build());
    assertLost(() -> history.model.checkSafety(east(records, 1).build()));
    assertThatThrownBy(() -> history.model.checkSafety(east(records, 0, 1, 1).build()))
        .hasMessageEndingWith("is stored twice");
  }

  @Test
  void aLinkThatHasDisappearedIsAFailure() {
    var history = new History("pair", "", "idempotent");

    assertThatThrownBy(() ->
            history.model.check(
                Map.of("east", east(List.of()).build(), "west", EMPTY_WEST.build())))
        .hasMessageContaining("no link east-west");
  }

  @Test
  void onlyALaterRecordReplacesAValue() {
    var history = new History("single", COMPACTED, "idempotent");
    history.backUp();
    history.restore();
    List<Record> records = history.write(4);

    assertThat(history.judge(east(records, 1, 2, 3))).isEqualTo(Map.of("KEPT", 3L, "REPLACED", 1L));
    assertLost(() -> history.judge(east(records, 0, 1, 2)));
  }

  @Test
  void anEarlierValueOfAPlainProducerDoesNotReplaceItsLatest() {
    var history = new History("single", COMPACTED, "plain");
    List<Record> records = history.write(4);

    assertThat(history.judge(east(records, 1, 2, 3))).containsKey("REPLACED");
    assertLost(() -> history.judge(east(records, 0, 1, 2)));
  }

  @Test
  void aRestoreKeepsARecordThatAllReplicasHadBeforeItsAcknowledgement() {
    var history = new History("single", "", "idempotent");
    history.backUp();
    List<Record> records = history.write(2);
    history.restore(records.getFirst());

    assertThat(history.judge(east(records, 0))).isEqualTo(Map.of("KEPT", 1L, "UNDONE", 1L));
    assertLost(() -> history.judge(east(records)));
  }

  @Test
  void aRestoreUndoesOnlyTheWritesSinceItsBackup() {
    var history = new History("single", "", "idempotent");
    Record before = history.write();
    history.backUp();
    history.write();
    history.restore();
    List<Record> kept = List.of(before, history.write());

    assertThat(history.judge(east(kept, 0, 1))).isEqualTo(Map.of("KEPT", 2L, "UNDONE", 1L));
    assertLost(() -> history.judge(east(kept, 0)));
    assertLost(() -> history.judge(east(kept, 1)));
  }

  @Test
  void anUncleanElectionKeepsTheRecordsThatAllRunningReplicasHad() {
    var history = new History("single", "", "idempotent");
    List<Record> records = history.write(3);
    history.electUncleanly(List.of(pick(records, 0, 1), records));

    assertThat(history.judge(east(records, 0, 1))).isEqualTo(Map.of("KEPT", 2L, "RESTORED", 1L));
    assertLost(() -> history.judge(east(records, 0)));
  }

  @Test
  void aTailExcusesAsManyRecordsAsItReportsUnreadable() {
    var history = new History("pair", "", "transactional");
    List<Record> records = history.write(3);
    history.failOver();
    history.backUp();
    history.restore();

    assertThat(history.judge(east(records).saved(pick(records, 2)).tail(3, 2), EMPTY_WEST))
        .containsEntry("UNREADABLE", 2L);
    assertThatThrownBy(() -> history.judge(east(records).tail(3, 2), EMPTY_WEST))
        .hasMessageContaining("beyond the 2 offsets");
    assertLost(() -> history.judge(east(records).tail(2, 3), EMPTY_WEST));
  }

  @Test
  void aRestoreCannotUndoAHealingThatPrecededItsBackup() {
    var history = new History("pair", "", "idempotent");
    history.write();
    history.failOver();
    history.mirrors("east", 0);
    history.backUp();
    history.restore();

    assertLost(() -> history.judge(east(List.of()).tail(1, 1), EMPTY_WEST));
  }

  @Test
  void anOpenTransactionHidesOnlyRecordsThatAreStored() {
    var history = new History("pair", "", "idempotent");
    List<Record> records = history.write(2);
    history.failOver();
    history.mirrors("east", 0);

    assertThat(history.judge(new View("east", log(List.of(), records)), EMPTY_WEST))
        .isEqualTo(Map.of("UNSTABLE", 2L));
    assertLost(() -> history.judge(new View("east", log(List.of(), pick(records, 0))), EMPTY_WEST));
  }

  @Test
  void retentionCoversOnlyARecordThatHadExpiredWhenItsLastCopyWent() {
    var history = new History("single", "retention.ms=5000", "idempotent");
    List<Record> records = history.write(2);
    var expired =
        new View(
            "east", ClusterView.Contents.of(History.TOPIC_ID, 2, 2, true, List.of(), List.of()));
    history.delete(records, 0, 1);
    history.delete(pick(records, 0), 2);
    history.idle(5);
    history.delete(pick(records, 1), 2);
    assertNotCovered(() -> history.judgeRemovals(expired), "#0");
    history.offload(pick(records, 0));
    history.delete(pick(records, 0), -1);
    assertThat(history.judgeRemovals(expired)).isEqualTo(Map.of("EXPIRED", 2L));
  }

  @Test
  void aPurgeCoversNoEarlierLoss() {
    var history = new History("single", "", "idempotent");
    List<Record> records = history.write(2);
    history.command("delete-topics", "topic=events");
    history.delete(pick(records, 1), 0, 1, 2);
    history.command("trash/purge", "topic=events");
    history.delete(pick(records, 0), 0, 1, 2);
    assertNotCovered(() -> history.judgeRemovals(EMPTY_EAST), "#1");
  }

  @Test
  void anEvictionCoversOnlyTheCopyOnItsNode() {
    var history = new History("single", "", "idempotent");
    List<Record> records = history.write(1);
    history.command("delete-topics", "topic=events");
    history.damage(FaultKind.LOW_SPACE, 0, 0);
    history.damage(FaultKind.LOW_SPACE, 1, 0);
    history.delete(records, 0, 1);
    assertDoesNotReturn(() -> history.judgeTrash(EMPTY_EAST));
    history.damage(FaultKind.LOW_SPACE, 2, 0);
    history.delete(records, 2);
    assertThat(history.judgeRemovals(EMPTY_EAST)).isEqualTo(Map.of("EVICTED", 1L));
  }

  @Test
  void aFaultExcusesOnlyWhatItWasSeenToDamage() {
    var history = new History("single", "", "idempotent");
    List<Record> records = history.write(2);
    history.delete(records, 1, 2);
    history.command("delete-topics", "topic=events");
    var first = log(pick(records, 0), pick(records, 0));
    history.damage(FaultKind.POWER, 0, 1);
    assertDoesNotReturn(() -> history.judgeTrash(EMPTY_EAST, first));
    assertThat(mayFail(history, 1, Errors.KAFKA_STORAGE_ERROR)).isFalse();

    history.enableWriteCaching();
    assertThat(history.judgeTrash(EMPTY_EAST, first))
        .isEqualTo(Map.of("RESTORED", 1L, "DESTROYED", 1L));
    assertDoesNotReturn(() -> history.judgeTrash(EMPTY_EAST));
    assertThat(mayFail(history, 1, Errors.KAFKA_STORAGE_ERROR)).isTrue();
    assertThat(mayFail(history, 2, Errors.KAFKA_STORAGE_ERROR)).isFalse();
    assertThat(mayFail(history, 1, Errors.INVALID_REQUEST)).isFalse();
  }

  private static boolean mayFail(History history, int partition, Errors error) {
    var range = new Risk.Range(new TopicPartition("events", partition), 0, 2);
    var entry = new TrashEntry("1", TrashEntry.TOPIC, "events", "trim", 0, null, 0, List.of(range));
    return history.model.trash.explainsFailure("east", entry, error);
  }

  @Test
  void everyReplicaOfARestoredTopicHasItsRecords() {
    var history = new History("single", "", "idempotent");
    List<Record> records = history.write(1);
    history.command("delete-topics", "topic=events");
    history.judge(EMPTY_EAST);
    var whole = List.of(log(records, records));

    history.model.trash.check(List.of(whole, whole));
    assertThatThrownBy(
            () -> history.model.trash.check(List.of(whole, List.of(log(List.of(), List.of())))))
        .hasMessageEndingWith("differs between the replicas of its restored topic");
  }

  @Test
  void aRestoreExcusesOnlyTheStoredRecordsOfACommandThatItHasUndone() {
    var history = new History("single", "remote.storage.enable=true", "idempotent");
    List<Record> records = history.write(1);
    history.offload(records);
    history.command("delete-topics", "topic=events");
    history.restoreMetadata();
    assertThat(history.judgeRemovals(EMPTY_EAST)).isEqualTo(Map.of("UNLISTED_REMOTE", 1L));
    history.delete(records, -1);
    assertDoesNotReturn(() -> history.judgeTrash(EMPTY_EAST));
  }

  @Test
  void aRestoreExcusesNoEntryThatItsBackupHad() {
    var history = new History("single", "remote.storage.enable=true", "idempotent");
    history.offload(history.write(1));
    history.command("delete-topics", "topic=events");
    history.backUp();
    history.restore();
    assertDoesNotReturn(() -> history.judgeTrash(EMPTY_EAST));
  }

  @Test
  void retentionExplainsATruncationOnlyAfterTheMirrorHasLagged() {
    var history = new History("pair", "retention.ms=15000", "idempotent");
    var mirror = new Explanations(history.model, "west");
    IntStream.range(0, 20).forEach(_ -> history.mirrors("west", 0));
    assertThat(mirror.mayHaveRewound(EVENTS, 0)).isFalse();
    history.mirrors("west", 0);
    history.idle(8);
    history.mirrors("west", 0);
    assertThat(mirror.mayHaveRewound(EVENTS, 0)).isTrue();
  }

  @Test
  void aLinkExplainsOnlyItsOwnErrorsAtAMirror() {
    var history = new History("pair", "", "idempotent");
    var primary = new Explanations(history.model, "east");
    assertThat(primary.mayRefuse("events", Errors.POLICY_VIOLATION)).isFalse();
    history.failOver();
    assertThat(primary.mayRefuse("events", Errors.POLICY_VIOLATION)).isTrue();
    assertThat(primary.mayRefuse("events", Errors.UNKNOWN_SERVER_ERROR)).isFalse();
  }

  @Test
  void withoutATrashATrimExcusesOnlyTheOffsetsBelowIt() {
    var history = new History("single", "", "idempotent");
    List<Record> records = history.write(3);
    history.command("delete-records", "topic=events partition=1 offset=1");
    IntConsumer checkFrom =
        start -> {
          List<Record> kept = records.subList(start, 3);
          var log = ClusterView.Contents.of(Uuid.ZERO_UUID, start, 3, true, kept, kept);
          history.model.checkRecords(new View("east", log).build());
        };

    checkFrom.accept(1);
    assertThat(history.model.account()).isEqualTo(Map.of("KEPT", 2L, "TRIMMED", 1L));
    assertLost(() -> checkFrom.accept(2));
  }

  @Test
  void aPurgeExcusesOnlyEarlierRemovals() {
    var history = new History("single", "", "idempotent");
    history.write();
    history.command("trash/purge", "topic=events");
    history.write(2);
    history.command("delete-topics", "topic=events");

    assertThat(history.judge(east(List.of()))).isEqualTo(Map.of("RESTORED", 3L));
    history.command("trash/purge", "topic=events");
    assertThat(history.judge(east(List.of()))).isEqualTo(Map.of("PURGED", 3L));
  }

  @Test
  void aDeletedTopicKeepsItsLastCommitUnlessItWasCreatedAgain() {
    var history = new History("single", "", "transactional");
    List<Record> records = history.write(2);
    history.command("incremental-alter-configs", "topic=events set=flush.messages=1");
    history.command("delete-topics", "topic=events");
    var lastAborted = List.of(log(pick(records, 0), records));

    history.judge(east(records));
    assertDoesNotReturn(() -> history.model.trash.check(List.of(lastAborted)));
    history.command("create-topics", "topic=events partitions=4");
    history.judge(east(records));
    assertDoesNotReturn(() -> history.model.trash.check(List.of(List.of(log(List.of(), records)))));
    history.model.trash.check(List.of(lastAborted));
    assertThat(history.model.account()).isEqualTo(Map.of("RESTORED", 1L, "MARKER_LOST", 1L));
  }

  @Test
  void aNewCopyVoidsTheRpoOfItsPartitionOnly() {
    assertThat(judgeSavedRecordAfterRecopy(EVENTS)).containsKey("SAVED");
    assertThatThrownBy(() -> judgeSavedRecordAfterRecopy(new TopicPartition("events", 2)))
        .hasMessageEndingWith("which no plan or RPO had announced");
  }

  private static Map<String, Long> judgeSavedRecordAfterRecopy(TopicPartition recopying) {
    var history = new History("pair", "", "idempotent");
    List<Record> records = history.write(1);
    history.mirrors("west", 0);
    history.failOver(recopying);
    return history.judge(east(records).saved(records), EMPTY_WEST);
  }

  @Test
  void theRpoCoversCompleteTransactionsAlsoAfterADepartureFromTheRunbooks() {
    var history = new History("pair", "", "transactional");
    List<Record> records = history.write(2);
    history.mirrors("west", 0);
    history.fault(FaultKind.LOST_QUORUM, 0);
    history.failOver();

    assertThat(history.judge(east(records, 0).saved(pick(records, 1)), EMPTY_WEST))
        .containsKey("SAVED");
    assertThatThrownBy(() -> history.judge(east(records).saved(records), EMPTY_WEST))
        .hasMessageEndingWith("which no plan or RPO had announced");
  }

  @Test
  void theRpoOmitsOnlyTheRecordsOfALeaderThatWasElectedDuringACut() {
    var history = new History("pair", "", "idempotent");
    history.elect(0);
    LinkStatus status = history.mirrors("west", 990);
    LongUnaryOperator safeSecond =
        asked -> history.model.operator.safeBefore("west", asked * SECOND, status) / SECOND;
    history.fault(FaultKind.CUT, 0);
    history.idle(2);

    assertThat(safeSecond.applyAsLong(9)).isEqualTo(8);
    history.elect(1);
    assertThat(LongStream.of(6, 9, 12, 20).map(safeSecond)).containsExactly(5L, 6L, 8L, 19L);
  }

  @Test
  void aMirrorChangesOnlyTheRecordsThatAFailoverMayHaveMoved() {
    var history = new History("pair", "retention.ms=15000", "idempotent");
    List<Record> covered = history.write(2);
    history.mirrors("west", 0);
    Record tail = history.write();
    history.failOver();
    history.read("east", 0, covered.getFirst());
    history.read("east", 2, tail);

    history.read("east", 2, covered.getLast());
    assertThatThrownBy(() -> history.read("east", 0, covered.getLast()))
        .hasMessageContaining("is at offset 0");
  }

  @Test
  void aMirrorWithRetentionMayLackItsEndButHasNoGap() {
    var history = new History("pair", "retention.ms=15000", "idempotent");
    List<Record> records = history.write(3);
    records.forEach(it -> history.read("west", it.offset(), it));
    Consumer<View> check = it -> history.model.reads("west").check(history.state(it), it.build());

    check.accept(new View("west", pick(records, 0)));
    assertThatThrownBy(() -> check.accept(new View("west", pick(records, 0, 2))))
        .hasMessageEndingWith("offset 1, which has null");
  }

  @Test
  void aRestoreChangesOnlyTheOffsetsOfUndoneRecords() {
    var history = new History("single", "", "idempotent");
    history.read("east", 0, history.write());
    history.backUp();
    history.read("east", 1, history.write());
    history.restore();
    Record later = history.write();

    history.read("east", 1, later);
    assertThatThrownBy(() -> history.read("east", 0, later)).hasMessageContaining("is at offset 0");
  }

  @Test
  void aCompactedMirrorJoinsNoTwoHistories() {
    var history = new History("pair", COMPACTED, "idempotent");
    history.backUp();
    Record undone = history.write();
    history.restore();
    List<Record> source = history.write(2);

    MirrorsStopAtDivergence.check(
        history.state(east(source, 0, 1), new View("west", List.of(undone))));
    assertThatThrownBy(() ->
            MirrorsStopAtDivergence.check(
                history.state(
                    east(source, 0, 1), new View("west", List.of(undone, source.get(1))))))
        .hasMessageContaining("both have the later");
  }

  @ParameterizedTest
  @ValueSource(strings = {"consumer", "share-consumer"})
  void compactionExplainsOnlyASkipAfterTheKeyWasWrittenAgain(String group) {
    checkSkipOfFirstRecord(group, true);
    assertThatThrownBy(() -> checkSkipOfFirstRecord(group, false)).hasMessageContaining("skipped");
  }

  @Test
  void aJobMayExpireUndeliveredOnlyIfACommandNamesIt() {
    var history = withGroup("retention.ms=1", "share-consumer");
    List<Record> records = history.write(2);
    List<Record> kept = pick(records, 1);
    history.deliver(kept);
    history.idle(1);
    var log = ClusterView.Contents.of(History.TOPIC_ID, 1, 2, true, kept, kept);
    Runnable check =
        () -> GroupsSkipNothing.check(history.state(new View("east", log).as(history.partition)));

    assertThatThrownBy(check::run).hasMessageContaining("never got");
    String shorten = "topic=events set=retention.ms=0";
    history.delete(pick(records, 0), 0, 1, 2);
    history.command("incremental-alter-configs", shorten);
    assertThatThrownBy(check::run).hasMessageContaining("never got");
    history.offload(pick(records, 0));
    history.delete(pick(records, 0), -1);
    check.run();
  }

  @Test
  void aTrimExplainsNoSkipOfALaterRecord() {
    var history = withGroup("", "consumer");
    Record before = history.write();
    history.command(
        "delete-records", "topic=events offset=-1 partition=" + history.partition.partition());
    List<Record> records = List.of(before, history.write());

    assertThatThrownBy(() -> checkGroup(history, records)).hasMessageContaining("at offset 1");
    history.deliver(pick(records, 1));
    checkGroup(history, records);
  }

  @Test
  void aRestoreInALinkedClusterExplainsNoSkipBeyondTheUndoneOffsets() {
    var history = withGroup("", "consumer");
    history.failOver();
    history.backUp();
    history.deliver(history.write(1));
    history.restore();
    List<Record> records = history.write(3);
    history.deliver(pick(records, 1));

    assertThatThrownBy(() -> checkGroup(history, records)).hasMessageContaining("at offset 2");
    history.deliver(pick(records, 2));
    checkGroup(history, records);
  }

  @ParameterizedTest
  @CsvSource({
    "incremental-alter-configs, topic=events set=max.message.bytes=1",
    "create-topics, topic=events.diverged partitions=4",
    "elect-leaders, topic=events partition=3 type=unclean"
  })
  void aCommandThatKeepsTheLogExplainsNoSkip(String action, String options) {
    var history = withGroup("", "consumer");
    history.command(action, options);
    List<Record> records = history.write(1);

    assertThatThrownBy(() -> checkGroup(history, records)).hasMessageContaining("at offset 0");
  }

  @Test
  void aDeletionExplainsNoSkipOnceTheGroupReadsTheNewTopic() {
    var history = withGroup("", "consumer");
    history.deliver(history.write(1));
    history.command("delete-topics", "topic=events");
    history.truncate(0);
    history.idle(3);
    List<Record> records = history.write(3);
    history.deliver(pick(records, 1));

    assertThatThrownBy(() -> checkGroup(history, records)).hasMessageContaining("at offset 2");
    history.deliver(pick(records, 2));
    checkGroup(history, records);
  }

  @Test
  void aResetLetsACopierRepeatEarlierRecordsAndSkipLowerOffsets() {
    var history = withGroup("", "copier");
    List<Record> input = new ArrayList<>(history.write(2));
    history.command("offset-commit", "group=events-copier offset=1");
    history.idle(3);
    input.add(history.write());
    List<Record> copies =
        new ArrayList<>(List.of(history.copy(input.get(1), 0), history.copy(input.get(1), 1)));
    ThrowingCallable check =
        () ->
            GroupsSkipNothing.check(
                history.state(new View("east", input).as(history.partition).copies(copies)));

    assertThatThrownBy(check).hasMessageContaining("did not copy events-idempotent#2");
    copies.add(history.copy(input.get(2), 2));
    assertThatCode(check).doesNotThrowAnyException();
    copies.add(history.copy(input.get(2), 3));
    assertThatThrownBy(check).hasMessageContaining("copied twice: events-idempotent#2");
  }

  private static History withGroup(String settings, String group) {
    var history = new History("pair", settings, "idempotent", group);
    history.partition =
        new TopicPartition("events", history.program.clients().getLast().kind().input());
    return history;
  }

  private static void checkGroup(History history, List<Record> records) {
    GroupsSkipNothing.check(history.state(new View("east", records).as(history.partition)));
  }

  private static void checkSkipOfFirstRecord(String group, boolean replacedBeforeSkip) {
    var history = withGroup(COMPACTED, group);
    List<Record> records = new ArrayList<>(history.write(3));
    if (!replacedBeforeSkip) {
      history.deliver(pick(records, 1));
      history.idle(5);
      history.deliver(pick(records, 2));
    }
    records.add(history.write());
    history.deliver(pick(records, 1, 2, 3));
    history.failOver();
    checkGroup(history, records);
  }

  private static List<Record> pick(List<Record> records, int... indexes) {
    return IntStream.of(indexes).mapToObj(records::get).toList();
  }

  private static View east(List<Record> records, int... indexes) {
    return new View("east", pick(records, indexes));
  }

  private static void assertLost(ThrowingCallable check) {
    assertThatThrownBy(check).hasMessageEndingWith("is lost");
  }

  private static void assertNotCovered(ThrowingCallable check, String value) {
    assertThatThrownBy(check).hasMessageContainingAll(value + " of", "nothing covers that");
  }

  private static void assertDoesNotReturn(ThrowingCallable check) {
    assertThatThrownBy(check).hasMessageEndingWith("does not return from the trash");
  }
}
