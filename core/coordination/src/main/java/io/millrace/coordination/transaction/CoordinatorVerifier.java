package io.millrace.coordination.transaction;

import io.millrace.coordination.shard.TransactionVerifier;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.Peers;
import io.millrace.peer.ResponseHandler;
import io.millrace.replication.region.RegionRoutes;
import io.millrace.runtime.EventLoop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransactionCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.TransactionVersion;

/// Asks the transactions' coordinators, wherever they are: this node's own at once, others by
/// AddPartitionsToTxn.
public final class CoordinatorVerifier implements TransactionVerifier, AutoCloseable {

  private static final int TIMEOUT_MS = 5_000;

  private final int nodeId;
  private final SpreadConnections links;
  private final Supplier<MetadataImage> image;
  private final TransactionCoordinator own;

  /// @param interBrokerListener `inter.broker.listener.name`
  /// @param loops where other nodes are asked
  public CoordinatorVerifier(
      Peers peers,
      RegionRoutes routes,
      int nodeId,
      List<EventLoop> loops,
      Supplier<MetadataImage> image,
      TransactionCoordinator own) {
    this.nodeId = nodeId;
    this.image = image;
    this.own = own;
    // The client id stays as it was released: other brokers show it in their logs.
    this.links =
        new SpreadConnections(peers, routes, loops, "transaction-enrolments-" + nodeId, image);
  }

  @Override
  public void verify(
      String transactionalId,
      long producerId,
      short producerEpoch,
      List<TopicPartition> partitions,
      boolean adds,
      Consumer<Map<TopicPartition, Errors>> then) {
    TopicPartition shard = own.shardOf(transactionalId);
    TopicImage topic = image.get().topics().getTopic(shard.topic());
    PartitionRegistration led = topic == null ? null : topic.partitions().get(shard.partition());
    if (led == null || led.leader < 0) {
      then.accept(all(partitions, Errors.COORDINATOR_NOT_AVAILABLE));
    } else if (led.leader != nodeId) {
      links
          .loopOf(led.leader)
          .execute(() ->
              ask(led.leader, transactionalId, producerId, producerEpoch, partitions, adds, then));
    } else if (adds) {
      own.add(transactionalId, producerId, producerEpoch, partitions, TransactionVersion.TV_2)
          .thenAccept(error -> then.accept(all(partitions, seenByProducers(error))));
    } else {
      own.verify(transactionalId, producerId, producerEpoch, partitions)
          .thenAccept(errors -> {
            errors.replaceAll((_, error) -> seenByProducers(error));
            then.accept(errors);
          });
    }
  }

  private static Map<TopicPartition, Errors> all(List<TopicPartition> partitions, Errors error) {
    Map<TopicPartition, Errors> errors = new LinkedHashMap<>();
    if (error != Errors.NONE) {
      partitions.forEach(partition -> errors.put(partition, error));
    }
    return errors;
  }

  /// A producer that writes expects another word for it than one that speaks to its coordinator.
  private static Errors seenByProducers(Errors error) {
    return error == Errors.PRODUCER_FENCED ? Errors.INVALID_PRODUCER_EPOCH : error;
  }

  private void ask(
      int broker,
      String transactionalId,
      long producerId,
      short producerEpoch,
      List<TopicPartition> partitions,
      boolean adds,
      Consumer<Map<TopicPartition, Errors>> then) {
    AddPartitionsToTxnTopicCollection topics = new AddPartitionsToTxnTopicCollection();
    for (TopicPartition partition : partitions) {
      AddPartitionsToTxnTopic topic = topics.find(partition.topic());
      if (topic == null) {
        topic = new AddPartitionsToTxnTopic().setName(partition.topic());
        topics.add(topic);
      }
      topic.partitions().add(partition.partition());
    }
    AddPartitionsToTxnTransactionCollection transactions =
        new AddPartitionsToTxnTransactionCollection();
    transactions.add(
        new AddPartitionsToTxnTransaction()
            .setTransactionalId(transactionalId)
            .setProducerId(producerId)
            .setProducerEpoch(producerEpoch)
            .setVerifyOnly(!adds)
            .setTopics(topics));
    links.send(
        broker,
        PeerRequest.of(AddPartitionsToTxnRequest.Builder.forBroker(transactions)),
        TIMEOUT_MS,
        ResponseHandler.parsed(
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            message -> then.accept(errors(partitions, (AddPartitionsToTxnResponseData) message)),
            _ -> then.accept(all(partitions, Errors.NETWORK_EXCEPTION))));
  }

  private static Map<TopicPartition, Errors> errors(
      List<TopicPartition> partitions, AddPartitionsToTxnResponseData response) {
    if (response.errorCode() != Errors.NONE.code()) {
      return all(partitions, Errors.forCode(response.errorCode()));
    }
    Map<TopicPartition, Errors> errors = new LinkedHashMap<>();
    for (var transaction : response.resultsByTransaction()) {
      for (var topic : transaction.topicResults()) {
        for (var partition : topic.resultsByPartition()) {
          Errors error = Errors.forCode(partition.partitionErrorCode());
          if (error != Errors.NONE) {
            errors.put(
                new TopicPartition(topic.name(), partition.partitionIndex()),
                seenByProducers(error));
          }
        }
      }
    }
    return errors;
  }

  @Override
  public void close() {
    links.close();
  }
}
