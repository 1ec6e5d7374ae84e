package io.millrace.console.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.client.ClusterClients;
import io.millrace.console.call.Coverage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/// Changes of all nodes, from the topic that they write to.
class AuditTopicEndTest {

  private static final TopicPartition AUDIT = new TopicPartition("audit", 0);

  private final List<String> lines = new ArrayList<>();
  private final RecentChanges changes = new RecentChanges();
  private final AuditTopicEnd end = new AuditTopicEnd(new AuditClients(), "audit", changes);

  private List<Change> read() {
    assertThat(end.read()).isEqualTo(Coverage.COMPLETE);
    return changes.newestFirst().reversed();
  }

  private void write(String user, String event) {
    lines.add(
        "{\"time\":\"2026-12-21T10:00:00Z\",\"event\":\"%s\",\"user\":\"User:%s\",\"result\":\"NONE\"}"
            .formatted(event, user));
  }

  @Test
  void eachLookAddsWhatIsNew() {
    write("alice", "change");
    write("bob", "sign-in");
    assertThat(read()).extracting(Change::who).containsExactly("alice");

    write("carol", "change");
    assertThat(read()).extracting(Change::who).containsExactly("alice", "carol");
    assertThat(read()).extracting(Change::who).containsExactly("alice", "carol");
  }

  @Test
  void signInsHideNoChangeAndADuplicateCountsOnce() {
    write("alice", "change");
    write("alice", "change");
    for (int i = 0; i < 6_000; i++) {
      write("bob", "sign-in");
    }
    assertThat(read()).extracting(Change::who).containsExactly("alice");
  }

  /// Consumers of a topic with these lines.
  private final class AuditClients implements ClusterClients {
    @Override
    public Map<String, Object> connection() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Admin admin() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Consumer<byte[], byte[]> consumer(Map<String, Object> more) {
      MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("none");
      consumer.updatePartitions("audit", List.of(new PartitionInfo("audit", 0, null, null, null)));
      consumer.updateBeginningOffsets(Map.of(AUDIT, 0L));
      consumer.updateEndOffsets(Map.of(AUDIT, (long) lines.size()));
      consumer.schedulePollTask(() -> {
        for (long offset = consumer.position(AUDIT); offset < lines.size(); offset++) {
          byte[] line = lines.get((int) offset).getBytes(StandardCharsets.UTF_8);
          consumer.addRecord(new ConsumerRecord<>("audit", 0, offset, null, line));
        }
      });
      return consumer;
    }

    @Override
    public Producer<byte[], byte[]> producer(Map<String, Object> more) {
      throw new UnsupportedOperationException();
    }
  }
}
