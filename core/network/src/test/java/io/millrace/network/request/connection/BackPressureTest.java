package io.millrace.network.request.connection;

import static io.millrace.network.request.Request.ListenerRole.BROKER;
import static io.millrace.network.request.connection.WireStage.frame;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.network.request.connection.WireStage.Client;
import io.millrace.network.request.memory.MemoryShares;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/// Clients that send more than they read, ask for more than they take, or begin what they do not
/// finish: what they cost is bounded, others are served, and they are closed in the end.
class BackPressureTest {

  private static final int SLICE = 1 << 20;

  private final TestApis apis = new TestApis();

  private static byte[] versions(int id) {
    return frame(ApiKeys.API_VERSIONS, 0, id, new ApiVersionsRequestData());
  }

  private static byte[] fetch(int id) {
    return frame(ApiKeys.FETCH, 4, id, new FetchRequestData());
  }

  private static byte[][] many(int count, java.util.function.IntFunction<byte[]> request) {
    return IntStream.range(0, count).mapToObj(request).toArray(byte[][]::new);
  }

  private static void assertServed(WireStage stage) {
    Client other = stage.connect("other", 9092);
    other.send(versions(1));
    stage.until(() -> other.frames.size() == 1);
    other.close();
  }

  @Test
  void aClientThatSendsAndNeverReads() {
    WireStage stage = new WireStage(1, apis.table());
    Client client = stage.connect();
    client.setReading(false);
    int requests = 200_000;
    client.send(many(requests, BackPressureTest::versions));
    long before = -1;
    long served = 0;
    while (served != before) {
      before = served;
      stage.pass(500);
      served =
          Objects.requireNonNull(
                  stage.accepted.getFirst().context().traffic().of(ApiKeys.API_VERSIONS))
              .requests();
      assertThat(stage.accepted.getFirst().transport().queuedBytes())
          .isLessThan(2L * ResponseQueue.MAX_UNREAD_BYTES);
    }
    assertThat(served).isLessThan(requests);
    assertServed(stage);
    client.setReading(true);
    stage.until(() -> client.frames.size() == requests);
    assertThat(client.answered()).isEqualTo(IntStream.range(0, requests).boxed().toList());
  }

  @Test
  void aClientThatAsksForBigFetchesAndNeverReads() throws IOException {
    WireStage stage = new WireStage(2, apis.table());
    DiskFile file = stage.server.disk().open(Path.of("/segment"));
    file.write(ByteBuffer.allocate(SLICE), 0);
    apis.file = file;
    apis.fetchBytes = SLICE;
    Client client = stage.connect();
    client.setReading(false);
    client.send(many(100, BackPressureTest::fetch));
    stage.pass(5_000);
    WireConnection served = stage.accepted.getFirst();
    assertThat(served.transport().queuedBytes())
        .isGreaterThan(SLICE / 2)
        .isLessThan(2L * ResponseQueue.MAX_UNREAD_BYTES + SLICE);
    assertServed(stage);
    stage.pass(2 * WireStage.MAX_IDLE_MS);
    assertThat(served.isClosed()).isTrue();
    assertThat(stage.gate.open()).isZero();
    file.release();
    assertThatThrownBy(file::size).isInstanceOf(ClosedChannelException.class);
  }

  @Test
  void aSlowReaderIsNotIdle() throws IOException {
    WireStage stage = new WireStage(3, apis.table());
    DiskFile file = stage.server.disk().open(Path.of("/segment"));
    file.write(ByteBuffer.allocate(SLICE), 0);
    apis.file = file;
    apis.fetchBytes = SLICE;
    Client client = stage.connect();
    client.send(many(8, BackPressureTest::fetch));
    for (int i = 0; i < 12 && client.frames.size() < 8; i++) {
      // A little of it each half of the time after which silence ends a connection.
      client.setReading(true);
      long before = client.receivedBytes;
      stage.until(() -> client.receivedBytes > before);
      client.setReading(false);
      stage.pass(WireStage.MAX_IDLE_MS / 2);
      assertThat(stage.accepted.getFirst().isClosed()).isFalse();
    }
  }

