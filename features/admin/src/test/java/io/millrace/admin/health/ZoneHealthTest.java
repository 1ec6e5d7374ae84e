package io.millrace.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ZoneHealthTest {
  private static final Map<Integer, String> DEDICATED = Map.of(7, "a", 8, "a", 9, "c");

  @Test
  void twoOfThreeVotersInOneZoneGetAWarningThatNamesOtherHosts() {
    Diagnosis diagnosis = diagnose("aabc", 1, 2, 3);

    assertThat(diagnosis.whole()).isTrue();
    assertThat(diagnosis.problems())
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.text()).contains("zone a", "2 of 3 voters");
          assertThat(problem.remedy()).endsWith("--controllers h1,h3,h4");
        });
  }

  @Test
  void dedicatedControllersCount() {
    assertThat(diagnose("abc", 7, 8, 9).problems())
        .extracting(Problem::kind)
        .containsExactly(ProblemKind.ZONE_QUORUM);
  }

  @Test
  void twoZonesNeedAThird() {
    assertThat(diagnose("aab", 1, 2, 3).problems().getFirst().remedy()).contains("a third zone");
  }

  @Test
  void spreadVotersAndASingleZoneGetNoWarning() {
    assertThat(diagnose("aabc", 1, 3, 4).problems()).isEmpty();
    assertThat(diagnose("aaa", 1, 2, 3).problems()).isEmpty();
  }

  /// @param zones a letter for each broker
  private static Diagnosis diagnose(String zones, int... voters) {
    var cluster = new ImageFacts(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), 0);
    for (int id = 1; id <= zones.length(); id++) {
      cluster.brokers().put(id, new Node(id, "h" + id, 9092, zones.substring(id - 1, id)));
      cluster.directories().put(id, Map.of());
    }
    var members =
        IntStream.of(voters).mapToObj(id -> new QuorumView.Member(id, 0, 1, 1, Uuid.ONE_UUID));
    var quorum =
        new QuorumStatus.Active(
            new QuorumView(voters[0], 1, 1, 0, members.toList(), List.of()),
            DEDICATED.containsKey(voters[0]) ? new VoterRacks(DEDICATED) : VoterRacks.NONE,
            ObserverControllers.NONE);
    return Diagnosis.of(
        new HealthSnapshot(
            cluster,
            quorum,
            Map.of(),
            Map.of(),
            Map.of(),
            false,
            Observation.unknown("not requested"),
            Observation.of(List.of()),
            Map.of()));
  }
}
