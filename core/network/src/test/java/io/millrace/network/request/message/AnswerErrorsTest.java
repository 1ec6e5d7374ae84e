package io.millrace.network.request.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.network.request.traffic.ApiTraffic;
import io.millrace.network.request.traffic.LoopTraffic;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class AnswerErrorsTest {

  private static long count(ApiKeys api, ApiMessage answer, Errors error) {
    LoopTraffic traffic = new LoopTraffic();
    traffic.onRequest(api.id, (short) 0, 0);
    AnswerErrors.count(api.id, answer, traffic);
    ApiTraffic figures = Objects.requireNonNull(traffic.of(api));
    return figures.errors(error);
  }

  @Test
  void findsTheErrorOfAWholeAnswer() {
    HeartbeatResponseData answer =
        new HeartbeatResponseData().setErrorCode(Errors.REBALANCE_IN_PROGRESS.code());

    assertThat(count(ApiKeys.HEARTBEAT, answer, Errors.REBALANCE_IN_PROGRESS)).isEqualTo(1);
    assertThat(count(ApiKeys.HEARTBEAT, answer, Errors.NONE)).isZero();
  }

  /// Counting resolves the getters of a response and of all its parts.
  @ParameterizedTest
  @MethodSource("apisWithAVersion")
  void resolvesTheGettersOfEveryResponse(ApiKeys api) throws Exception {
    ApiMessage response = api.messageType.newResponse();
    boolean hasError =
        Stream.of(api.messageType.responseSchemas())
            .anyMatch(schema -> schema != null && schema.get("error_code") != null);
    if (hasError) {
      response
          .getClass()
          .getMethod("setErrorCode", short.class)
          .invoke(response, Errors.INVALID_REQUEST.code());
    }

    assertThat(count(api, response, Errors.INVALID_REQUEST)).isEqualTo(hasError ? 1 : 0);
  }

  static Stream<ApiKeys> apisWithAVersion() {
    return Stream.of(ApiKeys.values()).filter(ApiKeys::hasValidVersion);
  }

  @Test
  void findsThoseOfPartitions() {
    OffsetCommitResponsePartition bad =
        new OffsetCommitResponsePartition().setErrorCode(Errors.ILLEGAL_GENERATION.code());
    OffsetCommitResponseData answer =
        new OffsetCommitResponseData()
            .setTopics(
                List.of(
                    new OffsetCommitResponseTopic()
                        .setPartitions(List.of(bad, bad, new OffsetCommitResponsePartition()))));

    assertThat(count(ApiKeys.OFFSET_COMMIT, answer, Errors.ILLEGAL_GENERATION)).isEqualTo(2);
  }

  @Test
  void findsThoseInKafkasOwnCollections() {
    CreateTopicsResponseData answer = new CreateTopicsResponseData();
    answer
        .topics()
        .add(
            new CreatableTopicResult()
                .setName("orders")
                .setErrorCode(Errors.TOPIC_ALREADY_EXISTS.code()));

    assertThat(count(ApiKeys.CREATE_TOPICS, answer, Errors.TOPIC_ALREADY_EXISTS)).isEqualTo(1);
  }
}
