package io.millrace.management.hot.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.management.hot.KeyTraffic;
import io.millrace.management.hot.PartitionTraffic;
import io.millrace.management.hot.RecordKey;
import io.millrace.management.hot.TopicTraffic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HotReportTest {

  /// What the busiest airports bring of 20,000 flights, in thousandths.
  private static final List<PartitionTraffic> FLIGHTS =
      List.of(
          partition(0, 109, Map.of()),
          partition(1, 277, Map.of("DFW", 55, "ORD", 55, "PHX", 32, "EWR", 22, "MCO", 18)),
          partition(2, 156, Map.of()),
          partition(3, 229, Map.of("ATL", 45, "MSP", 25, "PHL", 23)),
          partition(4, 117, Map.of()),
          partition(5, 112, Map.of()));

  private static PartitionTraffic partition(int index, int share, Map<String, Integer> keys) {
    List<KeyTraffic> busiest = new ArrayList<>();
    keys.forEach((key, bytes) -> busiest.add(new KeyTraffic(RecordKey.of(key), bytes)));
    busiest.sort(
        Comparator.comparingLong(KeyTraffic::bytes)
            .reversed()
            .thenComparing(key -> key.key().text()));
    return new PartitionTraffic(
        index, share * 10_000L, share * 10_000L, keys.isEmpty() ? 0 : share, 2, busiest, 0);
  }

  private static String sentence(PartitionTraffic hot) {
    List<PartitionTraffic> all = new ArrayList<>(List.of(hot));
    for (int i = 1; i < 4; i++) {
      all.add(partition(i, 100, Map.of()));
    }
    return String.valueOf(new HotReport(new TopicTraffic("t", 4, all)).sentence());
  }

  @Test
  void aCompactedTopicIsNotOfferedMorePartitions() {
    assertThat(new HotReport(new TopicTraffic("flights", 6, FLIGHTS), true).cures())
        .extracting(Cure::toString)
        .filteredOn(it -> !it.contains("share.order"))
        .isNotEmpty()
        .allMatch(it -> it.contains("compaction") && !it.contains("--partitions"));
  }

  @Test
  void saysTheReasonInOneSentence() {
    assertThat(new HotReport(new TopicTraffic("flights", 6, FLIGHTS)).sentence())
        .isEqualTo(
            "Partition 1 takes 28 % where 17 % would be even, because its two busiest keys, DFW and"
                + " ORD, both land there.");
    assertThat(sentence(partition(0, 700, Map.of("one", 650, "two", 1))))
        .endsWith("because its busiest key, one, lands there.");
    assertThat(sentence(partition(0, 700, Map.of("a", 5, "b", 4, "c", 3, "d", 3))))
        .endsWith("because many keys land there, none of them large.");
    assertThat(sentence(new PartitionTraffic(0, 7_000_000, 0, 100, 2, List.of(), 0)))
        .endsWith("because producers choose it for records without a key.");
    assertThat(sentence(new PartitionTraffic(0, 7_000_000, 0, 100, 2, List.of(), 100)))
        .endsWith("because many keys land there, none of them large.");
    assertThat(sentence(partition(0, 700, Map.of()))).endsWith("and its keys are not known yet.");
  }

  @Test
  void eachCureHasItsComputedEffect() {
    List<Cure> cures = new HotReport(new TopicTraffic("flights", 6, FLIGHTS)).cures();

    assertThat(cures)
        .extracting(Cure::what)
        .containsExactly(
            "pin the 3 busiest keys",
            "salt DFW and ORD over 2 partitions",
            "12 partitions",
            "give the partition to all workers of an ordered queue");
    assertThat(cures.getFirst().fullest()).isBetween(0.18, 0.19);
    assertThat(cures.get(1).fullest()).as("partition 3 is the fullest then").isEqualTo(0.229);
    assertThat(cures.get(2).fullest()).isBetween(0.14, 0.18);
    assertThat(cures.getLast().fullest()).isEqualTo(0.277);
  }

  @Test
  void anOrderedQueueIsRecommendedForManyKeysAndNotForOne() {
    assertThat(commands(Map.of("a", 9, "b", 8, "c", 8, "d", 7, "e", 7)))
        .startsWith("millrace config set group GROUP share.order=key");
    assertThat(commands(Map.of("a", 600, "b", 8))).noneMatch(it -> it.contains("share.order"));
    assertThat(commands(Map.of())).as("unknown keys").noneMatch(it -> it.contains("share.order"));
  }

  private static List<String> commands(Map<String, Integer> keys) {
    var all =
        List.of(partition(0, 800, keys), partition(1, 100, Map.of()), partition(2, 100, Map.of()));
    return new HotReport(new TopicTraffic("t", 3, all))
        .cures().stream().map(Cure::command).toList();
  }

  @Test
  void theBusiestKeysGoWholeToTheEmptiestPartitions() {
    Map<RecordKey, Integer> places =
        new HotReport(new TopicTraffic("flights", 6, FLIGHTS)).placement(3);

    assertThat(places)
        .containsExactly(
            Map.entry(RecordKey.of("DFW"), 0),
            Map.entry(RecordKey.of("ORD"), 5),
            Map.entry(RecordKey.of("ATL"), 4));
  }

  @Test
  void moreKeysOrPartitionsDoNotHelpRecordsWithoutAKey() {
    PartitionTraffic chosen = new PartitionTraffic(0, 7_000_000, 0, 100, 2, List.of(), 0);
    List<PartitionTraffic> all =
        List.of(chosen, partition(1, 100, Map.of()), partition(2, 100, Map.of()));

    assertThat(new HotReport(new TopicTraffic("t", 3, all)).cures())
        .singleElement()
        .satisfies(cure -> {
          assertThat(cure.what()).isEqualTo("name no partition for records without a key");
          assertThat(cure.fullest()).isBetween(0.36, 0.38);
        });
  }

  @Test
  void anEvenTopicNeedsNoCure() {
    HotReport report =
        new HotReport(
            new TopicTraffic(
                "t", 2, List.of(partition(0, 500, Map.of()), partition(1, 510, Map.of()))));

    assertThat(report.sentence()).isNull();
    assertThat(report.cures()).isEmpty();
  }
}
