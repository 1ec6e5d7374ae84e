package io.millrace.server.api.offload;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.network.request.ClientConnection;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.network.request.message.ApiDescriptor;
import io.millrace.network.request.message.Overlap;
import io.millrace.network.request.message.Placement;
import io.millrace.runtime.EventLoop;
import io.millrace.security.ClientIdentity;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicsImage;
import org.junit.jupiter.api.Test;

class RequestOffloadTest {
  private static final long SECOND = 1_000_000_000;

  private final VirtualWorld world = VirtualWorld.builder(1).build();
  private final VirtualNode node = world.node("node");
  private final EventLoop loop = node.loops().getFirst();
  private final EventLoop coordinator = node.serviceLoop("coordinator");
  private final RequestOffload offload =
      new RequestOffload(
          node,
          () -> MetadataImage.EMPTY,
          partition -> partition.topic().equals("on-a-slow-disk"),
          List.of(coordinator),
          List.of(node.serviceLoop("a"), node.serviceLoop("b")));
  private final List<String> handled = new ArrayList<>();
  private Consumer<Request> handler = request -> handled.add(request.clientId());

  @Test
  void anUndeclaredApiAndItsCallbacksRunOffTheConnectionLoop() {
    handler = request -> handled.add(loop.inLoop() + " " + request.connection().loop().inLoop());
    run(() -> connect().send("app", new DescribeAclsRequestData()));
    run(() -> connect().send("app", new HeartbeatRequestData()));

    assertThat(handled).containsExactly("false true", "true true");
  }

  @Test
  void aTransactionReachesItsCoordinatorFromTheConnectionLoop() {
    handler = _ -> handled.add("" + loop.inLoop());
    run(() -> connect().send("app", new InitProducerIdRequestData().setTransactionalId("a")));
    run(() -> connect().send("app", new AddPartitionsToTxnRequestData()));
    assertThat(handled).containsExactly("true", "true");
  }

  @Test
  void anApplicationDoesNotWaitForTheBacklogOfAnother() {
    run(() -> {
      sendMany(5_000, new MetadataRequestData());
      connect().send("checkout", new MetadataRequestData());
    });

    assertThat(handled).hasSize(5_001);
    assertThat(handled.indexOf("checkout")).isLessThan(1_000);
  }

  @Test
  void readsOfClosedConnectionsAreDroppedUnlessTheyHaveStarted() {
    run(() -> sendMany(1_000, new MetadataRequestData()).forEach(FakeConnection::close));

    assertThat(handled).hasSize(2);
  }

  @Test
  void writesOfClosedConnectionsAreKeptUpToALimit() {
    for (int storm = 0; storm < 2; storm++) {
      handled.clear();
      run(() -> sendMany(1_000, new CreateTopicsRequestData()).forEach(FakeConnection::close));

      assertThat(handled).hasSize(2 + RequestQueue.MAX_ABANDONED);
    }
  }

  @Test
  void scansDoNotPileUpInACoordinator() {
    var backlog = new AtomicInteger();
    List<Integer> backlogs = new ArrayList<>();
    handler =
        _ -> {
          backlogs.add(backlog.incrementAndGet());
          coordinator.execute(backlog::decrementAndGet);
        };
    run(() -> sendMany(1_000, new ListGroupsRequestData()));

    assertThat(backlogs).hasSize(1_000).allMatch(it -> it <= 2);
  }

  @Test
  void onlyAFewMarkersForFastDisksAreWrittenOnTheConnectionLoop() {
    handler = _ -> handled.add("" + loop.inLoop());
    run(() -> connect().send("broker", markers("orders", 21)));
    run(() -> connect().send("broker", markers("on-a-slow-disk", 1)));
    run(() -> connect().send("broker", markers("orders", 20)));

    assertThat(handled).containsExactly("false", "false", "true");
  }

