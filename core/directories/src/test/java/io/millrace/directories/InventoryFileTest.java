package io.millrace.directories;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class InventoryFileTest {

  @Test
  void hasOneSortedLinePerTopicAndDirectory() {
    var id = new Uuid(1, 2);
    Map<TopicIdPartition, String> replicas = new LinkedHashMap<>();
    replicas.put(new TopicIdPartition(id, 10, "orders"), "/b");
    replicas.put(new TopicIdPartition(id, 0, "orders"), "/a");
    replicas.put(new TopicIdPartition(id, 2, "orders"), "/b");

    assertThat(new String(InventoryFile.encode(replicas), UTF_8).lines().skip(1))
        .containsExactly("0 " + id + " orders /a", "2,10 " + id + " orders /b");
  }
}
