package io.millrace.acceptance.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;

/// The rows of `docs/differences.md` that concern random sequences.
enum KnownDifference {
  APPEND_TIME_OF_DUPLICATE("the log append time of a duplicate, on a `CreateTime` topic"),
  OLD_DUPLICATE("an old duplicate of an idempotent batch"),
  REUSED_SEQUENCE("other keys or values under the sequence numbers of a recent batch"),
  GAP_AT_NEW_LEADER("batches after a rejected one"),
  UNKNOWN_PRODUCER("an unknown producer starts above sequence 0"),
  STALE_EPOCH("a transactional batch with a stale producer epoch"),
  LOG_START_OF_REJECTION("the log start offset in the response to a rejected batch"),
  OLD_CLIENT_WITH_ZSTD("zstd in an old Produce version, at a broker without the partition"),
  STABLE_OFFSET_AFTER_TRIM("the last stable offset after a trim into an open transaction"),
  LOOKUP_AFTER_TRIM("a lookup by timestamp after a trim"),
  PRODUCER_OF_EMPTY_MARKER("DescribeProducers after a replica has copied a compacted marker"),
  ABORTED_IN_SMALL_FETCH("a small `read_committed` fetch from a replica that has caught up"),

  // Sequences avoid these, because the logs would differ afterwards.
  STALE_INIT("InitProducerId with a stale epoch"),
  BATCH_AFTER_LATE_RETRY("the next batch after a late retry from an ended transaction"),
  MARKER_AFTER_TRIM("compaction of a marker after trimmed batches of its producer");

  /// The first cell of the row.
  final String row;

  KnownDifference(String row) {
    this.row = row;
  }

  /// The responses of Kafka and Millrace that a row explains, for one request.
  ///
  /// @param retry whether Millrace gets the request again, and must then respond like Kafka
  record Tolerance(KnownDifference row, BiPredicate<JsonNode, JsonNode> explains, boolean retry) {}

  Tolerance when(BiPredicate<JsonNode, JsonNode> explains) {
    return new Tolerance(this, explains, false);
  }

  Tolerance withErrors(Errors ofKafka, Errors ofMillrace) {
    return when((kafka, millrace) ->
        Normalizer.error(kafka) == ofKafka && Normalizer.error(millrace) == ofMillrace);
  }

  /// The responses are equal, except for the values of one field.
  Tolerance withField(String name, Predicate<JsonNode> ofKafka, JsonNode ofMillrace) {
    return when((kafka, millrace) -> {
      JsonNode changed = kafka.deepCopy();
      changed.findParents(name).forEach(parent -> ((ObjectNode) parent).set(name, ofMillrace));
      return ofKafka.test(kafka.findPath(name)) && changed.equals(millrace);
    });
  }

  /// Millrace responds with a retriable error, and Kafka does not.
  Tolerance retryingAfter(Errors error) {
    return new Tolerance(
        this,
        (kafka, millrace) ->
            Normalizer.error(kafka) != error && Normalizer.error(millrace) == error,
        true);
  }
}
