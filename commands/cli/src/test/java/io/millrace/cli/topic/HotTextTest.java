package io.millrace.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.CommandRun;
import io.millrace.management.hot.KeyTraffic;
import io.millrace.management.hot.PartitionTraffic;
import io.millrace.management.hot.RecordKey;
import io.millrace.management.hot.TopicTraffic;
import io.millrace.management.hot.advice.HotReport;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Json;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HotTextTest {

  private static HotReport report(long first, long second) {
    List<KeyTraffic> keys =
        List.of(new KeyTraffic(RecordKey.of("a/b"), 70), new KeyTraffic(RecordKey.of("DFW"), 20));
    return new HotReport(
        new TopicTraffic(
            "flights",
            3,
            List.of(
                new PartitionTraffic(0, first, first, 100, 2, keys, 0),
                new PartitionTraffic(1, second, second, 0, 0, List.of(), 0))));
  }

  @Test
  void aPersonReadsTheReasonTheKeysAndTheCures() {
    assertThat(HotText.lines(report(9_000_000, 1_000_000)))
        .startsWith(
            "flights: Partition 0 takes 90 % where 50 % would be even, because its busiest key,"
                + " a/b, lands there.",
            "   63.0 % ± 1.8  partition 0  a/b", "   18.0 % ± 1.8  partition 0  DFW")
        .anyMatch(line -> line.endsWith("The keys of 2 of 3 partitions were not sampled."))
        .contains("    millrace topic alter flights --partitions 6")
        .endsWith("  1 partition is skipped: no leader, or no response from it");
  }

  @Test
  void withoutAHotPartitionTheFullestIsNamed() {
    assertThat(HotText.lines(report(5_500_000, 4_500_000)).getFirst())
        .isEqualTo(
            "flights: no partition is hot: partition 0 takes the most, 55 % where 50 % would be"
                + " even");
    assertThat(HotText.lines(report(5_000, 10)).getFirst())
        .isEqualTo(
            "flights: too little traffic to analyze: 5.0 kB came into 3 partitions in the last minutes");
  }

  @Test
  void anIdleTopicSaysSo() {
    var idle = new PartitionTraffic(0, 0, 0, 0, 0, List.of(), 0);

    assertThat(HotText.lines(new HotReport(new TopicTraffic("flights", 1, List.of(idle)))))
        .containsExactly("flights: No recent traffic in 1 partition, so there are no hot keys.");
  }

  @Test
  void aTopicIsNotCalledIdleWhileALeaderHasNotReported() {
    assertThat(HotText.lines(report(0, 0))).noneMatch(line -> line.contains("No recent traffic"));
  }

  @Test
  void aProgramReadsTheSame() {
    assertThat(Json.write(HotText.json(report(9_000_000, 1_000_000))))
        .startsWith("{\"topic\":\"flights\",\"sentence\":\"Partition 0 takes 90 %")
        .contains(
            "\"hot\":[0]",
            "{\"key\":\"a/b\",\"of_topic\":0.63,\"of_partition\":0.7,",
            "\"of_partition_error\":0.02}");
  }

  @Test
  void aPlanIsAFileOfProperties() {
    assertThat(PlacementFile.lines(report(9_000_000, 1_000_000), 2))
        .endsWith("topics=flights", "key.a%2Fb=0", "key.DFW=1");
    HotReport unknown =
        new HotReport(
            new TopicTraffic("t", 1, List.of(new PartitionTraffic(0, 1, 1, 0, 0, List.of(), 0))));
    assertThatThrownBy(() -> PlacementFile.lines(unknown, 2))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining("no busy keys");
  }

  @ParameterizedTest
  @CsvSource({
    "--plan 5,--plan needs a topic",
    "t --plan 0,1 to 20 keys",
    "t --plan 21,1 to 20 keys",
    "t --plan 5 --json,exclude each other",
    "a/b,invalid topic name a/b"
  })
  void wrongWordsAreRefusedBeforeTheClusterIsAsked(String words, String reason) {
    CommandRun run = CommandRun.of(("topic hot " + words + " -b 127.0.0.1:1").split(" "));

    assertThat(run.status()).isEqualTo(2);
    assertThat(run.err()).contains(reason);
  }
}
