package io.millrace.network.request.connection;

import static io.millrace.network.request.connection.WireStage.frame;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.network.quota.QuotaImages;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.connection.WireStage.Client;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/// A client over its quota is answered at once, told how long to wait, and not read for that time.
class ThrottleTest {

  private static final long SECOND = 1_000_000_000L;

  private final TestApis apis = new TestApis();
  private final WireStage stage = new WireStage(1, apis.table());
  private final QuotaImages quotas = new QuotaImages(stage.quotas);

  private Runnable busy = () -> {};

  /// A request of this many bytes, as quotas count them.
  private static byte[] produce(int id, int bytes) {
    byte[] frame = frame(ApiKeys.PRODUCE, 3, id, new ProduceRequestData().setTransactionalId(""));
    int rest = bytes - (frame.length - 4);
    return frame(
        ApiKeys.PRODUCE,
        3,
        id,
        new ProduceRequestData().setTransactionalId("x".repeat(Math.max(0, rest))));
  }

  private static byte[] versions(int id) {
    return frame(ApiKeys.API_VERSIONS, 1, id, new ApiVersionsRequestData());
  }

  private void answerAll() {
    apis.produces.forEach(TestApis.HeldAnswer::release);
    apis.produces.clear();
  }

  @Test
  void whoProducesTooMuchIsAnsweredAndThenNotRead() {
    quotas.set(null, "test", "producer_byte_rate", 1_000.0);
    Client client = stage.connect();
    Client other = stage.connect();
    client.send(produce(1, 15_000), produce(2, 100), versions(3));
    stage.until(() -> apis.produces.size() == 1);
    long from = stage.server.clock().nanos();
    answerAll();
    stage.until(() -> client.frames.size() == 1);
    assertThat(apis.throttles)
        .singleElement()
        .satisfies(ms -> assertThat(ms).isBetween(4_990, 5_000));
    var reported = stage.path.contexts().getFirst().traffic().of(ApiKeys.PRODUCE).throttleTimes();
    assertThat(reported.quantile(0.5)).isBetween(4.5e6, 5.5e6);
    stage.pass(4_900);
    assertThat(apis.produces).as("read in the meantime").isEmpty();
    stage.until(() -> apis.produces.size() == 1);
    assertThat(stage.server.clock().nanos() - from).isBetween(49 * SECOND / 10, 51 * SECOND / 10);
    answerAll();
    assertThat(other.closed).isFalse();
  }

  @Test
  void throttledRequestsAreHandledLongAfterTheirClientHasDisconnected() {
    quotas.set(null, "test", "producer_byte_rate", 100.0);
    Client client = stage.connect();
    client.send(produce(1, 3_000), produce(2, 3_000), produce(3, 3_000));
    stage.until(() -> apis.produces.size() == 1);
    client.close();

    stage.pass(120_000);

    assertThat(apis.produces).hasSize(3);
  }

  @Test
  void clientsWithinTheirQuotaNoticeNothing() {
    quotas.set(null, "test", "producer_byte_rate", 1_000.0);
    Client client = stage.connect();
    for (int i = 0; i < 100; i++) {
      client.send(produce(i, 100));
    }
    stage.until(() -> apis.produces.size() == 100);
    answerAll();
    stage.until(() -> client.frames.size() == 100);
    assertThat(apis.throttles).containsOnly(0);
  }

  @Test
  void aRequestThatIsHeldDoesNotWaitForTheQuota() {
    quotas.set(null, "test", "producer_byte_rate", 100.0);
    Client client = stage.connect();
    apis.early = 1;
    client.send(produce(1, 5_000));
    long from = stage.server.clock().nanos();
    stage.until(() -> apis.produces.size() == 1);
    assertThat(apis.looks).isEqualTo(2);
    assertThat(stage.server.clock().nanos() - from).isLessThan(SECOND);
    answerAll();
    stage.until(() -> client.frames.size() == 1);
    assertThat(apis.throttles.getFirst()).as("counted once").isBetween(39_000, 40_000);
  }

  @Test
  void aFetchOverTheQuotaIsEmptyAndItsBytesDoNotCount() {
    quotas.set(null, "test", "consumer_byte_rate", 1_000.0);
    Client client = stage.connect();
    apis.recordBytes = 8_000;
    client.send(fetch(1));
    stage.until(() -> client.frames.size() == 1);
    client.send(fetch(2));
    stage.until(() -> client.frames.size() == 2);
    assertThat(apis.withheld).isEqualTo(1);
    assertThat(apis.throttles.getFirst()).isZero();
    assertThat(apis.throttles.getLast()).isBetween(5_900, 6_000);
    client.send(fetch(3));
    stage.pass(5_500);
    assertThat(client.frames).hasSize(2);
    stage.until(() -> client.frames.size() == 3);
  }

