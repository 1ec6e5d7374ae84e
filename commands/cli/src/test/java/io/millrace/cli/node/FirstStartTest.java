package io.millrace.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.config.InvalidConfiguration;
import io.millrace.config.NodeConfig;
import io.millrace.server.FormatOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FirstStartTest {
  private static final String VOTERS = "1@127.0.0.1:9093:JEXY6aqzQY-32P5TStzaFg";

  @TempDir Path host;
  private NodeConfig config;

  @BeforeEach
  void configure() throws InvalidConfiguration {
    config = NodeConfig.parse(Map.of("node.id", "1", "log.dirs", host + "/a," + host + "/b"));
  }

  @Test
  void aNewNodeGetsTheOptionsOfTheFile() throws IOException {
    FormatOptions options = copy("prod").options(config, FormatOptions.NONE);

    assertThat(options.clusterId()).isEqualTo("prod");
    assertThat(options.initialControllers()).isEqualTo(VOTERS);
  }

  @Test
  void aNodeThatHasRunRefusesEmptyDirectoriesEvenWithANewCopyOfTheFile() throws IOException {
    copy("prod").record(config);

    assertThatThrownBy(() -> copy("prod").options(config, FormatOptions.NONE))
        .hasMessageContaining("shows that it has run before");
  }

  @Test
  void theMarkerOfAnotherClusterDoesNotCount() throws IOException {
    copy("former").record(config);

    assertThat(copy("prod").options(config, FormatOptions.NONE).clusterId()).isEqualTo("prod");
  }

  @Test
  void theOperatorsOptionsReplaceTheFile() throws IOException {
    copy("prod").record(config);
    var given = new FormatOptions("prod", null, true, Map.of(), null);

    assertThat(copy("prod").options(config, given)).isEqualTo(given);
  }

  @Test
  void oneEmptyDirectoryBesideAFormattedOneGetsNoClusterId() throws IOException {
    format("b", "prod");

    assertThat(copy("prod").options(config, FormatOptions.NONE)).isEqualTo(FormatOptions.NONE);
  }

  @Test
  void theDataOfAnotherClusterIsRefused() throws IOException {
    format("a", "standalone");

    assertThatThrownBy(() -> copy("prod").options(config, FormatOptions.NONE))
        .hasMessageContaining("belongs to cluster standalone");
  }

  @Test
  void aNodeThatCannotWriteItsMarkerDoesNotFormat() throws IOException {
    Files.createFile(host.resolve("var"));

    assertThatThrownBy(() -> copy("prod").options(config, FormatOptions.NONE))
        .hasMessageContaining("cannot record its first start");
  }

  private FirstStart copy(String clusterId) throws IOException {
    Path file = host.resolve(FirstStart.FILE);
    Files.writeString(file, FirstStart.text(clusterId, VOTERS, "", ""));
    return new FirstStart(file, List.of(host.resolve("var/state")));
  }

  private void format(String directory, String clusterId) throws IOException {
    Files.writeString(
        Files.createDirectory(host.resolve(directory)).resolve("meta.properties"),
        "version=1\nnode.id=1\ncluster.id=" + clusterId + "\n");
  }
}
