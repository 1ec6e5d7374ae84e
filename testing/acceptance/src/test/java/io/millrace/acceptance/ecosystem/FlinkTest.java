package io.millrace.acceptance.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The exactly-once job in `clients/flink`, which keeps a count for each key in Flink's state.
@OnlyMillrace
class FlinkTest {
  private static final int KEYS = 10;
  private static final int RECORDS_PER_STEP = 1_000;
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  @RegisterExtension
  static final LocalCluster CLUSTER = new LocalCluster(Suite.scratchDirectory("flink"));

  private final Clients clients = new Clients(CLUSTER.bootstrap());
  private final Path checkpoints = Suite.scratchDirectory("checkpoints");
  private final List<String> expected = new ArrayList<>();

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void aJobRestoredFromACheckpointWritesEachRecordOnceDespiteAKilledBroker() throws Exception {
    String classPath = build();
    for (String topic : List.of("in", "out")) {
      CLUSTER.millrace("topic", "create", topic, "--partitions=3");
    }
    try (clients) {
      try (Program.Running job = start(classPath)) {
        produce();
        awaitOutput(job, "read_committed");
        produce();
        // The next checkpoint, which commits these records, is up to two seconds away.
        awaitOutput(job, "read_uncommitted");
        job.handle().destroyForcibly();
        CLUSTER.kill(1);
        job.awaitEnd(PATIENCE);
      }
      try (Program.Running job = start(classPath, latestCheckpoint().toUri().toString())) {
        produce();
        awaitOutput(job, "read_committed");
        CLUSTER.restart(1);
        produce();
        assertThat(awaitOutput(job, "read_committed"))
            .containsExactlyInAnyOrderElementsOf(expected);
      }
    }
  }

  private static String build() throws IOException {
    MavenProject project = MavenProject.copyOf("clients/flink");
    project.mvn("compile", "dependency:build-classpath", "-Dmdep.outputFile=classpath");
    return project.directory().resolve("target/classes")
        + File.pathSeparator
        + Files.readString(project.directory().resolve("classpath")).strip();
  }

  private Program.Running start(String classPath, String... checkpoint) {
    return Program.ofJava(
            List.of(
                "-Xmx768m",
                "-Djava.io.tmpdir=" + Suite.scratchDirectory("job"),
                "--add-opens=java.base/java.util=ALL-UNNAMED",
                "--add-opens=java.base/java.lang=ALL-UNNAMED"),
            classPath,
            "CountingJob",
            Stream.concat(
                    Stream.of(CLUSTER.bootstrap(), checkpoints.toUri().toString()),
                    Stream.of(checkpoint))
                .toArray(String[]::new))
        .start();
  }

  private void produce() {
    try (Producer<String, String> producer = clients.producer()) {
      List<Future<?>> sent = new ArrayList<>();
      for (int i = 0; i < RECORDS_PER_STEP; i++) {
        int number = expected.size();
        String key = "k" + number % KEYS;
        expected.add(key + ":" + number + "=" + (number / KEYS + 1));
        sent.add(producer.send(new ProducerRecord<>("in", key, key + ":" + number)));
      }
      sent.forEach(Clients::get);
    }
  }

  private List<String> awaitOutput(Program.Running job, String isolation) {
    List<String> output =
        Await.until(
            expected.size() + " records are visible with " + isolation,
            PATIENCE,
            Duration.ofMillis(200),
            () ->
                clients.readAll("out", "isolation.level", isolation).stream()
                    .map(ConsumerRecord::value)
                    .toList(),
            values -> values.size() >= expected.size() || !job.isAlive());
    assertThat(job.isAlive()).as(job::err).isTrue();
    return output;
  }

  /// A checkpoint is complete once it has its metadata.
  private Path latestCheckpoint() {
    return Suite.walk(checkpoints)
        .filter(file -> file.endsWith("_metadata"))
        .map(Path::getParent)
        .max(
            Comparator.comparingInt(
                it -> Integer.parseInt(it.getFileName().toString().replace("chk-", ""))))
        .orElseThrow();
  }
}
