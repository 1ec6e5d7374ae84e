package io.millrace.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Brokers 1 and 4 are in eu, 2 and 5 in us, 3 and 6 in ap. The dedicated controllers are 0 in eu
/// (down), 7 in us, 8 in ap, and 9 without a rack.
class RegionHealthTest {
  private String leaderRegion = "eu";
  private String rackOfVoter7 = "us/a";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # replicas | ISR | min ISR | min racks | voters | ap eu us | advice
          123    | 123    | 2 | 1 | 123 | yes yes yes | can lose a region: ap yes, eu yes, us yes
          123456 | 123456 | 2 | 2 | 123 | yes yes yes | healthy
          1234   | 1234   | 2 | 1 | 123 | yes no yes  | topic orders min.insync.racks=2
          123    | 123    | 1 | 1 | 123 | no no no    | could lose acknowledged records
          1      | 1      | 2 | 2 | 123 | yes no yes  | reassign orders --replication-factor 3
          124    | 124    | 2 | 2 | 123 | yes no no   | partition balance
          123    | 123    | 3 | 2 | 123 | no no no    | min.insync.replicas=2
          123    | 123    | 2 | 3 | 123 | no no no    | no region to spare
          123    | 12     | 2 | 2 | 123 | yes no no   | out of sync
          1234   | 14     | 2 | 2 | 123 | no no no    | 1 cannot be written
          123    | 123    | 2 | 2 | 124 | yes no yes  | quorum add
          123    | 123    | 2 | 2 | 1234 | yes no yes | quorum remove 4
          123    | 123    | 2 | 2 | 0123 | no no no   | quorum remove 0
          123    | 123    | 2 | 2 | 789 | unknown unknown unknown | voters [9]
          123    | 123    | 2 | 2 | 178 | yes yes yes | healthy
          123    | 123    | 2 | 2 | 278 | yes yes no  | quorum add
          123    | 123    | 2 | 2 | 078 | no yes no   | restore the missing voters
          """)
  void answersForEachRegion(
      String replicas,
      String isr,
      int minIsr,
      int minRacks,
      String voters,
      String answers,
      String advice) {
    Diagnosis diagnosis = diagnose(replicas, isr, Map.of("orders", minIsr), minRacks, voters);

    assertThat(diagnosis.regionLoss())
        .extracting(RegionLoss::survivable)
        .containsExactly(answers.split(" "));
    assertThat(diagnosis.lines()).anyMatch(line -> line.contains(advice));
  }

  @Test
  void aRemedyForSeveralTopicsIsACompleteCommand() {
    assertThat(remedy(RegionRisk.MIN_RACKS_TOO_HIGH, 2))
        .isEqualTo(
            "millrace config set topic t0 min.insync.racks=2"
                + " && millrace config set topic t1 min.insync.racks=2");
    assertThat(remedy(RegionRisk.TOO_FEW_REPLICAS, 12))
        .startsWith("millrace partition reassign t0 t1 ")
        .endsWith(" t9 --replication-factor 3 --execute  # and 2 more: run health again");
    assertThat(remedy(RegionRisk.UNEVEN_PLACEMENT, 12))
        .isEqualTo("millrace partition balance --execute");
  }

  @Test
  void aTopicInARemedyIsNotTakenForAnOption() {
    var partitions = List.of(new TopicPartition("-orders", 0));

    assertThat(RegionRisk.TOO_FEW_REPLICAS.toProblem(List.of("eu"), partitions).remedy())
        .isEqualTo("millrace partition reassign --replication-factor 3 --execute -- -orders");
    assertThat(RegionRisk.MIN_RACKS_TOO_HIGH.toProblem(List.of("eu"), partitions).remedy())
        .isEqualTo("millrace config set topic -- -orders min.insync.racks=2");
  }

  private static String remedy(RegionRisk risk, int topics) {
    var partitions = IntStream.range(0, topics).mapToObj(i -> new TopicPartition("t" + i, 0));
    return risk.toProblem(List.of("eu"), partitions.toList()).remedy();
  }

  @Test
  void aRiskDoesNotBlockRestarts() {
    Diagnosis diagnosis = diagnose("1", "1", Map.of("orders", 1), 1, "124");

    assertThat(diagnosis.survivesRegionLoss()).isFalse();
    assertThat(diagnosis.whole()).isTrue();
  }

  @Test
  void unreadableSettingsAreNotAYes() {
    assertThat(diagnose("123", "123", Map.of(), 2, "123").survivesRegionLoss()).isFalse();
  }

  @Test
  void warnsOfAPreferredRegionWithoutBrokers() {
    leaderRegion = "europe";

    assertThat(diagnose("123", "123", Map.of("orders", 2), 2, "123").problems())
        .extracting(Problem::remedy)
        .containsExactly("set it to one of [ap, eu, us]");
  }

  @Test
  void regionsThatDifferOnlyInCaseAreNotAYes() {
    rackOfVoter7 = "US/a";

    assertThat(diagnose("123", "123", Map.of("orders", 2), 2, "278").survivesRegionLoss())
        .isFalse();
  }

  private Diagnosis diagnose(
      String replicas, String isr, Map<String, Integer> minIsr, int minRacks, String voters) {
    var cluster = new ImageFacts(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), 1);
    for (Node node : nodes("123456")) {
      cluster.brokers().put(node.id(), node);
      cluster.directories().put(node.id(), Map.of());
    }
    var partition = new TopicPartitionInfo(0, nodes(isr).getFirst(), nodes(replicas), nodes(isr));
    cluster.topics().put("orders", new TopicDescription("orders", false, List.of(partition)));
    var members =
        nodes(voters).stream()
            .map(it -> new QuorumView.Member(it.id(), 0, it.id() == 0 ? -1 : 1, 1, Uuid.ONE_UUID))
            .toList();
    var quorum =
        new QuorumStatus.Active(
            new QuorumView(1, 1, 1, 0, members, List.of()),
            new VoterRacks(Map.of(0, "eu/a", 7, rackOfVoter7, 8, "ap/a")),
            ObserverControllers.NONE);
    return Diagnosis.of(
        new HealthSnapshot(
            cluster,
            quorum,
            minIsr,
            Map.of("orders", minRacks),
            Map.of("orders", leaderRegion),
            true,
            Observation.unknown("not requested"),
            Observation.of(List.of()),
            Map.of()));
  }

  private static List<Node> nodes(String digits) {
    return digits
        .chars()
        .map(digit -> digit - '0')
        .mapToObj(id -> new Node(id, "host", 9092, List.of("ap/", "eu/", "us/").get(id % 3) + id))
        .toList();
  }
}
