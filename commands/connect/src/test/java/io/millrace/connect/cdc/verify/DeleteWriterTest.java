package io.millrace.connect.cdc.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.config.NodeConfig;
import io.millrace.connect.cdc.database.Capture;
import io.millrace.connect.cdc.database.Table;
import io.millrace.server.FormatOptions;
import io.millrace.server.Node;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class DeleteWriterTest {
  private static final String TOPIC = "c.s.t";

  private Node node;
  private Map<String, Object> connection;

  @BeforeEach
  @Timeout(60)
  void startNode(@TempDir Path dir) throws Exception {
    Map<String, String> settings =
        Map.of(
            "process.roles", "broker,controller",
            "node.id", "1",
            "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
            "controller.listener.names", "CONTROLLER",
            "log.dirs", dir.toString(),
            "transaction.state.log.num.partitions", "1");
    var format = new FormatOptions(new Uuid(17, 1).toString(), null, false, Map.of(), null);
    node = Node.start(NodeConfig.parse(settings), format);
    assertThat(node.awaitReady()).isTrue();
    connection =
        Map.of("bootstrap.servers", "127.0.0.1:" + node.ports().get(new ListenerName("PLAINTEXT")));
  }

  @AfterEach
  void stopNode() {
    node.close();
  }

  @Test
  void doesNotDeleteAKeyThatIsInsertedWhileItsDeleteIsSent() throws Exception {
    try (var admin = Admin.create(connection);
        var connector =
            new KafkaProducer<>(connection, new StringSerializer(), new StringSerializer())) {
      admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all().get();
      connector.send(new ProducerRecord<>(TOPIC, "1", "inserted after the comparison")).get();
      Map<String, Object> client = new HashMap<>(connection);
      client.put("interceptor.classes", BeforeSend.class.getName());
      client.put(
          "action",
          new FutureTask<>(() ->
              connector
                  .send(new ProducerRecord<>(TOPIC, "2", "inserted during the delete"))
                  .get()));
      var sources =
          new TableComparison.Sources(
              null, Capture.of("c", Map.of(), List.of()), admin, client, () -> {});

      try (var deletes = new DeleteWriter(sources, new Table("s", "t", 0), Map::of)) {
        Stream.of("1", "2", "3")
            .forEach(key -> deletes.add(new Difference(Difference.Kind.EXTRA, key, 0, List.of())));
        assertThat(deletes.finish()).isOne();
      }

      List<String> keys = new ArrayList<>();
      try (var reader =
          new TopicReader(admin, client, TOPIC, IsolationLevel.READ_COMMITTED, Map.of())) {
        reader.readToEnd(record -> keys.add(Utils.utf8(record.key())));
      }
      assertThat(keys).containsExactly("1", "2", "3", "3");
    }
  }

  /// The writer's producer and consumer share their properties, so this serves both.
  public static final class BeforeSend
      implements ProducerInterceptor<String, String>, ConsumerInterceptor<byte[], byte[]> {
    private Runnable action;

    @Override
    public void configure(Map<String, ?> config) {
      action = (Runnable) config.get("action");
    }

    @Override
    public ProducerRecord<String, String> onSend(ProducerRecord<String, String> record) {
      action.run();
      return record;
    }

    @Override
    public ConsumerRecords<byte[], byte[]> onConsume(ConsumerRecords<byte[], byte[]> records) {
      return records;
    }

    @Override
    public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {}

    @Override
    public void close() {}
  }
}
