package io.millrace.server.rights;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.server.rights.RightsTable.Listener;
import io.millrace.server.rights.RightsTable.Row;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Each API of a whole node × each right that it asks for, missing: Kafka's answer, and nothing
/// changed. The table is `rights.txt`.
class RightsTableTest {

  @TempDir Path dir;
  private RightsCluster cluster;

  /// What the cluster knows before the first refusal.
  private String before;

  @AfterEach
  void stop() throws Exception {
    if (cluster != null) {
      cluster.close();
    }
  }

  @TestFactory
  Stream<DynamicTest> aNodeAnswersAsKafka() throws Exception {
    return rowsOn(RightsCluster.ofOneNode(dir));
  }

  @TestFactory
  Stream<DynamicTest> aBrokerAndItsControllerAnswerAsKafka() throws Exception {
    return rowsOn(RightsCluster.ofTwoNodes(dir));
  }

  private Stream<DynamicTest> rowsOn(RightsCluster started) throws IOException {
    cluster = started;
    ShortOfRights.lacks(Set.of("CREATE CLUSTER", "CREATE TOPIC"));
    cluster.fill(ShortOfRights.CLIENT);
    before = cluster.state();
    List<DynamicTest> tests = new ArrayList<>();
    for (Listener listener : Listener.values()) {
      Set<ApiKeys> advertised = cluster.advertised(listener);
      List<Row> rows =
          table().stream()
              .filter(row -> row.listener() == listener && advertised.contains(row.api()))
              .toList();
      rows.forEach(row -> tests.add(DynamicTest.dynamicTest(row.toString(), () -> check(row))));
      advertised.removeAll(RightsTable.FREE);
      rows.forEach(row -> advertised.remove(row.api()));
      assertThat(advertised).as("APIs of a %s without a row in rights.txt", listener).isEmpty();
    }
    return tests.stream();
  }

  private static List<Row> table() throws IOException {
    try (InputStream in =
        Objects.requireNonNull(RightsTable.class.getResourceAsStream("/rights.txt"))) {
      return RightsTable.rows(new String(in.readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  private void check(Row row) throws IOException {
    ShortOfRights.lacks(
        row.missing().stream().map(right -> right.replace("~", "")).collect(Collectors.toSet()));
    if (row.closes()) {
      assertThatThrownBy(() -> ask(row)).isInstanceOf(IOException.class);
      assertThat(ShortOfRights.refused()).as("refused").isEqualTo(row.missing());
      assertThat(cluster.state()).as("nothing changed").isEqualTo(before);
      return;
    }
    AbstractResponse response = ask(row);
    assertThat(ShortOfRights.refused()).as("refused").isEqualTo(row.missing());
    assertThat(row.fits(response)).as(response.data().toString()).isTrue();
    if (!row.hidden().isEmpty()) {
      ShortOfRights.lacks(Set.of());
      assertThat(ask(row).data().toString()).as("with all rights").contains(row.hidden());
    }
    assertThat(cluster.state()).as("nothing changed").isEqualTo(before);
  }

  private AbstractResponse ask(Row row) throws IOException {
    return cluster.ask(
        ShortOfRights.CLIENT, row.listener(), row.api(), row.version(), row.request());
  }
}
