package io.millrace.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Node 1 is about to stop. Brokers 2 and 4 share a region, and broker 5 does not respond.
class StopCheckTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # replicas | ISR | min ISR | min racks | blocker | unavoidable
          123  | 123 | 2 | 2 |                     |
          123  | 23  | 2 | 1 |                     |
          123  | 12  | 1 | 1 |                     |
          123  | 12  | 2 | 1 | min.insync.replicas |
          125  | 125 | 2 | 1 | min.insync.replicas |
          123  | 1   | 1 | 1 | offline: orders-0   |
          1234 | 124 | 2 | 2 | min.insync.racks    |
          123  | 123 |   | 1 | DESCRIBE_CONFIGS    |
          1    | 1   | 2 | 1 |                     | offline
          123  | 123 | 3 | 1 |                     | min.insync.replicas
          123  | 12  | 3 | 1 | min.insync.replicas |
          """)
  void checksPartitions(
      String replicas,
      String isr,
      Integer minIsr,
      int minRacks,
      String blocker,
      String unavoidable) {
    ImageFacts cluster = cluster();
    var partition = new TopicPartitionInfo(0, nodes(isr).getFirst(), nodes(replicas), nodes(isr));
    cluster.topics().put("orders", new TopicDescription("orders", false, List.of(partition)));

    StopCheck check =
        StopCheck.ofBroker(
            1,
            cluster,
            minIsr == null ? Map.of() : Map.of("orders", minIsr),
            Map.of("orders", minRacks));

    assertFinding(check.blockers(), blocker);
    assertFinding(check.unavoidable(), unavoidable);
  }

  @Test
  void topicsThatTheUserCannotSeeBlockTheStop() {
    ImageFacts cluster = cluster();
    var replicas = Map.of(new TopicPartition("hidden", 0), new ReplicaInfo(1, 0, false));
    cluster.directories().put(1, Map.of("/data", new LogDirDescription(null, replicas)));

    assertFinding(StopCheck.ofBroker(1, cluster, Map.of(), Map.of()).blockers(), "DESCRIBE");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # voters, leader first | lag of voter 3 | its last fetch | blocker | unavoidable
          123   | 0    | 11 |        |
          123   | 0    | 10 | 2 of 3 |
          213   | 5000 | 11 | 2 of 3 |
          213   | -1   | -1 | 2 of 3 |
          12345 | -1   | -1 |        |
          234   | -1   | -1 |        |
          1     | 0    | 11 |        | 1 of 1
          13    | 0    | 11 |        | 2 of 2
          """)
  void checksTheQuorum(
      String voters, long lag, long lastFetchMs, String blocker, String unavoidable) {
    var members =
        nodes(voters).stream()
            .map(it ->
                it.id() == 3
                    ? new QuorumView.Member(3, lag, lastFetchMs, -1, Uuid.ONE_UUID)
                    : new QuorumView.Member(it.id(), 0, 11, 11, Uuid.ONE_UUID))
            .toList();

    StopCheck check =
        StopCheck.ofVoter(
            1, new QuorumView(members.getFirst().id(), 1, 12, 0, members, List.of()), 10);

    assertFinding(check.blockers(), blocker);
    assertFinding(check.unavoidable(), unavoidable);
  }

  private static void assertFinding(List<String> findings, String expected) {
    assertThat(findings).hasSize(expected == null ? 0 : 1).allMatch(it -> it.contains(expected));
  }

  private static ImageFacts cluster() {
    var cluster = new ImageFacts(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), 1);
    nodes("12345").forEach(node -> cluster.brokers().put(node.id(), node));
    nodes("1234").forEach(node -> cluster.directories().put(node.id(), Map.of()));
    return cluster;
  }

  private static List<Node> nodes(String ids) {
    return ids.chars()
        .map(digit -> digit - '0')
        .mapToObj(id -> new Node(id, "host", 1, "region" + (id == 4 ? 2 : id)))
        .toList();
  }
}
