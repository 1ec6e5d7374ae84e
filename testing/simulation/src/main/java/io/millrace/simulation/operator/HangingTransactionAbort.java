package io.millrace.simulation.operator;

import io.millrace.simulation.client.Requests;
import io.millrace.simulation.model.ClusterView;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;

/// The remedy `txn abort --hanging`. It runs only if `health` names it, so that any other hanging
/// transaction fails the run.
public record HangingTransactionAbort(ClusterAccess site) {

  public void applyTo(ClusterView view) {
    if (view.health().problems().stream()
        .noneMatch(it -> it.remedy().contains("txn abort --hanging --execute"))) {
      return;
    }
    var metadata = site.metadata(MetadataRequest.Builder.allTopics());
    for (var topic : metadata.topics()) {
      for (var listed : topic.partitions()) {
        var partition = new TopicPartition(topic.name(), listed.partitionIndex());
        producers(listed.leaderId(), partition).stream()
            .filter(it -> it.currentTxnStartOffset() >= 0 && !hasCoordinator(metadata, it))
            .forEach(it -> abort(listed.leaderId(), partition, it));
      }
    }
  }

  private List<ProducerState> producers(int leader, TopicPartition partition) {
    var request = new DescribeProducersRequestData();
    request
        .topics()
        .add(
            new TopicRequest()
                .setName(partition.topic())
                .setPartitionIndexes(List.of(partition.partition())));
    var response = (DescribeProducersResponseData) site.send(leader, request);
    return response.topics().getFirst().partitions().getFirst().activeProducers();
  }

  private boolean hasCoordinator(MetadataResponseData metadata, ProducerState producer) {
    var request =
        new ListTransactionsRequestData().setProducerIdFilters(List.of(producer.producerId()));
    return metadata.brokers().stream()
        .anyMatch(node -> {
          var response = (ListTransactionsResponseData) site.send(node.nodeId(), request);
          Errors.forCode(response.errorCode()).maybeThrow();
          return !response.transactionStates().isEmpty();
        });
  }

  private void abort(int leader, TopicPartition partition, ProducerState producer) {
    var topic =
        new WritableTxnMarkerTopic()
            .setName(partition.topic())
            .setPartitionIndexes(List.of(partition.partition()));
    var marker =
        new WritableTxnMarker()
            .setProducerId(producer.producerId())
            .setProducerEpoch((short) producer.producerEpoch())
            .setCoordinatorEpoch(Math.max(0, producer.coordinatorEpoch()))
            .setTransactionResult(false)
            .setTopics(List.of(topic));
    var request = new WriteTxnMarkersRequestData().setMarkers(List.of(marker));
    Requests.error(site.send(leader, request)).maybeThrow();
  }
}
