package io.millrace.console.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.console.report.TrafficReport.Counts;
import io.millrace.console.report.TrafficReport.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReportTest {

  @Test
  void longLinesOfAnyCharactersCrossTheWire() {
    List<String> lines = List.of("a" + "🌊".repeat(30_000), "€".repeat(40_000), "end");
    short version = ApiKeys.DESCRIBE_CONFIGS.latestVersion();
    var wire = MessageUtil.toByteBufferAccessor(Report.CHANGES.result(lines), version);

    assertThat(Report.lines(new DescribeConfigsResult(wire, version))).isEqualTo(lines);
  }

  @Test
  void aLaterVersionMayAddWords() {
    ReaderPlace place = new ReaderPlace(new TopicPartition("orders", 3), 4_711, 5, -1);

    assertThat(ReaderPlace.parse(place.line() + " more")).isEqualTo(place);
  }

  @Test
  void trafficCrossesTheWire() {
    List<Sample> samples = List.of(new Sample(60_000, new Counts(1, 2, 3)));
    TopicReport orders = new TopicReport("orders", new Counts(4, 5, Long.MAX_VALUE), 7, 8);

    TrafficReport read =
        TrafficReport.parse(new TrafficReport(9, samples, List.of(orders)).lines());

    assertThat(read.startedMs()).isEqualTo(9);
    assertThat(read.samples()).isEqualTo(samples);
    assertThat(read.topics()).containsExactly(orders);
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
