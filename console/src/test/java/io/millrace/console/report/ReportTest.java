package io.millrace.console.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.report.TieredPartition;
import io.millrace.console.report.TrafficReport.Counts;
import io.millrace.console.report.TrafficReport.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReportTest {

  @Test
  void longLinesOfAnyCharactersCrossTheWire() {
    String text = String.join("\n", "a" + "🌊".repeat(30_000), "€".repeat(40_000), "end");
    short version = ApiKeys.DESCRIBE_CONFIGS.latestVersion();
    var wire = MessageUtil.toByteBufferAccessor(Report.CHANGES.result(text), version);

    assertThat(Report.text(new DescribeConfigsResult(wire, version))).isEqualTo(text);
  }

  @Test
  void aLaterVersionMayAddWords() {
    ReaderPlace place = new ReaderPlace(new TopicPartition("orders", 3), 4_711, 5, -1);

    assertThat(ReaderPlace.parse(place.line() + " more")).isEqualTo(place);
  }

  @Test
  void aStoresFailureIsOneWordOfItsLine() {
    for (String failure : List.of("", "<Error>\n 503 slow down, 100%")) {
      var partition = new TieredPartition(new TopicPartition("orders", 3), 4_711, failure);

      assertThat(TieredLines.line(partition)).hasLineCount(1);
      assertThat(TieredLines.parse(TieredLines.line(partition))).isEqualTo(partition);
      assertThat(TieredLines.parse(TieredLines.line(partition) + " more")).isEqualTo(partition);
    }
  }

  @Test
  void trafficCrossesTheWire() {
    List<Sample> samples = List.of(new Sample(60_000, new Counts(1, 2, 3)));
    TopicReport orders = new TopicReport("orders", new Counts(4, 5, Long.MAX_VALUE), 7, 8);

    TrafficReport.Writer written = new TrafficReport.Writer();
    written.add(orders);

    TrafficReport read = TrafficReport.parse(written.finish(9, samples).toString());

    assertThat(read.startedMs()).isEqualTo(9);
    assertThat(read.samples()).isEqualTo(samples);
    assertThat(read.topics()).containsExactly(orders);
  }

  @Test
  void aLaterVersionMayAddWordsToEachLineOfTraffic() {
    TrafficReport read = TrafficReport.parse("9 1 x\n5 1 2 3 x\na 1 2 3 4 5 x y\nb 0 0 0 1 6 x");

    assertThat(read.samples()).containsExactly(new Sample(5, new Counts(1, 2, 3)));
    assertThat(read.topics())
        .containsExactly(
            new TopicReport("a", new Counts(1, 2, 3), 4, 5),
            new TopicReport("b", new Counts(0, 0, 0), 1, 6));
  }

  @Test
  void aBrokerWithoutReplicasReportsNoTopic() {
    assertThat(TrafficReport.parse("9 1\n5 0 0 0").topics()).isEmpty();
  }

  @Test
  void groupsOfAnyNameCrossTheWire() {
    Map<TopicPartition, Long> committed =
        Map.of(new TopicPartition("orders", 3), Long.MAX_VALUE, new TopicPartition("b", 0), 0L);
    List<CoordinatedGroup> groups =
        List.of(
            new CoordinatedGroup(
                "a b+%20\r\n🌊", GroupType.CLASSIC, GroupState.PREPARING_REBALANCE, committed),
            new CoordinatedGroup("", GroupType.CONSUMER, GroupState.EMPTY, Map.of()));
    StringBuilder text = new StringBuilder();

    groups.forEach(group -> group.writeTo(text));

    assertThat(text.toString().lines().map(CoordinatedGroup::parse)).isEqualTo(groups);
  }

  @Test
  void eachChangeInTheAuditFileIsToldOnceAndWhole(@TempDir Path directory) throws IOException {
    String change = "{\"event\":\"change\"}";
    Path file = directory.resolve("audit.log");
    assertThat(AuditTail.read(file.toString(), 0).changes()).isEmpty();

    Files.writeString(file, change + "\n{\"event\":\"sign-in\"}\n{\"event\":\"change\"");
    AuditTail first = AuditTail.read(file.toString(), 0);
    assertThat(first.changes()).containsExactly(change);

    Files.writeString(file, ",\"node\":2}\n", StandardOpenOption.APPEND);
    AuditTail second = AuditTail.read(file.toString(), first.position());
    assertThat(second.changes()).containsExactly("{\"event\":\"change\",\"node\":2}");

    Files.writeString(file, change + "\n");
    assertThat(AuditTail.read(file.toString(), second.position()).changes())
        .containsExactly(change);
  }
}
