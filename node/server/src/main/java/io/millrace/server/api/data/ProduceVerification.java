package io.millrace.server.api.data;

import io.millrace.coordination.shard.TransactionVerifier;
import io.millrace.log.format.BatchHeader;
import io.millrace.network.request.connection.Pause;
import io.millrace.network.request.connection.WireConnection;
import io.millrace.network.request.wire.WireReader;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.Verification;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Verifies that partitions take part in a transaction before its first batch is stored (KIP-890).
///
/// A request is looked through once. Where a partition is new to the transaction, the request waits
/// until the transaction's coordinator has answered. Further batches go straight to the log, which
/// knows the transaction by then.
public final class ProduceVerification {

  static final short FIRST_THAT_ADDS = 12;

  private final TransactionVerifier coordinators;
  private final BooleanSupplier verifies;
  private final Consumer<WireConnection> onNoCoordinator;

  /// @param verifies `transaction.partition.verification.enable`: whether partitions that a client
  ///   says to have added are asked for
  /// @param onNoCoordinator creates the transaction log if it is missing. A producer that arrives
  ///   from a linked cluster writes without FindCoordinator, and would otherwise retry forever.
  public ProduceVerification(
      TransactionVerifier coordinators,
      BooleanSupplier verifies,
      Consumer<WireConnection> onNoCoordinator) {
    this.onNoCoordinator = onNoCoordinator;
    this.coordinators = coordinators;
    this.verifies = verifies;
  }

  /// Partitions that must be verified, with the tokens for it.
  private static final class Found {
    long producerId = -1;
    short epoch;
    final Map<Partition, Object> tokens = new LinkedHashMap<>();
  }

  /// Begins to verify the partitions that are new to the request's transaction.
  ///
  /// @param in before the request's topics; stays there
  /// @return whether the request has to wait for its coordinator
  boolean begin(
      WireConnection connection,
      ProduceProgress progress,
      String transactionalId,
      short version,
      ClusterTopics topics,
      WireReader in) {
    ProduceRefusals refusals = new ProduceRefusals(version);
    boolean adds = version >= FIRST_THAT_ADDS;
    WireReader reader = new WireReader().reset(in.bytes(), in.position(), in.remaining());
    Found found = find(reader, version, adds, topics, refusals);
    if (found.tokens.isEmpty()) {
      progress.verified(refusals);
      return false;
    }
    if (!adds && !verifies.getAsBoolean()) {
      found.tokens.forEach(
          (partition, token) -> partition.appends().confirm(found.producerId, token));
      progress.verified(refusals);
      return false;
    }
    progress.awaitCoordinator();
    connection.pauses().hold(Pause.COORDINATOR);
    List<TopicPartition> partitions = new ArrayList<>();
    found.tokens.keySet().forEach(partition -> partitions.add(partition.topicPartition()));
    coordinators.verify(
        transactionalId,
        found.producerId,
        found.epoch,
        partitions,
        adds,
        errors ->
            connection
                .context()
                .mailbox()
                .post(() -> {
                  if (errors.containsValue(Errors.COORDINATOR_NOT_AVAILABLE)) {
                    onNoCoordinator.accept(connection);
                  }
                  finish(found, errors, refusals);
                  progress.verified(refusals);
                  connection.pauses().release(Pause.COORDINATOR);
                }));
    return true;
  }

  private static void finish(
      Found found, Map<TopicPartition, Errors> errors, ProduceRefusals refusals) {
    found.tokens.forEach((partition, token) -> {
      Errors error = errors.getOrDefault(partition.topicPartition(), Errors.NONE);
      if (error == Errors.NONE) {
        partition.appends().confirm(found.producerId, token);
      } else {
        refusals.add(partition, error);
      }
    });
  }

  private static Found find(
      WireReader in, short version, boolean adds, ClusterTopics topics, ProduceRefusals refusals) {
    boolean flexible = version >= ProduceHandler.FIRST_FLEXIBLE_VERSION;
    Found found = new Found();
    for (int t = in.arrayLength(flexible, 5); t > 0; t--) {
      HostedTopic topic;
      if (version >= ProduceHandler.FIRST_TOPIC_ID_VERSION) {
        topic = topics.hosted().topic(in.uuid());
      } else {
        String name = in.nullableString(flexible);
        topic = name == null ? null : topics.hosted().topic(name);
      }
      for (int p = in.arrayLength(flexible, 5); p > 0; p--) {
        int index = in.int32();
        int length = in.length(flexible, 4);
        int at = in.position();
        in.skip(Math.max(0, length));
        if (flexible) {
          in.skipTaggedFields();
        }
        verify(
            topic == null ? null : topic.partition(index),
            in.bytes(),
            at,
            length,
            adds,
            found,
            refusals);
      }
      if (flexible) {
        in.skipTaggedFields();
      }
    }
    return found;
  }

  /// What else may be wrong with the batch is found when it is appended.
  private static void verify(
      @Nullable Partition partition,
      ByteBuffer bytes,
      int at,
      int length,
      boolean adds,
      Found found,
      ProduceRefusals refusals) {
    if (partition == null
        || length < BatchHeader.SIZE
        || BatchHeader.magic(bytes, at) != 2
        || !BatchHeader.isTransactional(bytes, at)) {
      return;
    }
    long producerId = BatchHeader.producerId(bytes, at);
    short epoch = BatchHeader.producerEpoch(bytes, at);
    if (found.producerId >= 0 && found.producerId != producerId) {
      refusals.add(partition, Errors.INVALID_PRODUCER_ID_MAPPING);
      return;
    }
    found.producerId = producerId;
    found.epoch = epoch;
    Verification verification =
        partition
            .appends()
            .beginVerification(
                producerId, epoch, BatchHeader.baseSequence(bytes, at), adds, new Object());
    Object token = verification.token();
    if (token != null) {
      found.tokens.put(partition, token);
    }
  }
}
