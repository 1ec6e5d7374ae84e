package io.millrace.simulation.operator;

import io.millrace.admin.health.HealthReport;
import io.millrace.admin.health.ProblemKind;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.Site;
import io.millrace.simulation.model.ClusterView;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.Errors;

/// The step `txn abort --hanging` of a metadata restore. It runs only if the restored metadata does
/// not list the coordinators' logs, so that any other hanging transaction fails the run.
public record HangingTransactionAbort(Site site) {

  public void applyTo(ClusterView view) {
    if (view.health().problems().stream().noneMatch(HangingTransactionAbort::isUnlistedState)) {
      return;
    }
    view.logs()
        .forEach((partition, log) -> {
          if (!log.stable()) {
            producers(partition).stream()
                .filter(it -> it.currentTxnStartOffset() >= 0 && !hasCoordinator(it))
                .forEach(it -> abort(partition, it));
          }
        });
  }

  private static boolean isUnlistedState(HealthReport.Entry problem) {
    return problem.kind().equals(ProblemKind.LOG_UNLISTED.id())
        && problem.partitions().stream()
            .anyMatch(it -> it.topic().equals(Topic.TRANSACTION_STATE_TOPIC_NAME));
  }

  private List<ProducerState> producers(TopicPartition partition) {
    var request = new DescribeProducersRequestData();
    request
        .topics()
        .add(
            new TopicRequest()
                .setName(partition.topic())
                .setPartitionIndexes(List.of(partition.partition())));
    var response = (DescribeProducersResponseData) site.send(site.leader(partition), request);
    return response.topics().getFirst().partitions().getFirst().activeProducers();
  }

  private boolean hasCoordinator(ProducerState producer) {
    var request =
        new ListTransactionsRequestData().setProducerIdFilters(List.of(producer.producerId()));
    return site.cluster.nodes().stream()
        .filter(SimulatedNode::isReady)
        .anyMatch(node -> {
          var response = (ListTransactionsResponseData) site.send(node, request);
          Errors.forCode(response.errorCode()).maybeThrow();
          return !response.transactionStates().isEmpty();
        });
  }

  private void abort(TopicPartition partition, ProducerState producer) {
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
    Call.error(site.send(site.leader(partition), request)).maybeThrow();
  }
}
