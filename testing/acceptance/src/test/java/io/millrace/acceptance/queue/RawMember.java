package io.millrace.acceptance.queue;

import io.millrace.acceptance.wire.Connection;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;

/// A share session in version 1, whose requests a test writes by hand.
final class RawMember implements AutoCloseable {
  private static final short VERSION = 1;

  int epoch;

  private final String member = Uuid.randomUuid().toString();
  private final JobQueue queue;
  private final Uuid topicId;
  private final Connection connection;

  RawMember(JobQueue queue) throws IOException {
    this.queue = queue;
    this.topicId = queue.clients().describe(queue.topic()).topicId();
    this.connection = new Connection(queue.clients().bootstrap());
  }

  /// Returns whether records were acquired.
  boolean fetch() throws IOException {
    var topic = new ShareFetchRequestData.FetchTopic().setTopicId(topicId);
    topic.partitions().add(new ShareFetchRequestData.FetchPartition());
    var request =
        new ShareFetchRequestData()
            .setGroupId(queue.group())
            .setMemberId(member)
            .setShareSessionEpoch(epoch++)
            .setMaxWaitMs(100)
            .setMaxRecords(10)
            .setBatchSize(10);
    request.topics().add(topic);
    var response = (ShareFetchResponseData) call(new ShareFetchRequest(request, VERSION));
    return response.responses().stream()
        .anyMatch(it -> !it.partitions().getFirst().acquiredRecords().isEmpty());
  }

  /// Returns the error of the request, or else of its partition.
  Errors acknowledge(long first, long last, int... types) throws IOException {
    var batch =
        new ShareAcknowledgeRequestData.AcknowledgementBatch()
            .setFirstOffset(first)
            .setLastOffset(last)
            .setAcknowledgeTypes(IntStream.of(types).mapToObj(it -> (byte) it).toList());
    var topic = new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(topicId);
    topic
        .partitions()
        .add(
            new ShareAcknowledgeRequestData.AcknowledgePartition()
                .setAcknowledgementBatches(List.of(batch)));
    var request =
        new ShareAcknowledgeRequestData()
            .setGroupId(queue.group())
            .setMemberId(member)
            .setShareSessionEpoch(epoch++);
    request.topics().add(topic);
    var response =
        (ShareAcknowledgeResponseData) call(new ShareAcknowledgeRequest(request, VERSION));
    return Errors.forCode(
        response.errorCode() != 0
            ? response.errorCode()
            : response.responses().find(topicId).partitions().getFirst().errorCode());
  }

  private ApiMessage call(AbstractRequest request) throws IOException {
    connection.send(request, 1);
    return connection.receive(request.apiKey(), VERSION, 1).data();
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