  @Test
  void whatIsLargerThanAnyWindowIsGivenAndWaitedFor() {
    quotas.set(null, "test", "consumer_byte_rate", 1_000.0);
    Client client = stage.connect();
    apis.recordBytes = 20_000;
    client.send(fetch(1));
    stage.until(() -> client.frames.size() == 1);
    assertThat(apis.withheld).isZero();
    assertThat(apis.throttles).containsExactly(10_000);
  }

  /// @param work a request that keeps a thread busy for half a second, which [#busy] notes
  private void aSlowRequestIsPaidFor(ApiHandler<ApiVersionsRequestData> work) {
    WireStage slow = new WireStage(3, ApiTable.builder().serve(ApiKeys.API_VERSIONS, work).build());
    new QuotaImages(slow.quotas).set("", null, "request_percentage", 1.0);
    busy = () -> slow.busyNanos += SECOND / 2;
    Client client = slow.connect();
    client.send(versions(1), versions(2), versions(3));
    slow.until(() -> client.frames.size() >= 2);
    assertThat(client.frames.get(1).getInt(client.frames.get(1).limit() - 4))
        .as("a second at most")
        .isEqualTo(1_000);
    slow.pass(400);
    assertThat(client.frames).hasSize(2);
    slow.until(() -> client.frames.size() == 3);
  }

  @Test
  void aRequestsTimeCounts() {
    aSlowRequestIsPaidFor((_, _, out) -> {
      busy.run();
      out.respond(new ApiVersionsResponseData());
    });
  }

  @Test
  void theTimeOfWorkersCountsToo() {
    aSlowRequestIsPaidFor((request, _, out) ->
        request
            .connection()
            .counted(() -> {
              out.respond(new ApiVersionsResponseData());
              busy.run();
            })
            .run());
  }

  @Test
  void whatBrokersAskForTransactionsOfOthersIsExempt() {
    WireStage slow =
        new WireStage(
            4,
            ApiTable.builder()
                .serve(
                    ApiKeys.ADD_PARTITIONS_TO_TXN,
                    (_, _, out) -> {
                      busy.run();
                      out.respond(new AddPartitionsToTxnResponseData());
                    })
                .build());
    new QuotaImages(slow.quotas).set("", null, "request_percentage", 1.0);
    busy = () -> slow.busyNanos += SECOND;
    Client broker = slow.connect();
    byte[] ask = frame(ApiKeys.ADD_PARTITIONS_TO_TXN, 5, 1, new AddPartitionsToTxnRequestData());
    broker.send(ask, ask, ask);
    slow.pass(500);
    assertThat(broker.frames).hasSize(3);
  }

  @Test
  void theControllersDelayHoldsHereToo() {
    ApiTable table =
        ApiTable.builder()
            .serve(
                ApiKeys.CREATE_TOPICS,
                (_, _, out) -> out.respond(new CreateTopicsResponseData().setThrottleTimeMs(3_000)))
            .build();
    WireStage forwarding = new WireStage(2, table);
    Client client = forwarding.connect();
    byte[] create = frame(ApiKeys.CREATE_TOPICS, 7, 1, new CreateTopicsRequestData());
    client.send(create, create);
    forwarding.until(() -> client.frames.size() == 1);
    assertThat(client.frames.getFirst().getInt(5)).isEqualTo(3_000);
    forwarding.pass(2_900);
    assertThat(client.frames).hasSize(1);
    forwarding.until(() -> client.frames.size() == 2);
  }

  @Test
  void aThrottledClientIsNotIdleAndLeavesNoTimerBehind() {
    quotas.set(null, "test", "producer_byte_rate", 100.0);
    Client client = stage.connect();
    client.send(produce(1, 21_000));
    stage.until(() -> apis.produces.size() == 1);
    answerAll();
    stage.pass(2 * WireStage.MAX_IDLE_MS);
    assertThat(client.closed).isFalse();
    client.close();
    stage.until(() -> stage.accepted.getFirst().isClosed());
    assertThat(stage.accepted.getFirst().pauses().reasons()).doesNotContain(Pause.THROTTLED);
  }

  private static byte[] fetch(int id) {
    return frame(ApiKeys.FETCH, 4, id, new FetchRequestData());
  }
}
