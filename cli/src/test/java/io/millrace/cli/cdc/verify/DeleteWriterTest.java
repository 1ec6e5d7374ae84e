package io.millrace.cli.cdc.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.cdc.database.Capture;
import io.millrace.cli.cdc.database.Table;
import io.millrace.cli.management.ManagedNode;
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
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeleteWriterTest {
  private static final String TOPIC = "c.s.t";

  @Test
  void doesNotDeleteAKeyThatIsInsertedWhileItsDeleteIsSent(@TempDir Path dir) throws Exception {
    try (var node = new ManagedNode(dir);
        var admin = Admin.create(node.connection());
        var connector =
            new KafkaProducer<>(
                node.connection(), new StringSerializer(), new StringSerializer())) {
      admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all().get();
      connector.send(new ProducerRecord<>(TOPIC, "1", "inserted after the comparison")).get();
      Map<String, Object> client = new HashMap<>(node.connection());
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
