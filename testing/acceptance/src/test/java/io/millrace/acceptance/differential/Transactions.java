package io.millrace.acceptance.differential;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/// The transactions of one transactional id, which is also the id of its consumer group.
final class Transactions {
  private static final int TIMEOUT_MS = 900_000;

  private final Comparison comparison;
  private final Choices choices;
  private final String id;
  private final boolean bumpsEpoch;
  private final Producer producer;
  private final Set<Partition> written = new HashSet<>();
  private boolean open;

  /// @param bumpsEpoch whether the client uses version 2 of the protocol (KIP-890)
  Transactions(Comparison comparison, Choices choices, String id, boolean bumpsEpoch) {
    this.comparison = comparison;
    this.choices = choices;
    this.id = id;
    this.bumpsEpoch = bumpsEpoch;
    int version = bumpsEpoch ? choices.between(12, 13) : choices.between(7, 11);
    producer = new Producer(comparison, choices, id, version);
    init(-1, -1);
  }

  void write(Partition partition) {
    if (!bumpsEpoch && !choices.oneIn(15)) {
      var topic =
          new AddPartitionsToTxnTopic()
              .setName(partition.topic)
              .setPartitions(List.of(partition.index));
      send(
          "add " + partition,
          3,
          producerId -> {
            var request =
                new AddPartitionsToTxnRequestData()
                    .setV3AndBelowTransactionalId(id)
                    .setV3AndBelowProducerId(producerId)
                    .setV3AndBelowProducerEpoch((short) producer.epoch());
            request.v3AndBelowTopics().add(topic.duplicate());
            return request;
          });
    }
    Errors error = producer.write(partition);
    describe();
    if (error == Errors.NONE) {
      written.add(partition);
    } else if (error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER && choices.oneIn(2)) {
      restart();
    }
  }

  void retry() {
    Optional<Partition> partition = producer.retry();
    describe();
    // Avoids KnownDifference.BATCH_AFTER_LATE_RETRY.
    if (!bumpsEpoch && partition.isPresent() && !written.contains(partition.get())) {
      init(-1, -1);
    }
  }

  void commitOffset(Partition partition) {
    short epoch = (short) sometimesStaleEpoch();
    if (!bumpsEpoch && !choices.oneIn(15)) {
      send(
          "add offsets, epoch " + epoch,
          3,
          producerId ->
              new AddOffsetsToTxnRequestData()
                  .setTransactionalId(id)
                  .setProducerId(producerId)
                  .setProducerEpoch(epoch)
                  .setGroupId(id));
    }
    var offset =
        new TxnOffsetCommitRequestPartition()
            .setPartitionIndex(partition.index)
            .setCommittedOffset(choices.offset(partition));
    var topic =
        new TxnOffsetCommitRequestTopic().setName(partition.topic).setPartitions(List.of(offset));
    int version = bumpsEpoch ? 5 : choices.between(2, 4);
    comparison.check(
        "commit offset v%d of %s in %s, epoch %d".formatted(version, partition, id, epoch),
        cluster ->
            cluster.send(
                cluster.coordinator(CoordinatorType.GROUP, id),
                new TxnOffsetCommitRequestData()
                    .setTransactionalId(id)
                    .setGroupId(id)
                    .setProducerId(cluster.normalizer().producerId(producer.id()))
                    .setProducerEpoch(epoch)
                    .setTopics(List.of(topic)),
                version));
    describe();
    fetchOffset(partition);
  }

  void fetchOffset(Partition partition) {
    var topic =
        new OffsetFetchRequestTopic()
            .setName(partition.topic)
            .setPartitionIndexes(List.of(partition.index));
    var request =
        new OffsetFetchRequestData()
            .setGroupId(id)
            .setRequireStable(choices.oneIn(2))
            .setTopics(List.of(topic));
    comparison.check(
        request.toString(),
        cluster -> cluster.send(cluster.coordinator(CoordinatorType.GROUP, id), request, 7));
  }

  /// Commits or aborts. If no transaction is open, the request repeats or contradicts the last one.
  void end() {
    boolean commit = !choices.oneIn(3);
    short epoch = (short) sometimesStaleEpoch();
    JsonNode response =
        send(
            (commit ? "commit" : "abort") + ", epoch " + epoch,
            bumpsEpoch ? 5 : choices.between(1, 4),
            producerId ->
                new EndTxnRequestData()
                    .setTransactionalId(id)
                    .setProducerId(producerId)
                    .setProducerEpoch(epoch)
                    .setCommitted(commit));
    if (bumpsEpoch
        && Normalizer.error(response) == Errors.NONE
        && response.path("producerEpoch").asInt() != producer.epoch()) {
      producer.adopt(response);
    }
    describe();
  }

  /// Starts a new instance of the application, or asks for a new epoch after an error.
  void restart() {
    // Avoids KnownDifference.STALE_INIT.
    if (choices.oneIn(2) || !init(producer.id(), open ? producer.epoch() : sometimesStaleEpoch())) {
      init(-1, -1);
    }
  }

  void endIfOpen() {
    if (open) {
      end();
    }
    if (open) {
      restart();
    }
  }

  private boolean init(int alias, int epoch) {
    JsonNode response =
        send(
            "init, epoch " + epoch,
            choices.between(3, 5),
            producerId ->
                new InitProducerIdRequestData()
                    .setTransactionalId(id)
                    .setTransactionTimeoutMs(TIMEOUT_MS)
                    .setProducerId(alias < 0 ? -1 : producerId)
                    .setProducerEpoch((short) epoch));
    boolean succeeded = Normalizer.error(response) == Errors.NONE;
    if (succeeded) {
      producer.adopt(response);
    }
    describe();
    return succeeded;
  }

  private int sometimesStaleEpoch() {
    return Math.max(0, producer.epoch() - (choices.oneIn(6) ? choices.between(1, 2) : 0));
  }

  /// Waits for the markers, and compares the coordinators' state.
  private void describe() {
    var request = new DescribeTransactionsRequestData().setTransactionalIds(List.of(id));
    JsonNode description =
        comparison.check(
            "describe " + id,
            cluster ->
                Cluster.await(
                    "the markers are written",
                    () -> cluster.send(coordinator(cluster), request, 0),
                    response -> !state(response).startsWith("Prepare")));
    open = state(description).equals("Ongoing");
    if (!open) {
      written.clear();
    }
  }

  private static String state(JsonNode description) {
    return description.findPath("transactionState").asText();
  }

  private JsonNode send(String action, int version, LongFunction<ApiMessage> request) {
    return comparison.check(
        "%s, v%d, %s".formatted(action, version, id),
        cluster ->
            cluster.send(
                coordinator(cluster),
                request.apply(cluster.normalizer().producerId(producer.id())),
                version));
  }

  private int coordinator(Cluster cluster) {
    return cluster.coordinator(CoordinatorType.TRANSACTION, id);
  }
}
