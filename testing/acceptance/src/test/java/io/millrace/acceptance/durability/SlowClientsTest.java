package io.millrace.acceptance.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.CheckedLoad;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Exclusive;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Clients that begin large requests and do not finish them, or ask for large answers and do not
/// read them, on a node with 48 MB of direct memory: others produce and consume all the time.
@OnlyMillrace
@Exclusive
class SlowClientsTest {

  private static final int PARTITIONS = 3;
  private static final int MEGABYTE = 1 << 20;

  /// An answer tells of the settings of so many groups, which need not exist: about 9 MB.
  private static final int GROUPS = 2_700;

  private final List<Socket> sockets = new ArrayList<>();
  private final NodeProcess node = NodeProcess.single(1).jvmOptions("-XX:MaxDirectMemorySize=48m");

  @BeforeEach
  void start() {
    node.serve();
  }

  @AfterEach
  void stop() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    node.close();
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.setReceiveBufferSize(64 * 1024);
    String[] address = node.bootstrap().split(":", 2);
    socket.connect(new InetSocketAddress(address[0], Integer.parseInt(address[1])), 30_000);
    socket.setSoTimeout(60_000);
    return socket;
  }

  /// Announces a Produce request and sends a part of it, as far as the node takes it.
  private void begin(int announced, int sent) throws IOException {
    Socket socket = connect();
    byte[] head = ByteBuffer.allocate(8).putInt(announced).putShort(ApiKeys.PRODUCE.id).array();
    Thread.ofVirtual()
        .start(() -> {
          try {
            socket.getOutputStream().write(head);
            socket.getOutputStream().write(new byte[sent - head.length]);
          } catch (IOException _) {
            // The node has closed it, or the test.
          }
        });
  }

  private static byte[] largeQuestion() {
    List<DescribeConfigsResource> groups =
        IntStream.range(0, GROUPS)
            .mapToObj(i ->
                new DescribeConfigsResource()
                    .setResourceType(ConfigResource.Type.GROUP.id())
                    .setResourceName("group-" + i))
            .toList();
    DescribeConfigsRequest request =
        new DescribeConfigsRequest.Builder(
                new DescribeConfigsRequestData()
                    .setIncludeDocumentation(true)
                    .setIncludeSynonyms(true)
                    .setResources(groups))
            .build((short) 4);
    ByteBuffer body =
        request.serializeWithHeader(
            new RequestHeader(ApiKeys.DESCRIBE_CONFIGS, (short) 4, "slow", 7));
    return ByteBuffer.allocate(4 + body.remaining()).putInt(body.remaining()).put(body).array();
  }

  @Test
  void othersDoNotNotice() throws IOException {
    Clients clients = node.clients();
    String topic = clients.topic("others", PARTITIONS);
    try (CheckedLoad records = new CheckedLoad(clients, topic, PARTITIONS)) {
      Await.untilTrue("records flow", () -> records.acknowledgedCount() > 100);
      for (int i = 0; i < 6; i++) {
        begin(98 * MEGABYTE, 90 * MEGABYTE);
        begin(15 * MEGABYTE, 14 * MEGABYTE);
      }
      for (int i = 0; i < 300; i++) {
        begin(60_000, 30_000);
      }
      List<Socket> readers = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        Socket reader = connect();
        reader.getOutputStream().write(largeQuestion());
        readers.add(reader);
      }
      records.keepSendingFor(Duration.ofSeconds(5));
      records.checkAcknowledged();
      for (Socket reader : readers) {
        DataInputStream in = new DataInputStream(reader.getInputStream());
        byte[] answer = new byte[in.readInt()];
        in.readFully(answer);
        assertThat(answer.length).isGreaterThan(8 * MEGABYTE);
        assertThat(ByteBuffer.wrap(answer).getInt()).isEqualTo(7);
      }
      records.finish();
      records.checkAllOnceAndInOrder();
    }
    assertThat(node.output()).contains("MaxDirectMemorySize").doesNotContain("the node must stop");
    node.stop();
  }
}
