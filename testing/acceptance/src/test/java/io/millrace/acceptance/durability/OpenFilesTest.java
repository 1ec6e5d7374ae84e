package io.millrace.acceptance.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

/// A process that may open few files: it hosts more partitions than that, and connections wait.
/// (Kafka's broker ends, and does so again at every start.)
@OnlyMillrace
class OpenFilesTest {

  private static final int FILES = 500;
  private static final List<String> LIMITED =
      List.of("sh", "-c", "ulimit -n " + FILES + " && exec \"$0\" \"$@\"");
  private static final int PARTITIONS = FILES + 20;
  private static final int RECORDS = PARTITIONS;

  @Test
  void hostsMorePartitionsThanItMayOpenFiles() throws IOException {
    try (NodeProcess node = NodeProcess.single(1).wrappedBy(it -> it.behind(LIMITED))) {
      node.serve();
      Clients clients = node.clients();
      String kept = clients.topic("kept", PARTITIONS);
      write(clients, kept);

      crowd(node, () -> write(clients, kept));
      assertThat(clients.readAll(kept)).hasSize(2 * RECORDS);

      node.kill();
      node.serve();
      write(clients, kept);
      assertThat(clients.readAll(kept)).hasSize(3 * RECORDS);
      node.stop();
    }
  }

  private static void write(Clients clients, String topic) {
    clients.produce(RECORDS, i -> new ProducerRecord<>(topic, i % PARTITIONS, null, "value-" + i));
  }

  /// Does something after more connections have come and gone than the process may have.
  private static void crowd(NodeProcess node, Runnable then) throws IOException {
    int port = Integer.parseInt(node.bootstrap().substring(node.bootstrap().indexOf(':') + 1));
    List<Socket> crowd = new ArrayList<>();
    try {
      for (int i = 0; i < 2 * FILES; i++) {
        Socket socket = new Socket();
        crowd.add(socket);
        socket.connect(new InetSocketAddress("127.0.0.1", port), 10_000);
      }
    } finally {
      for (Socket socket : crowd) {
        socket.close();
      }
    }
    then.run();
  }
}
