package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.compact.CompactorSettings;
import io.millrace.log.config.LogConfig;
import io.millrace.log.producer.ActiveProducer;
import io.millrace.virtual.Crash;
import io.millrace.virtual.VirtualNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// A compacted log of a node that is stopped, killed or loses its power at any disk operation, and
/// what must be true of it whenever it is open:
///
/// - who reads all that is committed knows the same of every key as who has seen every record;
/// - nothing was invented, moved or put in another order;
/// - its producers go on where they were.
final class CompactedLogLife {

  private static final TopicPartition PARTITION = new TopicPartition("accounts", 0);
  private static final long PRODUCER = 9;
  private static final long TRANSACTIONAL = 10;
  private static final int KEYS = 40;
  private static final int MAX_OPERATIONS = 1_500;

  /// @param transaction its number, 0 where it is in none
  private record Written(long offset, String key, @Nullable String value, int transaction) {

    long producer() {
      return transaction == 0 ? PRODUCER : TRANSACTIONAL;
    }
  }

  private record Decision(long offset, int transaction, boolean commits) {}

  private final long seed;
  private final Random random;
  private final HostedWorld node;

  /// With what the node may have written before it ended.
  private final List<Written> model = new ArrayList<>();

  private final List<Decision> decisions = new ArrayList<>();
  private int transactions;
  private int values;
  private int compacted;

  CompactedLogLife(long seed) {
    this.seed = seed;
    this.random = new Random(seed);
    this.node = new HostedWorld(seed);
    node.compactor = new CompactorSettings(true, 2_000, 1 << (13 + random.nextInt(8)), 1e9);
    node.config =
        LogConfig.DEFAULTS
            .with("cleanup.policy", "compact")
            .with("segment.bytes", 3_000 + random.nextInt(20_000))
            .with("index.interval.bytes", random.nextInt(2_000))
            .with("file.delete.delay.ms", random.nextInt(60_000))
            .with("delete.retention.ms", random.nextBoolean() ? 0 : 86_400_000)
            .with("min.cleanable.dirty.ratio", random.nextBoolean() ? 0 : 0.4);
  }

  /// @return how many passes of compaction came to their end
  int run(int lives) {
    node.start();
    node.create(PARTITION, HostedWorld.DATA);
    for (int life = 0; life < lives; life++) {
      boolean ends = live();
      compacted += (int) node.directories().compactor().figures().logs();
      if (!ends) {
        node.stop();
      }
      node.disk().faults().crashAfter(Long.MAX_VALUE, Crash.KILL);
      node.start();
      // Its folder may have gone with the power.
      node.create(PARTITION, HostedWorld.DATA);
      verify();
    }
    return compacted;
  }

  /// @return whether the node has ended by itself
  private boolean live() {
    VirtualNode process = node.node();
    Crash crash = random.nextBoolean() ? Crash.KILL : Crash.POWER;
    boolean stops = random.nextInt(4) == 0;
    if (!stops) {
      node.disk().faults().crashAfter(1 + random.nextInt(MAX_OPERATIONS), crash);
    }
    for (int i = 0; i < 400; i++) {
      if (random.nextInt(20) == 0) {
        node.world().runFor(random.nextInt(30) * 1_000_000_000L);
      }
      if (!process.alive() || !write(process)) {
        return true;
      }
    }
    if (stops) {
      return false;
    }
    if (random.nextBoolean()) {
      node.kill();
    } else {
      node.powerOff();
    }
    return true;
  }

  /// @return whether the node lives on
  private boolean write(VirtualNode process) {
    boolean[] done = new boolean[1];
    process
        .loops()
        .getFirst()
        .execute(() -> {
          PartitionLog log = node.log(PARTITION);
          int open = openTransaction();
          AppendOutcome outcome =
              open > 0 && random.nextInt(4) == 0
                  ? decide(log, open)
                  : append(log, random.nextInt(3) > 0 ? 0 : open > 0 ? open : ++transactions);
          assertThat(outcome).as("seed %s", seed).isInstanceOf(AppendOutcome.Appended.class);
          log.producers().onHighWatermark(log.logEndOffset());
          done[0] = true;
        });
    node.world().runUntil(() -> done[0] || !process.alive(), 60_000_000_000L);
    return done[0];
  }

  /// 0 where there is none.
  private int openTransaction() {
    int last = model.stream().mapToInt(Written::transaction).max().orElse(0);
    return decisions.stream().anyMatch(one -> one.transaction() == last) ? 0 : last;
  }

  private AppendOutcome decide(PartitionLog log, int transaction) {
    boolean commits = random.nextBoolean();
    decisions.add(new Decision(log.logEndOffset(), transaction, commits));
    ByteBuffer marker = Batches.marker(TRANSACTIONAL, 0, commits, 1);
    return log.appendAsLeader(
        marker,
        0,
        marker.limit(),
        1,
        AppendOrigin.COORDINATOR,
        ApiKeys.WRITE_TXN_MARKERS.latestVersion());
  }

