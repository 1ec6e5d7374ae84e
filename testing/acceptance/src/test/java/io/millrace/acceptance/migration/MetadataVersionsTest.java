package io.millrace.acceptance.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.DumpLog;
import io.millrace.acceptance.harness.KafkaTool;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Software;
import io.millrace.acceptance.harness.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Directories of the metadata versions between the oldest and the newest that Kafka knows, with
/// snapshots in the metadata log.
@OnlyMillrace
class MetadataVersionsTest {

  /// The oldest one, in a static quorum as all were then: used by Kafka, then by Millrace, whose
  /// metadata Kafka's own tools read.
  @Test
  void theOldestWithSnapshots() {
    try (NodeProcess node =
        NodeProcess.single(1)
            .with("metadata.log.max.record.bytes.between.snapshots", "500")
            .formattedByKafkaWithStaticVoter("--release-version", "3.3-IV3")
            .serve(Software.KAFKA)) {
      Clients clients = node.clients();
      Filling filling = new Filling(clients);
      filling.one("first");
      filling.group("members", "classic", "first");
      filling.one("second");
      SortedMap<String, List<String>> before = Contents.of(clients);
      node.stop();
      Path metadata = node.logDirs().getFirst().resolve("__cluster_metadata-0");
      assertThat(DumpLog.files(metadata, ".checkpoint")).isNotEmpty();
      assertThat(
              Millrace.command("doctor", node.logDirs().getFirst().toString())
                  .run()
                  .expectSuccess()
                  .out())
          .contains("metadata.version 3.3-IV3", "a start loads every log without recovery");

      node.serve(Software.MILLRACE);
      Contents.same("MILLRACE", Contents.of(clients), before);
      filling.one("third");
      node.stop();
      DumpLog.readsEverythingIn(node.logDirs());
      List<Path> snapshots = DumpLog.files(metadata, ".checkpoint");
      assertShellPrints("incarnationId", snapshots.getLast(), "cat", "/image/cluster/brokers/1");
      assertShellPrints("first", snapshots.getLast(), "ls", "/image/topics/byName");
      assertShellPrints("topics", DumpLog.files(metadata, ".log").getLast(), "ls", "/image");
    }
  }

  /// Runs Kafka's metadata shell, which has two races. It can run the command after the file is
  /// loaded but before the image is published, and then prints the result for an empty image. It
  /// can also wait forever for the image. So it has a deadline, and is retried. The file does not
  /// change: if it lacks the expected content, every attempt fails.
  private static void assertShellPrints(String expected, Path file, String... command) {
    String[] arguments =
        Stream.concat(Stream.of("--snapshot", file.toString()), Stream.of(command))
            .toArray(String[]::new);
    AssertionError last = null;
    for (int attempt = 0; attempt < 10; attempt++) {
      try (Program.Running shell =
          Program.ofJava(Suite.classPath(), "org.apache.kafka.shell.MetadataShell", arguments)
              .start()) {
        assertThat(shell.awaitEnd(Duration.ofSeconds(30)).expectSuccess().out()).contains(expected);
        return;
      } catch (AssertionError e) {
        last = e;
      }
    }
    throw new AssertionError("Kafka's metadata shell cannot read " + file, last);
  }

  /// A cluster of the release before keeps its metadata version until somebody raises it.
  @Test
  void theReleaseBeforeUntilItIsUpgraded() {
    try (NodeProcess node =
        NodeProcess.single(1).formattedBy(Software.Kafka.V4_3).serve(Software.Kafka.V4_3)) {
      new Filling(node.clients()).one("first");
      node.stop();
      node.serve(Software.MILLRACE);
      assertThat(features(node, "describe"))
          .containsPattern("metadata.version\\s.*FinalizedVersionLevel: 4.3-IV0");

      assertThat(features(node, "upgrade", "--release-version", "4.4"))
          .contains("metadata.version was upgraded to 33.");
      new Filling(node.clients()).one("second");
      node.stop();
      SortedMap<String, List<String>> before = Contents.of(node.serve(Software.KAFKA).clients());
      node.stop();
      Contents.same("MILLRACE", Contents.of(node.serve(Software.MILLRACE).clients()), before);
      assertThat(features(node, "describe"))
          .containsPattern("metadata.version\\s.*FinalizedVersionLevel: 4.4-IV2");
    }
  }

  private static String features(NodeProcess node, String... arguments) {
    return KafkaTool.FEATURES
        .run(
            Stream.concat(Stream.of("--bootstrap-server", node.bootstrap()), Stream.of(arguments))
                .toArray(String[]::new))
        .expectSuccess()
        .out();
  }

  /// Formatted by Kafka and first started by Millrace.
  @ParameterizedTest
  @ValueSource(strings = {"3.3-IV3", "3.7-IV4", "4.0-IV3"})
  void neverStarted(String version) {
    try (NodeProcess node =
        NodeProcess.single(2)
            .with("cordoned.log.dirs", "*")
            .formattedByKafkaWithStaticVoter("--release-version", version)
            .serve(Software.MILLRACE)) {
      new Filling(node.clients()).one("first");
      // The controller, which knows no cordons before 4.3, has just placed a replica there.
      assertThat(Clients.get(node.clients().admin().describeLogDirs(List.of(1)).allDescriptions()))
          .allSatisfy((_, directories) ->
              assertThat(directories.values()).noneMatch(LogDirDescription::isCordoned));
      assertThat(features(node, "describe"))
          .containsPattern("metadata.version\\s.*FinalizedVersionLevel: " + version);
    }
  }
}
