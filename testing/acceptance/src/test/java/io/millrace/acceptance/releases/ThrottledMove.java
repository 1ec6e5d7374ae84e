package io.millrace.acceptance.releases;

import io.millrace.acceptance.harness.TestCluster;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;

/// A reassignment that its stored throttle keeps from completing.
final class ThrottledMove {
  static final String NAME = "throttled-move";
  static final String SETTING = "reassignment.replication.throttled.replicas";
  static final String VALUE = "x".repeat(500_000);
  static final int RECORDS = 40;

  private ThrottledMove() {}

  static Stream<Release> releases() {
    return Release.having(NAME + ".zip");
  }

  static void write(TestCluster cluster) {
    var topic = new NewTopic("moving", Map.of(0, List.of(1)));
    cluster.clients().create(topic);
    cluster.clients().produceSingly(RECORDS, _ -> new ProducerRecord<>("moving", VALUE));
    // During the move, the ISR is below its minimum, so a lost high watermark would not advance.
    Stored.awaitCheckpoint(cluster, "replication-offset-checkpoint", "moving 0 " + RECORDS);
    cluster.succeed("partition move moving:0 --from 1 --to 2 --throttle 1024 --no-wait --execute");
    cluster.awaitSuccess("config describe topic moving", "0:2:1024");
  }
}
