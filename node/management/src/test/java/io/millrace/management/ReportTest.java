package io.millrace.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.report.AuditTail;
import io.millrace.admin.report.BrokerReports;
import io.millrace.admin.report.CoordinatedGroup;
import io.millrace.admin.report.CorruptRange;
import io.millrace.admin.report.LedPartition;
import io.millrace.admin.report.ReaderPlace;
import io.millrace.admin.report.TieredPartition;
import io.millrace.admin.report.TopicReport;
import io.millrace.admin.report.TrafficReport;
import io.millrace.admin.report.TrafficReport.Counts;
import io.millrace.admin.report.TrafficReport.Sample;
import io.millrace.runtime.real.RealWorld;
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
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Reports in JSON.
class ReportTest {

  private static final TopicPartition ORDERS = new TopicPartition("eu-orders", 3);

  @AutoClose private final RealWorld world = RealWorld.builder().loops(1).build();

  @Test
  void longLinesOfAnyCharactersCrossTheWire() {
    String text = String.join("\n", "a" + "🌊".repeat(30_000), "€".repeat(40_000), "end");
    short version = ApiKeys.DESCRIBE_CONFIGS.latestVersion();

    var wire =
        MessageUtil.toByteBufferAccessor(
            new DescribeConfigsResult().setConfigs(KafkaTransport.entries(text)), version);

    assertThat(KafkaTransport.text(new DescribeConfigsResult(wire, version).configs()))
        .isEqualTo(text);
  }

  @Test
  void positionsAndOffsetsCrossTheWire() {
    var readers = List.of(new ReaderPlace(ORDERS, 4_711, 5, -1, "billing-*"));
    var led = List.of(new LedPartition(ORDERS, 1, 2, 30, 40, 50L));
    var corrupt = List.of(new CorruptRange(ORDERS, 5, 6, true));

    assertRoundTrip(BrokerReports.FETCH_POSITIONS, readers);
    assertRoundTrip(BrokerReports.PARTITIONS, led);
    assertRoundTrip(BrokerReports.CORRUPT, corrupt);
  }

  @Test
  void aStoresFailureCrossesTheWire() {
    var tiered =
        List.of(
            new TieredPartition(ORDERS, 1, "", false),
            new TieredPartition(ORDERS, 2, "<E>\n 100%", true));

    assertRoundTrip(BrokerReports.TIERED, tiered);
  }

  @Test
  void trafficCrossesTheWire() {
    var traffic =
        new TrafficReport(
            9,
            List.of(new Sample(60, new Counts(1, 2, 3))),
            List.of(new TopicReport("orders", new Counts(4, 5, Long.MAX_VALUE), 7, 8, 9)),
            new TrafficReport.Requests(List.of(1L, 2L), 3));

    assertRoundTrip(BrokerReports.TRAFFIC, traffic);
  }

  @Test
  void groupsOfAnyNameCrossTheWire() {
    var groups =
        List.of(
            new CoordinatedGroup(
                "a b+\n🌊",
                GroupType.CLASSIC,
                GroupState.PREPARING_REBALANCE,
                Map.of(ORDERS, 7L),
                List.of(ORDERS)),
            new CoordinatedGroup("", GroupType.CONSUMER, GroupState.EMPTY, Map.of(), List.of()));

    assertRoundTrip(BrokerReports.GROUPS, groups);
  }

  /// Also with a field that a later release has added to each record.
  private static <T> void assertRoundTrip(Operation<?, ClusterReport<T>> operation, T report) {
    ClusterReport<T> sent = ClusterReport.of(1, report);
    String json = ApiJson.write(sent);
    String later = json.replaceAll("\\{(\"[a-z_]+\":)", "{\"added\":[1],$1");

    assertThat(ApiJson.readResponse(operation, json)).isEqualTo(sent);
    assertThat(ApiJson.readResponse(operation, later)).isEqualTo(sent);
  }

  @Test
  void eachChangeInTheAuditFileIsToldOnceAndWhole(@TempDir Path directory) throws IOException {
    String change = "{\"event\":\"change\"}";
    Path file = directory.resolve("audit.log");
    var reports = new AuditReports(world, 1, file.toString());
    assertThat(reports.read(0).changes()).isEmpty();

    Files.writeString(file, change + "\n{\"event\":\"sign-in\"}\n{\"event\":\"change\"");
    AuditTail first = reports.read(0);
    assertThat(first.changes()).containsExactly(change);

    Files.writeString(file, ",\"node\":2}\n", StandardOpenOption.APPEND);
    AuditTail second = reports.read(first.position());
    assertThat(second.changes()).containsExactly("{\"event\":\"change\",\"node\":2}");

    Files.writeString(file, change + "\n");
    assertThat(reports.read(second.position()).changes()).containsExactly(change);
  }

  @Test
  void neitherSignInsNorRotationHideAChange(@TempDir Path directory) throws IOException {
    String change = "{\"event\":\"change\",\"n\":%s}";
    String signIns = "{\"event\":\"sign-in\"}\n".repeat(150_000);
    Path file = directory.resolve("audit.log");
    var reports = new AuditReports(world, 1, file.toString());
    Files.writeString(file, change.formatted(1) + "\n" + signIns);
    AuditTail first = reports.read(0);
    assertThat(first.changes()).containsExactly(change.formatted(1));

    Files.writeString(file, change.formatted(2) + "\n", StandardOpenOption.APPEND);
    Files.move(file, directory.resolve("audit.log.1"));
    Files.writeString(file, change.formatted(3) + "\n" + signIns + signIns);
    AuditTail second = reports.read(first.position());
    assertThat(second.changes()).containsExactly(change.formatted(2), change.formatted(3));
    assertThat(reports.read(second.position()).changes()).isEmpty();
    assertThat(new AuditReports(world, 1, file.toString()).read(0).changes()).hasSize(3);
    assertThat(second.truncated()).isFalse();

    Files.writeString(file, (change.formatted(4) + "\n").repeat(50_000), StandardOpenOption.APPEND);
    assertThat(reports.read(second.position()).truncated()).isTrue();
  }
}
