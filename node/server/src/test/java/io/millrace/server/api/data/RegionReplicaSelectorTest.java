package io.millrace.server.api.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.replica.ClientMetadata;
import org.apache.kafka.common.replica.PartitionView;
import org.apache.kafka.common.replica.ReplicaView;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegionReplicaSelectorTest {
  @ParameterizedTest
  @CsvSource({"eu, 1", "eu/b, 2", "us, 4", "us/a, 3", "us/c, 4", "ap/b, 1", "'', 1"})
  void choosesTheClosestReplica(String rack, int expected) {
    ReplicaView leader = replica(1, "eu/a", 10);
    var view =
        new PartitionView.DefaultPartitionView(
            Set.of(leader, replica(2, "eu/b", 10), replica(3, "us/a", 8), replica(4, "us/b", 9)),
            leader);
    var client =
        new ClientMetadata.DefaultClientMetadata(
            rack, "", InetAddress.getLoopbackAddress(), KafkaPrincipal.ANONYMOUS, "PLAINTEXT");

    assertThat(new RegionReplicaSelector().select(new TopicPartition("orders", 0), client, view))
        .map(it -> it.endpoint().id())
        .contains(expected);
  }

  private static ReplicaView replica(int id, String rack, long logEndOffset) {
    return new ReplicaView.DefaultReplicaView(new Node(id, "host", 9092, rack), logEndOffset, 0);
  }
}
