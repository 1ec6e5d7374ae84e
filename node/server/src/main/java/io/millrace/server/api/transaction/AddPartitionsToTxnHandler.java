package io.millrace.server.api.transaction;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.common.TransactionVersion;

/// AddPartitionsToTxn: up to version 3 a client adds partitions to its transaction; from 4 on
/// brokers do, for several transactions at a time, or ask whether partitions take part (KIP-890).
record AddPartitionsToTxnHandler(Transactions transactions)
    implements ApiHandler<AddPartitionsToTxnRequestData> {

  private static final int FIRST_OF_BROKERS = 4;
  private static final int FIRST_WITH_FENCED = 2;

  @Override
  public void handle(Request request, AddPartitionsToTxnRequestData body, Responder out) {
    if (request.version() < FIRST_OF_BROKERS) {
      String id = body.v3AndBelowTransactionalId();
      answer(
              request,
              new AddPartitionsToTxnTransaction()
                  .setTransactionalId(id)
                  .setProducerId(body.v3AndBelowProducerId())
                  .setProducerEpoch(body.v3AndBelowProducerEpoch())
                  .setTopics(body.v3AndBelowTopics()))
          .thenAccept(results ->
              out.respond(
                  new AddPartitionsToTxnResponseData().setResultsByTopicV3AndBelow(results)));
      return;
    }
    transactions.authorization().requireOnCluster(request.caller(), AclOperation.CLUSTER_ACTION);
    AddPartitionsToTxnResponseData response = new AddPartitionsToTxnResponseData();
    List<CompletableFuture<?>> answers = new ArrayList<>();
    for (AddPartitionsToTxnTransaction transaction : body.transactions()) {
      AddPartitionsToTxnResult result =
          new AddPartitionsToTxnResult().setTransactionalId(transaction.transactionalId());
      response.resultsByTransaction().add(result);
      answers.add(answer(request, transaction).thenAccept(result::setTopicResults));
    }
    CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
        .thenRun(() -> out.respond(response));
  }

  private CompletableFuture<AddPartitionsToTxnTopicResultCollection> answer(
      Request request, AddPartitionsToTxnTransaction transaction) {
    List<TopicPartition> partitions = new ArrayList<>();
    for (AddPartitionsToTxnTopic topic : transaction.topics()) {
      topic.partitions().forEach(index -> partitions.add(new TopicPartition(topic.name(), index)));
    }
    boolean fromClient = request.version() < FIRST_OF_BROKERS;
    if (fromClient
        && !transactions.allows(request, AclOperation.WRITE, transaction.transactionalId())) {
      Map<TopicPartition, Errors> errors =
          all(partitions, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
      return CompletableFuture.completedFuture(results(request, partitions, errors));
    }
    Map<TopicPartition, Errors> refused = refused(request, partitions);
    if (!refused.isEmpty()) {
      return CompletableFuture.completedFuture(results(request, partitions, refused));
    }
    if (transaction.verifyOnly()) {
      return transactions
          .coordinator()
          .verify(
              transaction.transactionalId(),
              transaction.producerId(),
              transaction.producerEpoch(),
              partitions)
          .thenApply(errors -> results(request, partitions, errors));
    }
    return transactions
        .coordinator()
        .add(
            transaction.transactionalId(),
            transaction.producerId(),
            transaction.producerEpoch(),
            partitions,
            fromClient ? TransactionVersion.TV_0 : TransactionVersion.TV_2)
        .thenApply(error -> results(request, partitions, all(partitions, error)));
  }

  private static Map<TopicPartition, Errors> all(List<TopicPartition> partitions, Errors error) {
    Map<TopicPartition, Errors> errors = new LinkedHashMap<>();
    partitions.forEach(partition -> errors.put(partition, error));
    return errors;
  }

  /// All or none are added: one that cannot be says why, the others that nothing was tried.
  ///
  /// Clients may never add an internal topic, whatever their rights: the transaction's markers
  /// would be written into a coordinator's own log. Brokers add `__consumer_offsets` for
  /// TxnOffsetCommit.
  private Map<TopicPartition, Errors> refused(Request request, List<TopicPartition> partitions) {
    boolean fromClient = request.version() < FIRST_OF_BROKERS;
    Map<TopicPartition, Errors> refused = new LinkedHashMap<>();
    for (TopicPartition partition : partitions) {
      TopicImage topic = transactions.cluster().image().topics().getTopic(partition.topic());
      if (fromClient
          && (Topic.isInternal(partition.topic())
              || !transactions
                  .authorization()
                  .allows(
                      request.caller(),
                      AclOperation.WRITE,
                      ResourceType.TOPIC,
                      partition.topic()))) {
        refused.put(partition, Errors.TOPIC_AUTHORIZATION_FAILED);
      } else if (topic == null || !topic.partitions().containsKey(partition.partition())) {
        refused.put(partition, Errors.UNKNOWN_TOPIC_OR_PARTITION);
      }
    }
    if (!refused.isEmpty()) {
      partitions.forEach(
          partition -> refused.putIfAbsent(partition, Errors.OPERATION_NOT_ATTEMPTED));
    }
    return refused;
  }

  private static AddPartitionsToTxnTopicResultCollection results(
      Request request, List<TopicPartition> partitions, Map<TopicPartition, Errors> errors) {
    AddPartitionsToTxnTopicResultCollection results = new AddPartitionsToTxnTopicResultCollection();
    for (TopicPartition partition : partitions) {
      AddPartitionsToTxnTopicResult topic = results.find(partition.topic());
      if (topic == null) {
        topic = new AddPartitionsToTxnTopicResult().setName(partition.topic());
        results.add(topic);
      }
      topic
          .resultsByPartition()
          .add(
              new AddPartitionsToTxnPartitionResult()
                  .setPartitionIndex(partition.partition())
                  .setPartitionErrorCode(
                      Transactions.code(
                          errors.getOrDefault(partition, Errors.NONE),
                          request,
                          FIRST_WITH_FENCED)));
    }
    return results;
  }
}
