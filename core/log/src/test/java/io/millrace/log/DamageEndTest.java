package io.millrace.log;

import static io.millrace.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.format.LogFiles;
import io.millrace.log.producer.ActiveProducer;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.shutdown.LastStop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// After a repair, producers and transactions are what they were, whichever batch was damaged. They
/// are found again in steps, between which others use the log.
class DamageEndTest {

  private static final long IDEMPOTENT = 4;
  private static final long TRANSACTIONAL = 900;

  /// The last batch. Of one without a header nobody knows how many offsets it had, unless another
  /// one follows.
  private static final int LAST = 10;

  @TempDir Path temp;
  private LogFixture on;
  private long end;
  private State before = new State(List.of(), List.of(), 0);

  private final List<Place> batches = new ArrayList<>();

  /// All of the log's folder.
  private final Map<Path, byte[]> files = new TreeMap<>();

  /// Where a batch begins.
  private record Place(long segment, long position) {}

  /// What appends and readers of committed transactions go by.
  private record State(
      List<ActiveProducer> producers, List<AbortedTransaction> aborted, long firstUnstable) {}

  private State state() throws IOException {
    PartitionLog log = on.log();
    log.producers().onHighWatermark(log.logEndOffset());
    List<ActiveProducer> producers = new ArrayList<>(log.producers().activeProducers());
    producers.sort((one, other) -> Long.compare(one.producerId(), other.producerId()));
    return new State(
        producers,
        log.abortedTransactions(0, log.logEndOffset()),
        log.producers().firstUnstableOffset());
  }

  /// Two aborted transactions, one that is open, and another producer in between.
  @BeforeEach
  void write() throws IOException {
    on = new LogFixture(temp);
    on.with("index.interval.bytes", 300).with("flush.messages", 1);
    append(batch().values(150).by(IDEMPOTENT, 0, 0).of(2));
    transaction(0);
    endTransaction(false);
    // Which leaves a snapshot of producers.
    on.log().roll();
    append(batch().values(150).by(IDEMPOTENT, 0, 2).of(2));
    transaction(2);
    transaction(4);
    endTransaction(false);
    transaction(6);
    endTransaction(true);
    transaction(8);
    append(batch().values(150).by(IDEMPOTENT, 0, 4).of(2));
    before = state();
    assertThat(before.aborted()).hasSize(2);
    assertThat(before.firstUnstable()).isPositive();
    end = on.log().logEndOffset();
    on.log().abandon();
    try (Stream<Path> all = Files.list(on.dir)) {
      for (Path one : all.toList()) {
        files.put(one, Files.readAllBytes(one));
      }
    }
  }

  @AfterEach
  void close() {
    on.close();
  }

  private void place() throws IOException {
    long segment = on.log().activeSegmentBaseOffset();
    batches.add(new Place(segment, Files.size(file(segment))));
  }

  private Path file(long segment) {
    return LogFiles.file(on.dir, segment, LogFiles.LOG);
  }

  private void append(ByteBuffer batch) throws IOException {
    place();
    on.appended(batch);
  }

  private void transaction(int sequence) throws IOException {
    place();
    long next = on.log().logEndOffset();
    on.follow(
        batch()
            .values(150)
            .placed(next, on.leaderEpoch)
            .by(TRANSACTIONAL, 0, sequence)
            .transactional()
            .of(2));
    assertThat(on.log().logEndOffset()).isEqualTo(next + 2);
  }

  private void endTransaction(boolean commit) throws IOException {
    place();
    assertThat(on.append(Batches.marker(TRANSACTIONAL, 0, commit, 5), AppendOrigin.COORDINATOR))
        .isInstanceOf(AppendOutcome.Appended.class);
  }

  /// Power fails, a batch is none any more, and its bytes come back from another replica.
  private CorruptRange openRepaired(int batch) throws IOException {
    Place place = batches.get(batch);
    for (Map.Entry<Path, byte[]> whole : files.entrySet()) {
      Files.write(whole.getKey(), whole.getValue());
    }
    byte[] sound = Files.readAllBytes(file(place.segment()));
    byte[] damaged = sound.clone();
    int size = ByteBuffer.wrap(sound).getInt((int) place.position() + 8) + 12;
    Arrays.fill(damaged, (int) place.position(), (int) place.position() + size, (byte) 77);
    Files.write(file(place.segment()), damaged);
    on.open(new LogOpenState(0, place.segment(), LastStop.UNKNOWN, Uuid.ZERO_UUID));
    CorruptRange damage = on.log().damage().getFirst();
    RepairOutcome outcome =
        on.log()
            .repairs()
            .repair(damage, ByteBuffer.wrap(sound), damage.position(), damage.length());
    ((RepairOutcome.Whole) outcome).file().release();
    return damage;
  }

  private DamageEnd build(CorruptRange damage) throws IOException {
    DamageEnd built = Objects.requireNonNull(on.log().repairs().beginDamageEnd(damage));
    built.build();
    return built;
  }

  @Test
  void producersAndTransactionsAreKnownAgain() throws IOException {
    for (int damaged = 0; damaged < LAST; damaged++) {
      CorruptRange damage = openRepaired(damaged);
      DamageEnd built = build(damage);
      on.refused(batch().by(IDEMPOTENT, 0, 6).of(1));

      assertThat(on.log().repairs().endDamage(damage, built)).isTrue();

      assertThat(state()).as("batch %s", damaged).isEqualTo(before);
      assertThat(on.append(batch().values(150).by(IDEMPOTENT, 0, 4).of(2)))
          .isInstanceOf(AppendOutcome.Duplicate.class);
      on.append(Batches.marker(TRANSACTIONAL, 0, false, 5), AppendOrigin.COORDINATOR);
      assertThat(state().aborted()).hasSize(3);
      on.log().abandon();
    }
  }

  @Test
  void whatTheLogWasBeforeACutIsNotBelieved() throws IOException {
    CorruptRange damage = openRepaired(1);
    DamageEnd built = build(damage);
    on.log().truncateTo(end - 2);

    assertThat(on.log().repairs().endDamage(damage, built)).isFalse();
    on.refused(batch().by(IDEMPOTENT, 0, 4).of(2));

    assertThat(on.log().repairs().endDamage(damage, build(damage))).isTrue();
    assertThat(on.log().damage()).isEmpty();
    assertThat(on.appended(batch().by(IDEMPOTENT, 0, 4).of(2)).firstOffset()).isEqualTo(end - 2);
    assertThat(state().aborted()).isEqualTo(before.aborted());
  }
}
