package io.millrace.log.append;

import static io.millrace.log.append.KafkaVerdict.EPOCH;
import static io.millrace.log.append.KafkaVerdict.OFFSET;
import static io.millrace.log.append.RandomBatch.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.append.KafkaVerdict.Difference;
import io.millrace.log.append.KafkaVerdict.Verdict;
import io.millrace.log.config.LogConfig;
import io.millrace.log.format.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/// Batches of every codec and framing, valid and mutated, get the verdict and the stored header
/// that Kafka's `LogValidator` gives, on the event loop and on a worker.
///
/// A seed makes one batch. The build runs fixed seeds. With `-Dfuzz.seconds` (profile `fuzz-long`),
/// fresh seeds follow for that long, or those from `-Dfuzz.seed` on.
class BatchValidationFuzzTest {

  private static final int FIXED_SEEDS = 2_500;
  private static final short VERSION = ApiKeys.PRODUCE.latestVersion();

  /// Batches lie within a larger receive buffer.
  private static final int AT = 13;

  private final ByteBuffer receiveBuffer = ByteBuffer.allocateDirect(4 << 20);
  private final InlineValidator inline = new InlineValidator();
  private final Set<ClientEncoding> acceptedInline = EnumSet.noneOf(ClientEncoding.class);
  private final Set<Difference> differences = EnumSet.noneOf(Difference.class);
  private final Set<Errors> errors = EnumSet.noneOf(Errors.class);

  @Test
  void batchesGetKafkasVerdictAndHeader() throws IOException {
    for (int seed = 0; seed < FIXED_SEEDS; seed++) {
      compare(seed);
    }
    long seed = Long.getLong("fuzz.seed", System.nanoTime());
    long end = System.nanoTime() + Long.getLong("fuzz.seconds", 0) * 1_000_000_000L;
    while (System.nanoTime() < end) {
      compare(seed++);
    }

    assertThat(differences).containsExactly(Difference.values());
    assertThat(errors)
        .containsExactlyInAnyOrder(
            Errors.NONE, Errors.CORRUPT_MESSAGE, Errors.INVALID_TIMESTAMP, Errors.INVALID_RECORD);
    assertThat(EnumSet.complementOf(EnumSet.copyOf(acceptedInline)))
        .as("encodings that never take the fast path")
        .containsExactly(
            ClientEncoding.NONE,
            ClientEncoding.GZIP_WITH_FILE_NAME,
            ClientEncoding.SNAPPY_XERIAL_TWICE,
            ClientEncoding.LZ4_LINKED_BLOCKS,
            ClientEncoding.LZ4_TWO_FRAMES);
  }

  private void compare(long seed) throws IOException {
    var batch = new RandomBatch(seed);
    String what = "-Dfuzz.seed=" + seed + " " + batch.encoding + " " + batch.mutation;
    Verdict ours = onWorker(batch);
    errors.add(ours.error());
    ByteBuffer received = receiveBuffer.clear().put(AT, batch.bytes);
    inline.beginTurn();
    if (batch.config.recompression(BatchHeader.codec(received, AT)) == null
        && inline.accepts(received, AT, batch.bytes.length, batch.config, NOW)) {
      assertThat(append(received, AT, batch.bytes.length, batch.config)).as(what).isEqualTo(ours);
      if (batch.mutation == RandomBatch.Mutation.NONE) {
        acceptedInline.add(batch.encoding);
      }
    }

    if (KafkaVerdict.difference(batch.bytes) instanceof Difference difference) {
      differences.add(difference);
      assertThat(ours.error())
          .as("%s %s", what, difference)
          .isIn(
              Errors.INVALID_RECORD,
              difference == Difference.LOG_APPEND_TIME ? Errors.INVALID_TIMESTAMP : null);
      return;
    }
    Verdict kafkas = KafkaVerdict.of(batch.bytes, batch.config);
    if (kafkas.error() == Errors.UNKNOWN_SERVER_ERROR && batch.config.compression() != null) {
      // The row "recompression": Kafka's builder throws at some fields that its validator accepts.
      LogConfig unconverted = batch.config.with("compression.type", "producer");
      assertThat(ours.error())
          .as(what)
          .isEqualTo(KafkaVerdict.of(batch.bytes, unconverted).error());
      return;
    }
    assertThat(ours.error()).as(what).isEqualTo(kafkas.error());
    assertThat(ours.invalidRecords()).as(what).isEqualTo(kafkas.invalidRecords());
    if (ours.error() == Errors.NONE && batch.config.recompression(batch.bytes[22] & 7) != null) {
      assertThat(content(ours.stored())).as(what).isEqualTo(content(kafkas.stored()));
    } else {
      assertThat(ours.stored()).as(what).isEqualTo(kafkas.stored());
    }
  }

  private static Verdict onWorker(RandomBatch batch) {
    var opening = new BatchOpening(batch.config, VERSION, NOW);
    opening.run(ByteBuffer.wrap(batch.bytes.clone()));
    return opening.error() == Errors.NONE
        ? append(opening.bytes(), opening.position(), opening.length(), batch.config)
        : refused(opening.error(), opening.recordErrors());
  }

  private static Verdict append(ByteBuffer bytes, int at, int size, LogConfig config) {
    var leader = new LeaderValidator();
    return leader.validate(
            bytes, at, size, config, AppendOrigin.CLIENT_OPENED, VERSION, EPOCH, OFFSET, NOW)
        ? new Verdict(
            Errors.NONE, List.of(), leader.bytes().slice(leader.position(), leader.length()))
        : refused(leader.error(), leader.recordErrors());
  }

  private static Verdict refused(Errors error, List<RecordError> records) {
    return Verdict.refused(error, records.stream().map(RecordError::batchIndex).toList());
  }

  /// All but the encoding of a recompressed batch: its size, checksum and base timestamp.
  private static List<Object> content(ByteBuffer stored) {
    DefaultRecordBatch batch = KafkaVerdict.batch(stored);
    return List.of(
        batch.isValid(),
        batch.baseOffset(),
        batch.lastOffset(),
        batch.partitionLeaderEpoch(),
        BatchHeader.attributes(stored, 0),
        batch.maxTimestamp(),
        batch.producerId(),
        batch.producerEpoch(),
        batch.baseSequence(),
        KafkaVerdict.records(batch).stream().map(SimpleRecord::new).toList());
  }
}
