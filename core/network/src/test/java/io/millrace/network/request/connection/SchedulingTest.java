package io.millrace.network.request.connection;

import static io.millrace.network.request.connection.WireStage.frame;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.connection.WireStage.Client;
import io.millrace.network.request.traffic.ApplicationUsage;
import io.millrace.network.request.wire.WireReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Applications behind one address on a busy loop. Each request takes 200 µs.
class SchedulingTest {

  private static final long COST_NANOS = 200_000;

  /// The client ids of the handled requests.
  private final List<String> handled = new ArrayList<>();

  private int yields;

  private final WireStage stage =
      new WireStage(
          1,
          ApiTable.builder()
              .serveWire(ApiKeys.PRODUCE, this::produce)
              .serve(
                  ApiKeys.METADATA,
                  (request, _, out) -> {
                    work(request.clientId());
                    out.respond(
                        new MetadataResponseData()
                            .setErrorCode(Errors.REBOOTSTRAP_REQUIRED.code()));
                  })
              .build());

  private Progress produce(RequestChannel connection, WireHeader header, WireReader unused) {
    work(String.valueOf(header.clientId()));
    return header.correlationId() < 0 && yields-- > 0 ? Progress.YIELD : Progress.DONE;
  }

  private void work(String clientId) {
    handled.add(clientId);
    stage.world.stall(COST_NANOS);
  }

  private static byte[][] reads(String clientId, int count) {
    return IntStream.range(0, count)
        .mapToObj(id -> frame(clientId, ApiKeys.METADATA, 13, id, new MetadataRequestData()))
        .toArray(byte[][]::new);
  }

  private static byte[][] writes(String clientId, int count, int bytes) {
    byte[] request =
        Arrays.copyOf(frame(clientId, ApiKeys.PRODUCE, 3, 0, new ProduceRequestData()), bytes);
    ByteBuffer.wrap(request).putInt(bytes - 4);
    return IntStream.range(0, count).mapToObj(_ -> request).toArray(byte[][]::new);
  }

  private List<Client> connect(int count) {
    return IntStream.range(0, count).mapToObj(_ -> stage.connect()).toList();
  }

