package io.millrace.tiering.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.junit.jupiter.api.Test;

class SegmentTableTest {

  @Test
  void behavesAsALinkedMap() {
    SegmentTable table = new SegmentTable();
    Map<Uuid, RemoteSegment> model = new LinkedHashMap<>();
    TopicIdPartition orders = new TopicIdPartition(new Uuid(1, 2), 0, "orders");
    Random random = new Random(1);
    for (int step = 0; step < 5_000; step++) {
      Uuid id = new Uuid(random.nextInt(10), random.nextInt(40));
      RemoteSegment segment =
          RemoteSegment.of(
              orders,
              new RemoteLogSegmentMetadata(
                  new RemoteLogSegmentId(orders, id), 0, step, 0, 1, 0, 1, Map.of(0, 0L)),
              step);
      assertThat(table.get(id)).isSameAs(model.get(id));
      if (random.nextBoolean()) {
        table.put(segment);
        model.put(id, segment);
      } else if (model.remove(id) != null) {
        table.drop(segment);
      }
      assertThat(List.copyOf(table)).hasSize(table.size()).isEqualTo(List.copyOf(model.values()));
    }
  }
}
