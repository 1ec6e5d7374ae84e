package io.millrace.server.api.transaction;

import io.millrace.coordination.transaction.MarkerWriter.Marker;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.security.Authorization.Refusal;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.jspecify.annotations.Nullable;

/// WriteTxnMarkers: a transaction's coordinator, or an administrator who ends one that hangs
/// (KIP-664), tells partitions how it ended.
record WriteTxnMarkersHandler(Transactions transactions)
    implements ApiHandler<WriteTxnMarkersRequestData> {

  /// The last marker is acknowledged on a connection loop. A response for more partitions is
  /// encoded on the service loop that has handled its request.
  private static final int MAX_PARTITIONS_ON_LOOP = 256;

  @Override
  public void handle(Request request, WriteTxnMarkersRequestData body, Responder out) {
    if (!transactions
        .authorization()
        .allowsOnCluster(request.caller(), AclOperation.ALTER, Refusal.QUIET)) {
      transactions.authorization().requireOnCluster(request.caller(), AclOperation.CLUSTER_ACTION);
    }
    WriteTxnMarkersResponseData response = new WriteTxnMarkersResponseData();
    List<CompletableFuture<?>> written = new ArrayList<>();
    for (WritableTxnMarker marker : body.markers()) {
      WritableTxnMarkerResult result =
          new WritableTxnMarkerResult().setProducerId(marker.producerId());
      response.markers().add(result);
      for (WritableTxnMarkerTopic topic : marker.topics()) {
        WritableTxnMarkerTopicResult ofTopic =
            new WritableTxnMarkerTopicResult().setName(topic.name());
        result.topics().add(ofTopic);
        for (int index : new LinkedHashSet<>(topic.partitionIndexes())) {
          WritableTxnMarkerPartitionResult ofPartition =
              new WritableTxnMarkerPartitionResult().setPartitionIndex(index);
          ofTopic.partitions().add(ofPartition);
          written.add(write(marker, new TopicPartition(topic.name(), index), ofPartition));
        }
      }
    }
    Executor encoder =
        written.size() > MAX_PARTITIONS_ON_LOOP ? request.connection().loop() : Runnable::run;
    CompletableFuture.allOf(written.toArray(CompletableFuture[]::new))
        .thenRunAsync(() -> out.respond(response), encoder);
  }

  private CompletableFuture<?> write(
      WritableTxnMarker marker, TopicPartition partition, WritableTxnMarkerPartitionResult result) {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    transactions
        .markers()
        .write(
            partition,
            new Marker(
                marker.producerId(),
                marker.producerEpoch(),
                marker.coordinatorEpoch(),
                marker.transactionResult(),
                marker.transactionVersion()),
            error -> {
              result.setErrorCode(error.code());
              done.complete(null);
            });
    return done;
  }
}
