package io.millrace.acceptance.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

@Smoke
class LedgerTest {
  private static final String TOPIC = "orders";

  private final Ledger ledger = new Ledger();
  private long nextOffset;

  @Test
  void aMissingRecordIsReportedOnce() {
    var kept = acknowledged("a");
    acknowledged("b");

    assertThat(compare(false, kept)).singleElement().asString().contains("1 missing", "key=b");
    assertThat(compare(false, kept)).isEmpty();
  }

  @Test
  void aRecordAtAnotherOffsetIsNotTheAcknowledgedOne() {
    assertThat(compare(false, moved(acknowledged("a"))))
        .singleElement()
        .asString()
        .contains("changed");
  }

  @Test
  void aSecondCopyIsADuplicate() {
    var entry = acknowledged("a");

    assertThat(compare(false, entry, moved(entry)))
        .singleElement()
        .asString()
        .contains("duplicated");
  }

  @Test
  void compactionExcusesOnlyRecordsWithALaterOneOfTheirKey() {
    acknowledged("a");
    var latest = acknowledged("a");
    assertThat(compare(true, latest)).isEmpty();

    acknowledged("b");
    assertThat(compare(true, latest)).singleElement().asString().contains("1 missing", "key=b");
  }

  @Test
  void anUnacknowledgedRecordIsRequiredOnceItHasBeenRead() {
    var draft = ledger.draft(TOPIC, 0, "a", 0);
    ledger.attempt(draft);

    assertThat(compare(false)).isEmpty();
    assertThat(compare(false, stored(draft))).isEmpty();
    assertThat(compare(false)).singleElement().asString().contains("missing");
  }

  @Test
  void aCommitInDoubtHasAllItsRecordsOrNone() {
    var order = stored(ledger.draft(TOPIC, 0, "a", 0));
    var trimmed = stored(ledger.draft(TOPIC, 0, "b", 0));
    var stock = stored(ledger.draft("stock", 0, "c", 0));
    ledger.attemptCommit(Map.of(order, TOPIC, trimmed, TOPIC, stock, "stock"));
    assertThat(compare(false)).isEmpty();

    ledger.release(TOPIC, trimmed::equals);
    ledger.deliver("stock", stock);

    assertThat(compare(false)).singleElement().asString().contains("1 missing", "key=a");
  }

  @Test
  void aRecordOfAnAbortedTransactionMustNotBeRead() {
    var aborted = stored(ledger.draft(TOPIC, 0, "a", 0));
    ledger.deliver(TOPIC, aborted);

    assertThat(compare(false, aborted)).hasSize(2).allMatch(it -> it.contains("uncommitted"));
  }

  @Test
  void aRecordMayBeDeliveredAgainOnlyUntilItIsCommitted() {
    var entry = acknowledged("a");
    ledger.deliver(TOPIC, entry);
    ledger.deliver(TOPIC, entry);
    assertThat(ledger.takeViolations()).isEmpty();

    ledger.consume(TOPIC, entry);
    ledger.deliver(TOPIC, entry);
    assertThat(ledger.takeViolations()).singleElement().asString().contains("delivered again");
  }

  @Test
  void aConsumerMayOnlyFailAsAFaultExplains() {
    ledger.onConsumerError(new TimeoutException("the broker is down"));
    assertThat(ledger.takeViolations()).isEmpty();

    ledger.onConsumerError(new AssertionError("a check has failed"));
    ledger.onConsumerError(new IllegalStateException("Unexpected error code 87 while fetching"));
    ledger.onConsumerError(new KafkaException("while fetching", new CorruptRecordException("CRC")));
    assertThat(ledger.takeViolations()).hasSize(3);
  }

  @Test
  void numbersMustBeCompleteOnceAndInOrder() {
    assertThat(compareNumbers(1, false, 0, 1, 2)).isEmpty();
    assertThat(compareNumbers(1, false, 0, 2)).isNotEmpty();
    assertThat(compareNumbers(1, false, 0, 0)).anyMatch(it -> it.contains("duplicated"));
    assertThat(compareNumbers(2, true, 1, 0))
        .singleElement()
        .asString()
        .contains("2 missing or changed");
  }

  @Test
  void aNumberIsItsOffsetUnlessThePartitionHasGaps() {
    assertThat(compareNumbers(2, true, 0, 1)).isEmpty();
    assertThat(compareNumbers(2, false, 0, 1)).anyMatch(it -> it.contains("changed"));
  }

  private static List<String> compareNumbers(int offsetStep, boolean hasGaps, int... numbers) {
    var read =
        IntStream.range(0, numbers.length)
            .mapToObj(i ->
                new ConsumerRecord<>(
                    TOPIC, 0, (long) i * offsetStep, "", Integer.toString(numbers[i])))
            .toList();
    return Ledger.compareNumbers(TOPIC, read, hasGaps);
  }

  private List<String> compare(boolean compacted, Ledger.Entry... read) {
    ledger.compare(TOPIC, List.of(read), compacted);
    return ledger.takeViolations();
  }

  private Ledger.Entry acknowledged(String key) {
    var draft = ledger.draft(TOPIC, 0, key, 0);
    var entry = stored(draft);
    ledger.attempt(draft);
    ledger.acknowledge(TOPIC, entry);
    return entry;
  }

  private Ledger.Entry stored(Ledger.Draft draft) {
    return draft.at(0, nextOffset++);
  }

  private Ledger.Entry moved(Ledger.Entry entry) {
    return new Ledger.Entry(entry.id(), 0, nextOffset++, entry.key(), entry.valueHash());
  }
}
