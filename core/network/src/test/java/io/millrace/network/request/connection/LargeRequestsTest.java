package io.millrace.network.request.connection;

import static io.millrace.network.request.connection.WireStage.frame;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.network.request.connection.WireStage.Client;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopicCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.junit.jupiter.api.Test;

/// Large requests that are decoded, handled and encoded away from the loop.
class LargeRequestsTest {

  private static final short VERSION = 12;
  private static final int TOPICS = 2_000;

  /// What workers have yet to do.
  private final List<Runnable> work = new ArrayList<>();

  private final WireStage stage =
      new WireStage(
          1,
          ApiTable.builder()
              .serve(
                  ApiKeys.API_VERSIONS, (_, _, out) -> out.respond(new ApiVersionsResponseData()))
              .serve(ApiKeys.METADATA, new Echo(work::add))
              .build());

  /// Answers with the names that it is asked for.
  private record Echo(Executor workers) implements ApiHandler<MetadataRequestData> {

    @Override
    public Executor largeRequests(Request request) {
      return workers;
    }

    @Override
    public void handle(Request request, MetadataRequestData body, Responder out) {
      MetadataResponseTopicCollection topics = new MetadataResponseTopicCollection();
      body.topics().forEach(topic -> topics.add(new MetadataResponseTopic().setName(topic.name())));
      out.respond(new MetadataResponseData().setTopics(topics));
    }
  }

  private static byte[] metadata(int correlationId, int topics) {
    return frame(
        ApiKeys.METADATA,
        VERSION,
        correlationId,
        new MetadataRequestData()
            .setTopics(
                IntStream.range(0, topics)
                    .mapToObj(i -> new MetadataRequestTopic().setName("a-long-name-" + i))
                    .toList()));
  }

  private void finishWork() {
    work.forEach(Runnable::run);
    work.clear();
  }

  @Test
  void othersAreServedMeanwhile() {
    Client large = stage.connect();
    Client small = stage.connect();

    large.send(metadata(1, TOPICS), metadata(2, 1));
    stage.until(() -> !work.isEmpty());
    small.send(frame(ApiKeys.API_VERSIONS, 0, 1, new ApiVersionsRequestData()));
    stage.until(() -> !small.frames.isEmpty());

    assertThat(large.frames).isEmpty();
    finishWork();
    stage.until(() -> large.frames.size() == 2);
    assertThat(large.answered()).containsExactly(1, 2);
    ByteBuffer answer = large.frames.getFirst();
    answer.position(5); // The correlation id, and no tagged fields.
    MetadataResponseData read = new MetadataResponseData(new ByteBufferAccessor(answer), VERSION);
    assertThat(read.topics()).hasSize(TOPICS);
    assertThat(answer.hasRemaining()).isFalse();
  }

  @Test
  void aLargeRequestThatBreaksTheProtocolCostsItsConnection() {
    Client client = stage.connect();
    byte[] broken = metadata(1, TOPICS);
    Arrays.fill(broken, broken.length / 2, broken.length, (byte) -1);

    client.send(broken);
    stage.until(() -> !work.isEmpty());
    finishWork();

    stage.until(() -> client.closed);
    assertThat(client.frames).isEmpty();
  }
}