  @Test
  void smallMarkerRequestsDoNotOvertakeLargeOnes() {
    FakeConnection connection = connect();
    run(() -> {
      for (int i = 0; i < 100; i++) {
        connection.send("" + i, markers("orders", i % 10 == 5 ? 1_000 : 1));
      }
    });

    assertThat(handled).isEqualTo(IntStream.range(0, 100).mapToObj(String::valueOf).toList());
  }

  private static WriteTxnMarkersRequestData markers(String topic, int partitions) {
    var written =
        new WriteTxnMarkersRequestData.WritableTxnMarkerTopic()
            .setName(topic)
            .setPartitionIndexes(IntStream.range(0, partitions).boxed().toList());
    var marker = new WriteTxnMarkersRequestData.WritableTxnMarker().setTopics(List.of(written));
    return new WriteTxnMarkersRequestData().setMarkers(List.of(marker));
  }

  /// The queues rely on having one request per connection.
  @Test
  void noApiThatOverlapsOthersIsQueued() {
    assertThat(ApiKeys.values())
        .filteredOn(api -> Overlap.mayStart(api.id, ApiKeys.METADATA.id))
        .isNotEmpty()
        .extracting(api -> ApiDescriptor.of(api).placement())
        .containsOnly(Placement.IMMEDIATE, Placement.PIPELINED);
  }

  @Test
  void onlyASearchByTimeMayWaitForADisk() {
    assertThat(listOffsets(ListOffsetsRequest.EARLIEST_TIMESTAMP, 50)).isEqualTo(Placement.INLINE);
    assertThat(listOffsets(ListOffsetsRequest.LATEST_TIMESTAMP, 10_000))
        .isEqualTo(Placement.QUEUED);
    assertThat(listOffsets(ListOffsetsRequest.MAX_TIMESTAMP, 1)).isEqualTo(Placement.BLOCKING);
    assertThat(listOffsets(0, 1)).isEqualTo(Placement.BLOCKING);
  }

  private static Placement listOffsets(long timestamp, int partitions) {
    var topic =
        new ListOffsetsTopic()
            .setPartitions(
                Collections.nCopies(
                    partitions, new ListOffsetsPartition().setTimestamp(timestamp)));
    return RequestPlacement.of(
        new ListOffsetsRequestData().setTopics(List.of(topic)), TopicsImage.EMPTY);
  }

  private void run(Runnable step) {
    loop.execute(step);
    world.runFor(SECOND);
  }

  private List<FakeConnection> sendMany(int count, ApiMessage body) {
    List<FakeConnection> connections = Stream.generate(this::connect).limit(count).toList();
    connections.forEach(it -> it.send("storm", body));
    return connections;
  }

  private FakeConnection connect() {
    return new FakeConnection();
  }

  private final class FakeConnection implements ClientConnection, Responder {
    private Runnable onClose = () -> {};

    void send(String clientId, ApiMessage body) {
      ApiKeys api = ApiKeys.forId(body.apiKey());
      var header = new RequestHeader(api, api.latestVersion(), clientId, 0);
      offload
          .around((request, _, _) -> handler.accept(request))
          .handle(
              Request.of(
                  identity().caller(api, clientId, null),
                  header,
                  this,
                  Request.ListenerRole.BROKER,
                  0),
              body,
              this);
    }

    @Override
    public EventLoop loop() {
      return loop;
    }

    @Override
    public String id() {
      return "connection";
    }

    @Override
    public ClientIdentity identity() {
      return new ClientIdentity(
          KafkaPrincipal.ANONYMOUS,
          new ListenerName("PLAINTEXT"),
          SecurityProtocol.PLAINTEXT,
          InetAddress.getLoopbackAddress());
    }

    @Override
    public void whenClosed(Object owner, Runnable step) {
      onClose = step;
    }

    @Override
    public void close() {
      onClose.run();
    }

    @Override
    public void respond(ApiMessage response) {}

    @Override
    public void fail(Throwable cause) {
      throw new AssertionError(cause);
    }
  }
}