  /// How many requests are handled before a new one of another application.
  private int overtaking(Client checkout) {
    int before = handled.size();
    checkout.send(writes("checkout", 1, 100));
    stage.until(() -> handled.contains("checkout"));
    return handled.indexOf("checkout") - before;
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 40_000})
  void aProducerDoesNotWaitForEachConnectionOfAnother(int bytes) {
    Client checkout = stage.connect();
    List<Client> storm = connect(100);
    for (int i = 0; i < storm.size(); i++) {
      storm.get(i).send(writes("import-" + i, 10, bytes));
    }
    stage.until(() -> handled.size() >= 400);

    assertThat(overtaking(checkout)).isLessThan(20);
    stage.until(() -> handled.size() == 1_001);
  }

  @Test
  void aDominantApplicationGetsTheWholeLoopAndKeepsItsOrder() {
    List<Client> clients = connect(20);
    long startNanos = stage.world.nanos();
    clients.forEach(client -> client.send(reads("shop", 50)));
    stage.until(() -> clients.stream().allMatch(client -> client.frames.size() == 50));

    assertThat(stage.world.nanos() - startNanos).isLessThan(1_050 * COST_NANOS);
    assertThat(clients).allSatisfy(client -> assertThat(client.answered()).isSorted());
  }

  @Test
  void theQueueTimeIsWhatClientsWaitForTheirTurn() {
    List<Client> clients = connect(200);
    long startNanos = stage.world.nanos();
    clients.forEach(client -> client.send(reads("shop", 1)));
    stage.until(() -> clients.stream().allMatch(client -> client.frames.size() == 1));
    double waitedMicros = (stage.world.nanos() - startNanos) / 1e3;

    var reported = stage.path.contexts().getFirst().traffic().of(ApiKeys.METADATA);
    assertThat(reported.queueTimes().quantile(1)).isBetween(0.7 * waitedMicros, 1.2 * waitedMicros);
    assertThat(reported.localTimes().quantile(1)).isLessThan(waitedMicros / 10);
  }

  @Test
  void theWaitForAServiceLoopIsQueueTime() {
    List<Runnable> queue = new ArrayList<>();
    ApiHandler<ApiMessage> handler =
        (_, _, out) -> queue.add(out.queued(() -> out.respond(new MetadataResponseData())));
    stage.listen(
        WireStage.LISTENER, 9093, ApiTable.builder().serve(ApiKeys.METADATA, handler).build());
    stage.connect("client", 9093).send(reads("shop", 1));
    stage.pass(100);
    assertThat(stage.accepted.getFirst().responses().queuedRequests()).isOne();

    stage.server.workers().execute(queue.getFirst());
    stage.pass(100);

    var reported = stage.path.contexts().getFirst().traffic().of(ApiKeys.METADATA);
    assertThat(reported.queueTimes().quantile(0.5)).isBetween(85e3, 115e3);
    assertThat(reported.remoteTimes().quantile(0.5)).isLessThan(10e3);
  }

  @Test
  void connectionsOfOneApplicationTakeTurns() {
    Client quiet = stage.connect();
    stage.connect().send(reads("shop", 300));
    stage.until(() -> handled.size() >= 10);
    quiet.send(reads("shop", 1));
    stage.until(() -> !quiet.frames.isEmpty());

    assertThat(handled).hasSizeLessThan(30);
  }

  @Test
  void aRequestThatYieldsLetsOthersRun() {
    Client checkout = stage.connect();
    yields = 100;
    stage.connect().send(frame("wide", ApiKeys.PRODUCE, 3, -1, new ProduceRequestData()));
    stage.until(() -> !handled.isEmpty());

    assertThat(overtaking(checkout)).isLessThan(20);
    stage.until(() -> yields < 0);
  }

  @Test
  void theQueuedWritesOfAClosedConnectionAreHandledAndItsReadsDropped() {
    Client client = stage.connect();
    client.send(writes("write", 50, 100));
    client.send(reads("read", 50));
    client.send(writes("write", 50, 100));
    client.close();
    stage.until(() -> !handled.isEmpty() && stage.accepted.getFirst().isClosed());

    assertThat(handled).hasSize(100).containsOnly("write");
  }

  @Test
  void aBurstOfAcknowledgementsIsSentInTurns() {
    TestApis apis = new TestApis();
    stage.listen(WireStage.LISTENER, 9093, apis.table());
    List<Client> clients = new ArrayList<>();
    for (int i = 0; i <= 600; i++) {
      clients.add(stage.connect("client", 9093));
      clients.getLast().send(writes(i < 600 ? "import" : "checkout", 1, 100));
      stage.until(() -> apis.produces.size() == clients.size());
    }
    LoopContext loop = stage.path.contexts().getFirst();
    loop.mailbox().post(() -> loop.loop().scheduler().record(10 * COST_NANOS));
    apis.produces.forEach(TestApis.HeldAnswer::release);

    stage.until(() -> stage.accepted.getLast().isIdle());

    assertThat(apis.throttles).as("encoded responses").hasSizeLessThan(300);
    stage.until(() -> clients.stream().allMatch(client -> client.frames.size() == 1));
  }

  private List<ApplicationUsage> usages() {
    return stage.path.contexts().getFirst().applications().usages();
  }

  @Test
  void usageIsCountedByApplication() {
    List<Client> clients = connect(2);
    clients.getFirst().send(reads("shop-1", 2));
    clients.getLast().send(reads("shop-2", 2));
    stage.pass(100);

    assertThat(usages()).hasSize(1);
    ApplicationUsage.Snapshot shop = usages().getFirst().snapshot(0);
    assertThat(shop.application().clientId()).isEqualTo("shop-*");
    assertThat(shop.connections()).isEqualTo(2);
    assertThat(shop.addresses()).hasSize(1);
    assertThat(shop.total().requests()).isEqualTo(4);
    assertThat(shop.total().errors()).isEqualTo(4);
    assertThat(shop.total().bytesIn()).isEqualTo(4L * (reads("shop-1", 1)[0].length - 4));
    assertThat(shop.total().bytesOut()).isEqualTo(2 * clients.getFirst().receivedBytes);
    assertThat(shop.total().loopNanos()).isBetween(4 * COST_NANOS, 5 * COST_NANOS);
  }

  @Test
  void madeUpClientIdsTakeBoundedMemory() {
    Client client = stage.connect();
    for (int i = 0; i < 900; i++) {
      client.send(reads("x".repeat(i / 30) + "-" + "y".repeat(i % 30), 1));
    }
    stage.until(() -> handled.size() == 900);

    assertThat(usages()).hasSizeBetween(200, 300);
  }
}
