package io.millrace.server.api.data;

import io.millrace.log.producer.ActiveProducer;
import io.millrace.network.limits.AnswerMeter;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.PartitionQuery;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/// DescribeProducers, version 0: the producers that replicas here remember, followers too
/// (KIP-664).
///
/// `kafka-transactions find-hanging --broker-id` asks one broker about all partitions that it
/// hosts.
public record DescribeProducersHandler(ClusterTopics topics, Authorization authorization)
    implements ApiHandler<DescribeProducersRequestData> {

  @Override
  public void handle(Request request, DescribeProducersRequestData body, Responder out) {
    DescribeProducersResponseData response = new DescribeProducersResponseData();
    AnswerMeter meter = new AnswerMeter(request.version());
    Set<TopicPartition> seen = new HashSet<>();
    for (TopicRequest topic : body.topics()) {
      TopicResponse result = new TopicResponse().setName(topic.name());
      for (int index : topic.partitionIndexes()) {
        if (seen.add(new TopicPartition(topic.name(), index))) {
          PartitionResponse described = describe(request.caller(), topic.name(), index);
          meter.add(described);
          result.partitions().add(described);
        }
      }
      response.topics().add(result);
    }
    out.respond(response);
  }

  private PartitionResponse describe(Caller caller, String topic, int index) {
    PartitionResponse answer = new PartitionResponse().setPartitionIndex(index);
    if (!Topic.isValid(topic)) {
      return answer.setErrorCode(Errors.INVALID_TOPIC_EXCEPTION.code());
    }
    if (!authorization.allows(caller, AclOperation.READ, ResourceType.TOPIC, topic)) {
      return answer.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }
    HostedTopic hosted = topics.hosted().topic(topic);
    Partition partition = hosted == null ? null : hosted.partition(index);
    if (partition == null) {
      return answer.setErrorCode(topics.absent(topic, index).code());
    }
    PartitionQuery result =
        partition.queryAnyReplica(
            -1,
            (log, _) -> {
              for (ActiveProducer producer : log.producers().activeProducers()) {
                answer
                    .activeProducers()
                    .add(
                        new ProducerState()
                            .setProducerId(producer.producerId())
                            .setProducerEpoch(producer.producerEpoch())
                            .setLastSequence(producer.lastSequence())
                            .setLastTimestamp(producer.lastTimestampMs())
                            .setCoordinatorEpoch(producer.coordinatorEpoch())
                            .setCurrentTxnStartOffset(producer.currentTxnStartOffset()));
              }
            });
    return answer.setErrorCode(result.error().code());
  }
}
