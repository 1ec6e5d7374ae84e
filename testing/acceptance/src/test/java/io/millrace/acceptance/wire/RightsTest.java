package io.millrace.acceptance.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Software;
import io.millrace.acceptance.harness.Suite;
import io.millrace.server.rights.RightsTable;
import io.millrace.server.rights.RightsTable.Listener;
import io.millrace.server.rights.RightsTable.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Each API × each right that it asks for, missing. Apache Kafka is asked first, then Millrace:
/// both answer what the table says, with the same errors, and nothing has changed.
class RightsTest {

  private static List<Row> rows;
  private static RightsNode kafka;
  private static RightsNode millrace;
  private static String kafkaBefore;
  private static String millraceBefore;

  @BeforeAll
  static void start() throws IOException {
    rows =
        RightsTable.rows(
            Files.readString(
                Suite.basedir()
                    .resolve("../../node/server/src/test/resources/rights.txt")
                    .normalize()));
    kafka = new RightsNode(Software.KAFKA);
    kafkaBefore = fill(kafka);
    millrace = new RightsNode(Software.MILLRACE);
    millraceBefore = fill(millrace);
  }

  private static String fill(RightsNode node) throws IOException {
    Set<List<String>> missing = new LinkedHashSet<>();
    List<String> toCreate = List.of("CREATE CLUSTER", "CREATE TOPIC");
    missing.add(toCreate);
    rows.forEach(row -> missing.add(row.missing()));
    node.deny(missing);
    node.fill(RightsNode.without(toCreate));
    return node.state();
  }

  @AfterAll
  static void stop() throws IOException {
    kafka.close();
    millrace.close();
  }

  @TestFactory
  Stream<DynamicTest> millraceRefusesAsKafka() throws IOException {
    Set<ApiKeys> ofBrokers = millrace.advertised(Listener.BROKER);
    Set<ApiKeys> ofControllers = millrace.advertised(Listener.CONTROLLER);
    return rows.stream()
        .filter(row ->
            (row.listener() == Listener.BROKER ? ofBrokers : ofControllers).contains(row.api()))
        .map(row -> DynamicTest.dynamicTest(row.toString(), () -> check(row)));
  }

  private static void check(Row row) throws IOException {
    Map<Errors, Integer> expected = errors(kafka, row);
    assertThat(kafka.state()).as("nothing changed at Kafka").isEqualTo(kafkaBefore);
    assertThat(errors(millrace, row)).isEqualTo(expected);
    assertThat(millrace.state()).as("nothing changed at Millrace").isEqualTo(millraceBefore);
  }

  /// Those of the answer, which must be what the table says.
  private static Map<Errors, Integer> errors(RightsNode node, Row row) throws IOException {
    if (row.closes()) {
      assertThatThrownBy(() -> ask(node, row)).isInstanceOf(IOException.class);
      return Map.of();
    }
    AbstractResponse response = ask(node, row);
    assertThat(row.fits(response)).as(node + ": " + response.data()).isTrue();
    return response.errorCounts();
  }

  private static AbstractResponse ask(RightsNode node, Row row) throws IOException {
    return node.ask(
        RightsNode.without(row.missing()), row.listener(), row.api(), row.version(), row.request());
  }
}
