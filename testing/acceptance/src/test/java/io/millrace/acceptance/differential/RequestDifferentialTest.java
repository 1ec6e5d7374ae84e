package io.millrace.acceptance.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Exclusive;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.rolling.Software;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// All sequences share one cluster of each kind. With `-Dacceptance.broker=kafka`, both are Kafka,
/// which shows that the responses do not depend on timing.
@Exclusive
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RequestDifferentialTest {
  private static final int STEPS = 400;

  @AutoClose private Cluster kafka;
  @AutoClose private Cluster judged;
  @AutoClose private Nodes kafkaNodes;
  @AutoClose private Nodes judgedNodes;

  @BeforeAll
  void startClusters() throws IOException {
    Software reference = Software.kafka(Suite.classPath());
    kafkaNodes = new Nodes(reference);
    judgedNodes = new Nodes(Suite.judged() == Suite.Judged.KAFKA ? reference : Software.CURRENT);
    kafka = new Cluster(kafkaNodes.addresses());
    judged = new Cluster(judgedNodes.addresses());
  }

  @Test
  void respondsLikeKafka() {
    Sequence.run(kafka, judged, 1, STEPS);
  }

  @Test
  void aSecondFixedSeedFindsNoDifference() {
    Sequence.run(kafka, judged, 4, STEPS);
  }

  @Test
  void freshSeedsFindNoDifference() {
    Random seeds = Suite.random("request sequences");
    for (int i = 0; i < 100; i++) {
      Sequence.run(kafka, judged, seeds.nextLong(), STEPS);
    }
  }

  @Test
  void everyKnownDifferenceIsDocumented() throws IOException {
    String page = Files.readString(Suite.basedir().resolve("../../docs/differences.md"));
    for (KnownDifference difference : KnownDifference.values()) {
      assertThat(page).as("docs/differences.md").contains("\n| " + difference.row + " |");
    }
  }
}
