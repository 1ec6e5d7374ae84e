package io.millrace.benchmark.floor;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/// The topics, and the requests by which rows make, await and delete them.
final class FloorTopics {
  private final Path directory;
  private final Map<Uuid, List<FloorLog>> topics = new HashMap<>();

  FloorTopics(Path directory) {
    this.directory = directory;
  }

  FloorLog log(Uuid topic, int partition) {
    return Objects.requireNonNull(topics.get(topic), "no such topic").get(partition);
  }

  /// The answer to a request that is not measured, without its size.
  ByteBuffer answer(ByteBuffer frame) throws IOException {
    RequestHeader header = RequestHeader.parse(frame);
    ApiMessage request = ApiMessageType.fromApiKey(header.apiKey().id).newRequest();
    request.read(new ByteBufferAccessor(frame), header.apiVersion());
    ApiMessage answer =
        switch (request) {
          case MetadataRequestData _ -> metadata();
          case CreateTopicsRequestData create -> create(create.topics().iterator().next());
          case DeleteTopicsRequestData delete -> delete(delete.topics().getFirst().topicId());
          // It names no partition that does not serve.
          case ListOffsetsRequestData _ ->
              new ListOffsetsResponseData().setTopics(List.of(new ListOffsetsTopicResponse()));
          default -> throw new IOException("the floor does not know " + header.apiKey());
        };
    ResponseHeader head = header.toResponseHeader();
    return RequestUtils.serialize(head.data(), head.headerVersion(), answer, header.apiVersion());
  }

  private static ApiMessage metadata() {
    MetadataResponseData answer = new MetadataResponseData().setClusterId("floor");
    answer.brokers().add(new MetadataResponseBroker());
    return answer;
  }

  private ApiMessage create(CreatableTopic topic) throws IOException {
    List<FloorLog> logs = new ArrayList<>();
    for (int i = 0; i < topic.numPartitions(); i++) {
      logs.add(new FloorLog(Files.createTempFile(directory, null, null)));
    }
    Uuid id = Uuid.randomUuid();
    topics.put(id, logs);
    CreateTopicsResponseData answer = new CreateTopicsResponseData();
    answer.topics().add(new CreatableTopicResult().setTopicId(id));
    return answer;
  }

  private ApiMessage delete(Uuid id) throws IOException {
    for (FloorLog log : Objects.requireNonNull(topics.remove(id), "no such topic")) {
      log.file().close();
    }
    DeleteTopicsResponseData answer = new DeleteTopicsResponseData();
    answer.responses().add(new DeletableTopicResult());
    return answer;
  }
}
