package io.millrace.acceptance.differential;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.common.protocol.Errors.DUPLICATE_SEQUENCE_NUMBER;
import static org.apache.kafka.common.protocol.Errors.INVALID_PRODUCER_EPOCH;
import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.apache.kafka.common.protocol.Errors.NOT_LEADER_OR_FOLLOWER;
import static org.apache.kafka.common.protocol.Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;
import static org.apache.kafka.common.protocol.Errors.UNSUPPORTED_COMPRESSION_TYPE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.acceptance.differential.KnownDifference.Tolerance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// A producer that tracks its sequence numbers, and sometimes repeats, skips or reuses them.
final class Producer {
  private static final int KEYS = 8;
  private static final Tolerance NO_APPEND_TIME =
      KnownDifference.APPEND_TIME_OF_DUPLICATE.withField(
          "logAppendTimeMs", _ -> true, TextNode.valueOf("-1"));

  private final Comparison comparison;
  private final Choices choices;
  private final @Nullable String transactionalId;
  private final int version;
  private final Map<Partition, Integer> sequences = new HashMap<>();
  private final List<Batch> acknowledged = new ArrayList<>();
  private int id = -1;
  private int epoch = -1;
  private int values;

  /// A producer without idempotence, until it gets an identity.
  Producer(Comparison comparison, Choices choices, @Nullable String transactionalId, int version) {
    this.comparison = comparison;
    this.choices = choices;
    this.transactionalId = transactionalId;
    this.version = version;
  }

  int id() {
    return id;
  }

  int epoch() {
    return epoch;
  }

  void enableIdempotence() {
    var request = new InitProducerIdRequestData().setTransactionalId(null);
    adopt(comparison.check("init", cluster -> cluster.send(1, request, 4)));
  }

  /// Continues with the id and epoch of a response.
  void adopt(JsonNode response) {
    id = response.path("producerId").asInt();
    epoch = response.path("producerEpoch").asInt();
    sequences.clear();
  }

  /// What an idempotent producer does after a batch has failed for good.
  void bumpEpoch() {
    epoch++;
    sequences.clear();
  }

  Errors write(Partition partition) {
    int skipped = id >= 0 && choices.oneIn(20) ? choices.between(1, 3) : 0;
    Batch batch =
        new Batch(
            partition,
            transactionalId,
            id,
            epoch,
            id < 0 ? -1 : sequences.getOrDefault(partition, 0) + skipped,
            choices.of(List.of(CompressionType.values())),
            records(choices.between(1, 6)));
    Errors error = send("produce", batch);
    if (error == NONE) {
      sequences.put(partition, batch.sequence() + batch.records().size());
      acknowledged.add(batch);
    }
    return error;
  }

  /// Sends an acknowledged batch again, which may be from an earlier epoch or transaction.
  Optional<Partition> retry() {
    if (acknowledged.isEmpty()) {
      return Optional.empty();
    }
    Batch batch = choices.oneIn(3) ? acknowledged.getLast() : choices.of(acknowledged);
    if (choices.oneIn(5)) {
      send(
          "reuse",
          batch.with(records(batch.records().size())),
          NO_APPEND_TIME,
          KnownDifference.REUSED_SEQUENCE.withErrors(NONE, OUT_OF_ORDER_SEQUENCE_NUMBER));
    } else {
      send(
          "retry",
          batch,
          NO_APPEND_TIME,
          KnownDifference.OLD_DUPLICATE.withErrors(
              OUT_OF_ORDER_SEQUENCE_NUMBER, DUPLICATE_SEQUENCE_NUMBER));
    }
    return Optional.of(batch.partition());
  }

  private Errors send(String action, Batch batch, Tolerance... expected) {
    List<Tolerance> tolerances = new ArrayList<>();
    tolerances.add(
        KnownDifference.OLD_CLIENT_WITH_ZSTD.withErrors(
            UNSUPPORTED_COMPRESSION_TYPE, NOT_LEADER_OR_FOLLOWER));
    if (batch.producer() >= 0) {
      // The responses do not tell these two apart.
      tolerances.add(KnownDifference.UNKNOWN_PRODUCER.retryingAfter(NOT_LEADER_OR_FOLLOWER));
      tolerances.add(KnownDifference.GAP_AT_NEW_LEADER.retryingAfter(NOT_LEADER_OR_FOLLOWER));
    }
    if (transactionalId != null) {
      tolerances.add(
          KnownDifference.STALE_EPOCH.when((kafka, millrace) ->
              Normalizer.error(kafka) == INVALID_PRODUCER_EPOCH
                  && Normalizer.error(millrace) != NONE));
    }
    tolerances.add(
        KnownDifference.LOG_START_OF_REJECTION.withField(
            "logStartOffset",
            offset -> offset.asLong() == -1,
            LongNode.valueOf(batch.partition().startOffset)));
    tolerances.addAll(List.of(expected));
    int broker = choices.broker(batch.partition());
    int acks = id < 0 && choices.oneIn(2) ? 1 : -1;
    JsonNode response =
        comparison.check(
            "%s v%d at %d acks=%d %s".formatted(action, version, broker, acks, batch),
            cluster -> batch.send(cluster, broker, acks, version),
            tolerances.toArray(Tolerance[]::new));
    batch.partition().awaitReplication(comparison);
    return Normalizer.error(response);
  }

  private List<SimpleRecord> records(int count) {
    return Stream.generate(this::record).limit(count).toList();
  }

  private SimpleRecord record() {
    String value = ++values + "x".repeat(choices.oneIn(10) ? 3000 : choices.between(0, 40));
    return new SimpleRecord(
        choices.recordTimestamp(),
        choices.oneIn(40) ? null : ("k" + choices.between(1, KEYS)).getBytes(UTF_8),
        choices.oneIn(6) ? null : value.getBytes(UTF_8),
        choices.oneIn(5) ? new Header[] {new RecordHeader("h", new byte[2])} : new Header[0]);
  }
}
