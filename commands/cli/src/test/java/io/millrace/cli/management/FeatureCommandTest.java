package io.millrace.cli.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandRun;
import io.millrace.toolkit.ExitCode;
import java.nio.file.Path;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FeatureCommandTest {
  @TempDir Path directory;

  @Test
  void levelsChangeOnlyWithExecuteAndInTheNamedDirection() throws Exception {
    try (var node = new ManagedNode(directory)) {
      String downgrade = "millrace feature downgrade --feature share.version=0";
      assertThat(node.run(downgrade).out()).containsPattern("share.version: \\d -> 0");
      assertThat(node.run("millrace feature list").out())
          .contains("metadata.version=4.")
          .doesNotContain("share.version=0");
      assertThat(node.run("millrace feature upgrade --feature share.version=0").err())
          .contains("use millrace feature downgrade");

      assertThat(node.json(downgrade + " --execute").path("applied").asBoolean()).isTrue();
      ManagedNode.await(() -> node.run("millrace feature list").out().contains("share.version=0"));

      assertThat(node.run("millrace feature upgrade --release-version 4.4 --execute").out())
          .contains("share.version: 0 ->");
      ManagedNode.await(() -> !node.run("millrace feature list").out().contains("share.version=0"));
      assertThat(node.run("millrace feature downgrade --feature metadata.version=3.3").status())
          .isEqualTo(ExitCode.FAILED);
      assertThat(node.run("millrace feature upgrade --release-version 0.6").status())
          .isEqualTo(ExitCode.USAGE);
    }
  }

  @Test
  void eachRandomUuidIsAValidNewId() {
    assertThat(Uuid.fromString(CommandRun.of("random-uuid").out().strip()))
        .isNotEqualTo(Uuid.fromString(CommandRun.of("random-uuid").out().strip()));
  }
}