  private AppendOutcome append(PartitionLog log, int transaction) {
    long first = log.logEndOffset();
    int sequence = sequence(transaction == 0 ? PRODUCER : TRANSACTIONAL);
    SimpleRecord[] records = new SimpleRecord[1 + random.nextInt(6)];
    for (int i = 0; i < records.length; i++) {
      String key = "account-" + random.nextInt(KEYS);
      String value = random.nextInt(8) == 0 ? null : "balance " + values++;
      records[i] =
          new SimpleRecord(
              node.world().nanos() / 1_000_000 + StagedWorld.START_MS,
              key.getBytes(StandardCharsets.UTF_8),
              value == null ? null : value.getBytes(StandardCharsets.UTF_8));
      model.add(new Written(first + i, key, value, transaction));
    }
    Compression codec = random.nextInt(4) == 0 ? Compression.lz4().build() : Compression.NONE;
    if (transaction == 0) {
      ByteBuffer batch =
          Batches.direct(
              MemoryRecords.withIdempotentRecords(codec, PRODUCER, (short) 0, sequence, records));
      return log.appendAsLeader(
          batch, 0, batch.limit(), 1, AppendOrigin.CLIENT, ApiKeys.PRODUCE.latestVersion());
    }
    ByteBuffer batch =
        Batches.direct(
            MemoryRecords.withTransactionalRecords(
                RecordBatch.MAGIC_VALUE_V2,
                first,
                codec,
                TRANSACTIONAL,
                (short) 0,
                sequence,
                1,
                records));
    return log.appendAsFollower(batch, 0, batch.limit(), 1);
  }

  /// The producer's next.
  private int sequence(long producer) {
    return (int) model.stream().filter(one -> one.producer() == producer).count();
  }

  private void verify() {
    node.run(() -> {
      PartitionLog log = node.log(PARTITION);
      long end = log.logEndOffset();
      // What was not durable may have gone with the power.
      model.removeIf(one -> one.offset() >= end);
      decisions.removeIf(one -> one.offset() >= end);
      log.producers().onHighWatermark(end);
      long unstable = log.producers().firstUnstableOffset();
      int open = openTransaction();
      assertThat(unstable)
          .as("seed %s", seed)
          .isEqualTo(
              model.stream()
                  .filter(one -> open > 0 && one.transaction() == open)
                  .mapToLong(Written::offset)
                  .min()
                  .orElse(-1));
      long stable = unstable < 0 ? end : unstable;
      assertThat(read(log, stable)).as("seed %s", seed).isEqualTo(latest(stable));
      for (ActiveProducer producer : log.producers().activeProducers()) {
        assertThat(producer.lastSequence() + 1)
            .as("seed %s, producer %s", seed, producer.producerId())
            .isEqualTo(sequence(producer.producerId()));
      }
      assertThat(log.producers().activeProducers())
          .as("seed %s", seed)
          .hasSize((int) model.stream().mapToLong(Written::producer).distinct().count());
    });
  }

  /// What a consumer with `read_committed` knows in the end.
  private Map<String, String> read(PartitionLog log, long end) throws IOException {
    Map<Long, Written> byOffset = new LinkedHashMap<>();
    model.forEach(one -> byOffset.put(one.offset(), one));
    Map<String, String> seen = new LinkedHashMap<>();
    long next = log.logStartOffset();
    while (next < end) {
      LogRead read = log.read(next, 1 << 14, end, true);
      assertThat(read).as("seed %s at %s of %s", seed, next, end).isInstanceOf(LogRead.Data.class);
      CommittedView view = new CommittedView(log.abortedTransactions(next, end));
      for (RecordBatch batch : LogFixture.records((LogRead.Data) read).batches()) {
        assertThat(batch.baseOffset()).as("seed %s", seed).isGreaterThanOrEqualTo(next);
        boolean shown = view.shows(batch);
        for (Record record : batch.isControlBatch() ? List.<Record>of() : batch) {
          Written written = Objects.requireNonNull(byOffset.get(record.offset()), "seed " + seed);
          assertThat(text(record.key())).as("seed %s", seed).isEqualTo(written.key());
          assertThat(text(record.value())).as("seed %s", seed).isEqualTo(written.value());
          if (shown) {
            note(written, seen);
          }
        }
        next = batch.nextOffset();
      }
    }
    return seen;
  }

  private static @Nullable String text(@Nullable ByteBuffer bytes) {
    return bytes == null ? null : StandardCharsets.UTF_8.decode(bytes).toString();
  }

  private Map<String, String> latest(long end) {
    Set<Integer> committed = new HashSet<>(Set.of(0));
    decisions.stream().filter(Decision::commits).forEach(one -> committed.add(one.transaction()));
    Map<String, String> latest = new LinkedHashMap<>();
    model.stream()
        .filter(one -> one.offset() < end && committed.contains(one.transaction()))
        .forEach(one -> note(one, latest));
    return latest;
  }

  private static void note(Written one, Map<String, String> into) {
    if (one.value() == null) {
      into.remove(one.key());
    } else {
      into.put(one.key(), one.value());
    }
  }
}