  @Test
  void aRequestThatIsBegunAndNeverFinished() {
    WireStage stage = new WireStage(4, apis.table());
    Client client = stage.connect();
    client.send(ByteBuffer.allocate(64).putInt(WireStage.MAX_REQUEST_BYTES).array());
    stage.pass(WireStage.MAX_IDLE_MS / 2);
    assertThat(client.closed).isFalse();
    stage.pass(2 * WireStage.MAX_IDLE_MS);
    assertThat(client.closed).isTrue();
    assertThat(stage.path.counters().malformed()).isZero();
  }

  @Test
  void largeRequestsShareTheBudget() {
    int size = 1 << 20;
    WireStage stage = new WireStage(5, apis.table(), 2L * size);
    byte[] large =
        frame(
            ApiKeys.PRODUCE,
            3,
            1,
            new ProduceRequestData().setTransactionalId("t".repeat(Short.MAX_VALUE)));
    byte[] padded = new byte[size];
    System.arraycopy(large, 0, padded, 0, large.length);
    ByteBuffer.wrap(padded).putInt(0, size - 4);
    List<Client> clients = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      Client client = stage.connect("client" + i, 9092);
      clients.add(client);
      // All but the last byte: everybody holds what he has got.
      client.send(java.util.Arrays.copyOf(padded, size - 1));
    }
    stage.pass(2_000);
    assertThat(apis.produced).isEmpty();
    assertServed(stage);
    for (Client client : clients) {
      client.send(new byte[] {0});
    }
    stage.until(() -> apis.produced.size() == 6);
    assertThat(stage.path.node().requestMemory(BROKER).used()).isZero();
  }

  @Test
  void whoLeavesGivesHisShareOfTheBudgetBack() {
    int size = 1 << 20;
    WireStage stage = new WireStage(6, apis.table(), size);
    ByteBuffer begun = ByteBuffer.allocate(size / 2).putInt(size);
    Client first = stage.connect();
    first.send(begun.array());
    stage.until(() -> stage.path.node().requestMemory(BROKER).used() > 0);
    Client second = stage.connect("second", 9092);
    second.send(begun.array());
    stage.pass(1_000);
    first.close();
    stage.until(() -> stage.accepted.getFirst().isClosed());
    second.close();
    stage.until(() -> stage.gate.open() == 0);
    assertThat(stage.path.node().requestMemory(BROKER).used()).isZero();
  }

  /// All but the last byte of a Produce request.
  private static byte[] unfinished(int size) {
    return ByteBuffer.allocate(size - 1)
        .putInt(size - 4)
        .putShort(ApiKeys.PRODUCE.id)
        .putShort((short) 3)
        .array();
  }

  @Test
  void whoNeverFinishesALargeRequestGivesWayToOthers() {
    int size = 1 << 20;
    WireStage stage = new WireStage(7, apis.table(), size);
    Client first = stage.connect("first", 9092);
    first.send(unfinished(size));
    stage.until(() -> stage.path.node().requestMemory(BROKER).used() == size);
    stage.pass(WireStage.MAX_IDLE_MS / 2);
    assertThat(first.closed).as("nobody needs its memory").isFalse();

    Client second = stage.connect("second", 9092);
    second.send(unfinished(size));
    stage.pass(1_000);
    second.send(new byte[] {0});
    assertThat(apis.produced).isEmpty();
    stage.until(() -> apis.produced.size() == 1);
    assertThat(first.closed).isTrue();
    assertThat(second.closed).isFalse();
    assertThat(stage.path.counters().closedForMemory()).isEqualTo(1);
    assertThat(stage.path.node().requestMemory(BROKER).used()).isZero();
  }

  @Test
  void anAnnouncedRequestTakesNothing() {
    int size = 1 << 20;
    WireStage stage = new WireStage(8, apis.table(), size);
    for (int i = 0; i < 10; i++) {
      stage.connect("client" + i, 9092).send(java.util.Arrays.copyOf(unfinished(size), 10_000));
    }
    stage.pass(1_000);
    assertThat(stage.path.node().requestMemory(BROKER).used()).isZero();
  }

  @Test
  void manyUnfinishedSmallRequests() {
    long share = 1 << 20;
    WireStage stage = new WireStage(9, apis.table(), new MemoryShares(1 << 20, share, 1 << 20));
    LoopMemory memory = stage.path.contexts().getFirst().memory();
    List<Client> clients = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      Client client = stage.connect("client" + i % 10, 9092);
      clients.add(client);
      client.send(java.util.Arrays.copyOf(unfinished(32_000), 30_000));
      assertThat(memory.held()).isLessThan(2 * share + 100_000);
    }
    assertServed(stage);
    stage.pass(5_000);
    assertThat(memory.held()).isLessThanOrEqualTo(share);
    assertThat(clients.getLast().closed).isFalse();
    assertThat(clients.stream().filter(client -> !client.closed).count()).isGreaterThan(20);
    clients.forEach(client -> client.send(new byte[2_000]));
    stage.until(() -> memory.held() == 0);
  }

  @Test
  void manyLargeRequestsThatHaveToWait() {
    long share = 1 << 20;
    WireStage stage = new WireStage(13, apis.table(), new MemoryShares(1 << 20, share, 1 << 20));
    LoopMemory memory = stage.path.contexts().getFirst().memory();
    for (int i = 0; i < 100; i++) {
      Client client = stage.connect("client" + i % 10, 9092);
      client.send(java.util.Arrays.copyOf(unfinished(1 << 20), 200_000));
      stage.pass(20);
      assertThat(memory.held()).isLessThan(2 * share + 300_000);
    }
    assertServed(stage);
  }

  @Test
  void largeAnswersWaitForTheirMemory() {
    apis.topics = 64;
    long answer = 64L * Short.MAX_VALUE;
    WireStage stage =
        new WireStage(10, apis.table(), new MemoryShares(1 << 20, 64 << 20, 3 * answer));
    List<Client> clients = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      Client client = stage.connect("client" + i, 9092);
      client.setReading(false);
      clients.add(client);
      client.send(frame(ApiKeys.METADATA, 0, i, new MetadataRequestData()));
    }
    stage.pass(2_000);
    assertThat(stage.path.node().heapMemory(BROKER).used()).isBetween(2 * answer, 3 * answer);
    assertServed(stage);
    clients.forEach(client -> client.setReading(true));
    for (int i = 0; i < 8; i++) {
      Client client = clients.get(i);
      stage.until(() -> client.frames.size() == 1);
      assertThat(client.answered()).containsExactly(i);
      assertThat(client.frames.getFirst().remaining()).isGreaterThan(60 * 32_000);
    }
    stage.until(() -> stage.path.node().heapMemory(BROKER).used() == 0);
    assertThat(stage.path.counters().closedForMemory()).isZero();
  }

  @Test
  void whoNeverReadsALargeAnswerGivesWayToOthers() {
    apis.topics = 64;
    WireStage stage = new WireStage(11, apis.table(), new MemoryShares(1 << 20, 64 << 20, 3 << 20));
    Client first = stage.connect("first", 9092);
    first.setReading(false);
    first.send(frame(ApiKeys.METADATA, 0, 1, new MetadataRequestData()));
    stage.until(() -> stage.path.node().heapMemory(BROKER).used() > 0);
    Client second = stage.connect("second", 9092);
    second.send(frame(ApiKeys.METADATA, 0, 2, new MetadataRequestData()));
    stage.until(() -> second.frames.size() == 1);
    assertThat(stage.accepted.getFirst().isClosed()).isTrue();
  }

  @Test
  void aRequestThatIsTooLargeToBeDecodedIsRefusedWhenItBegins() {
    WireStage stage = new WireStage(12, apis.table(), new MemoryShares(4 << 20, 64 << 20, 1 << 20));
    Client client = stage.connect();
    client.send(
        ByteBuffer.allocate(10).putInt((1 << 18) + 1).putShort(ApiKeys.METADATA.id).array());
    stage.until(() -> client.closed);
    assertThat(stage.path.counters().malformed()).isEqualTo(1);
    Client producer = stage.connect("producer", 9092);
    producer.send(unfinished(1 << 20), new byte[] {0});
    stage.until(() -> apis.produced.size() == 1);
  }

  @Test
  void manySlowUploadsWaitAndAllComplete() {
    WireStage stage = new WireStage(14, apis.table(), new MemoryShares(1 << 20, 1 << 20, 1 << 20));
    List<Client> clients = IntStream.range(0, 30).mapToObj(_ -> stage.connect()).toList();
    upload(stage, clients, 200_000, 100);

    stage.until(() -> apis.produced.size() == clients.size());
    assertThat(stage.path.counters().closedForMemory()).isZero();
  }

  @Test
  void aSlowUploadIsNotClosedWhileOthersWait() {
    WireStage stage = new WireStage(15, apis.table(), 500_000);
    upload(stage, List.of(stage.connect(), stage.connect()), 400_000, 1_000);

    stage.until(() -> apis.produced.size() == 2);
    assertThat(stage.path.counters().closedForMemory()).isZero();
  }

  private static void upload(WireStage stage, List<Client> clients, int size, long pauseMs) {
    byte[] request = unfinished(size);
    for (int sent = 0; sent < size; sent += 5_000) {
      byte[] part = java.util.Arrays.copyOfRange(request, sent, sent + 5_000);
      clients.forEach(client -> client.send(part));
      stage.pass(pauseMs);
    }
  }

  @Test
  void anotherApplicationDoesNotWaitBehindAllUploads() {
    int size = 400_000;
    WireStage stage = new WireStage(16, apis.table(), size);
    List<Client> uploads = IntStream.range(0, 10).mapToObj(_ -> stage.connect()).toList();
    for (Client upload : uploads) {
      upload.send(unfinished(size));
      stage.pass(100);
    }
    stage.connect("checkout", 9092).send(unfinished(size), new byte[1]);
    stage.pass(100);
    uploads.subList(0, 2).forEach(upload -> upload.send(new byte[1]));
    stage.pass(1_000);

    assertThat(apis.produced).hasSize(3);
  }

  @Test
  void slowUploadsDoNotBlockAnotherApplication() {
    WireStage stage = new WireStage(17, apis.table(), 8 << 20);
    for (int i = 0; i < 10; i++) {
      stage.connect().send(unfinished(1 << 20));
    }
    stage.pass(1_000);
    assertThat(stage.path.node().requestMemory(BROKER).isShort()).isTrue();

    byte[] request = java.util.Arrays.copyOf(unfinished(400_000), 400_000);
    stage.connect("checkout", 9092).send(request, request, request);
    stage.pass(1_000);

    assertThat(apis.produced).hasSize(3);
    assertThat(stage.path.counters().closedForMemory()).isZero();
  }

  @Test
  void singleBytesDoNotKeepMemoryThatOthersNeed() {
    WireStage stage = new WireStage(18, apis.table(), 400_000);
    Client slow = stage.connect();
    slow.send(java.util.Arrays.copyOf(unfinished(400_000), 300_000));
    stage.pass(100);
    stage.connect().send(unfinished(400_000), new byte[1]);

    for (int second = 0; second < 15 && !slow.closed; second++) {
      slow.send(new byte[1]);
      stage.pass(1_000);
    }

    assertThat(slow.closed).isTrue();
    stage.until(() -> apis.produced.size() == 1);
  }

  @Test
  void uploadsFarBeyondTheShareWaitInTheKernel() {
    long share = 100_000;
    WireStage stage = new WireStage(19, apis.table(), new MemoryShares(share, share, share));
    List<Client> clients = IntStream.range(0, 100).mapToObj(_ -> stage.connect()).toList();
    clients.forEach(client -> client.send(versions(0)));
    for (Client client : clients) {
      client.send(unfinished(20_000));
      stage.pass(10);
      assertThat(stage.path.contexts().getFirst().heldBytes()).isLessThan(3 * share);
    }
    Client checkout = stage.connect();
    byte[] request = frame("checkout", ApiKeys.API_VERSIONS, 0, 1, new ApiVersionsRequestData());
    for (int i = 1; i <= 2; i++) {
      checkout.send(request);
      stage.pass(10);
      assertThat(checkout.frames).hasSize(i);
    }

    clients.forEach(client -> client.send(new byte[1]));

    stage.until(() -> apis.produced.size() == clients.size());
    assertThat(stage.path.counters().closedForMemory()).isZero();
  }

  @Test
  void unreadResponsesDoNotPileUpWhileMemoryIsShort() {
    apis.topics = 1;
    WireStage stage = new WireStage(20, apis.table(), new MemoryShares(1 << 20, 50_000, 1 << 20));
    Client client = stage.connect();
    client.setReading(false);
    for (int i = 0; i < 100; i++) {
      client.send(frame(ApiKeys.METADATA, 0, i, new MetadataRequestData()));
      stage.pass(10);
    }
    assertThat(stage.accepted.getFirst().transport().queuedBytes()).isBetween(1L, 100_000L);

    client.setReading(true);

    stage.until(() -> client.frames.size() == 100);
  }

  @Test
  void aDeferredClientThatStopsReadingDoesNotBlockItsApplication() {
    apis.paddingBytes = 60_000;
    WireStage stage = new WireStage(22, apis.table(), new MemoryShares(1 << 20, 50_000, 1 << 20));
    Client frozen = stage.connect();
    Client slow = stage.connect();
    Client healthy = stage.connect();
    healthy.send(versions(0));
    for (Client client : List.of(frozen, slow)) {
      client.setReading(false);
      client.send(many(10, id -> frame(ApiKeys.PRODUCE, 3, id, new ProduceRequestData())));
      stage.pass(100);
    }
    apis.produces.subList(10, 20).forEach(TestApis.HeldAnswer::release);
    stage.pass(100);
    assertThat(stage.accepted.getFirst().pauses().reasons()).contains(Pause.MEMORY);
    apis.produces.subList(0, 10).forEach(TestApis.HeldAnswer::release);
    stage.pass(100);
    slow.setReading(true);

    healthy.send(versions(1));
    stage.pass(40_000);

    assertThat(healthy.answered()).containsExactly(0, 1);
    assertThat(stage.accepted.getFirst().isClosed()).isTrue();
    assertThat(stage.path.counters().closedForMemory()).isEqualTo(1);
  }

  @Test
  void writesThatWaitForMemoryOutlastTheirClient() {
    WireStage stage = new WireStage(21, apis.table(), new MemoryShares(40_000, 1_000, 1 << 20));
    Client holder = stage.connect();
    Client producer = stage.connect();
    holder.send(versions(0));
    producer.send(versions(0));
    for (int sent = 0; sent < 15_000; sent += 5_000) {
      holder.send(java.util.Arrays.copyOfRange(unfinished(40_000), sent, sent + 5_000));
      stage.pass(100);
    }
    upload(stage, List.of(producer), 15_000, 100);
    producer.send(unfinished(100), new byte[1]);
    producer.close();
    stage.pass(1_000);
    assertThat(stage.accepted.getLast().pauses().reasons()).containsExactly(Pause.MEMORY);
    assertThat(stage.accepted.getLast().isDraining()).isTrue();

    holder.close();

    stage.until(() -> stage.gate.open() == 0);
    assertThat(apis.produced).hasSize(2);
  }
}
