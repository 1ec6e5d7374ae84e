package io.millrace.console.records;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.millrace.admin.client.ClusterClients;
import io.millrace.console.TestNodes;
import io.millrace.server.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// A whole node in this process, and clients of it.
final class RunningNode implements ClusterClients, AutoCloseable {

  private static final long PATIENCE_S = 60;

  private final Node node;
  private final Admin admin;

  RunningNode(Path dir) throws Exception {
    node =
        TestNodes.start(
            dir,
            Map.of(
                "transaction.state.log.num.partitions",
                "1",
                "group.initial.rebalance.delay.ms",
                "0"),
            List.of());
    admin = Admin.create(connection());
  }

  void createTopic(String name, int partitions) throws Exception {
    createTopic(name, partitions, Map.of());
  }

  void createTopic(String name, int partitions, Map<String, String> settings) throws Exception {
    admin
        .createTopics(List.of(new NewTopic(name, partitions, (short) 1).configs(settings)))
        .all()
        .get(PATIENCE_S, TimeUnit.SECONDS);
  }

  /// A commit returns before its markers make the records visible.
  void awaitCommitMarkers() {
    var committing =
        new ListTransactionsOptions().filterStates(List.of(TransactionState.PREPARE_COMMIT));
    assertTimeoutPreemptively(
        Duration.ofSeconds(PATIENCE_S),
        () -> {
          while (!admin.listTransactions(committing).all().get().isEmpty()) {
            Thread.yield();
          }
        });
  }

  @Override
  public Map<String, Object> connection() {
    Integer port = Objects.requireNonNull(node.ports().get(new ListenerName("PLAINTEXT")));
    return new HashMap<>(Map.of("bootstrap.servers", "127.0.0.1:" + port));
  }

  private Map<String, Object> with(Map<String, Object> more) {
    Map<String, Object> settings = connection();
    settings.putAll(more);
    return settings;
  }

  @Override
  public Admin admin() {
    return admin;
  }

  @Override
  public Consumer<byte[], byte[]> consumer(Map<String, Object> more) {
    return new KafkaConsumer<>(
        with(more), new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  @Override
  public Producer<byte[], byte[]> producer(Map<String, Object> more) {
    return new KafkaProducer<>(with(more), new ByteArraySerializer(), new ByteArraySerializer());
  }

  @Override
  public void close() {
    admin.close();
    assertTimeoutPreemptively(
        Duration.ofSeconds(PATIENCE_S), node::close, "the node does not stop");
  }
}
