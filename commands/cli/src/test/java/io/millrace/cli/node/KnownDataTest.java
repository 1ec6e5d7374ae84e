package io.millrace.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.config.NodeConfig;
import io.millrace.server.FormatOptions;
import io.millrace.toolkit.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownDataTest {
  @TempDir Path host;
  private Path data;
  private NodeConfig config;
  private KnownData known;

  @BeforeEach
  void startOnce() throws Exception {
    data = host.resolve("data");
    config = NodeConfig.parse(Map.of("node.id", "1", "log.dirs", data.toString()));
    known = new KnownData(List.of(host.resolve("state")));
    check();
    format("first");
    known.record(config);
  }

  @Test
  void aNodeWithItsDataStartsOnAnyVolume() throws IOException {
    check();
    changeVolume();
    check();
  }

  @Test
  void anEmptyDirectoryOnAnotherVolumeIsRefusedUntilTheMarkerIsDeleted() throws IOException {
    wipe();
    changeVolume();
    assertThatThrownBy(this::check)
        .hasMessageContainingAll("lacks the data of cluster first", marker().toString());

    Files.delete(marker());
    check();
  }

  @Test
  void anotherClusterIsRefusedOnlyOnAnotherVolume() throws IOException {
    wipe();
    format("stray");
    check();

    changeVolume();
    assertThatThrownBy(this::check)
        .hasMessageContaining("lacks the data of cluster first")
        .isInstanceOfSatisfying(
            CommandFailure.class,
            it -> assertThat(it.remedy()).contains("has the data of cluster stray"));
  }

  @Test
  void aMovedFolderIsRefusedUnlessTheOperatorNamesACluster() throws IOException {
    Files.move(data, host.resolve("elsewhere"));
    assertThatThrownBy(this::check).hasMessageContaining("has run before");

    Files.createDirectory(data);
    assertThatThrownBy(this::check).hasMessageContaining("has run before");
    known.check(config, new FormatOptions("second", null, false, Map.of(), null));
  }

  @Test
  void aFolderThatWasWipedStartsANewClusterWhichIsProtectedInTurn() throws IOException {
    wipe();
    check();
    format("second");
    known.record(config);

    Files.move(data, host.resolve("elsewhere"));
    assertThatThrownBy(this::check).hasMessageContaining("cluster second");
  }

  @Test
  void aStateDirectoryThatCannotBeWrittenStopsNoNode() throws IOException {
    known = new KnownData(List.of(Files.createFile(host.resolve("file")).resolve("state")));

    known.record(config);
    check();
  }

  @Test
  void noMarkerIsWrittenToALogDirectory() {
    new KnownData(List.of(data.resolve(".local/state"))).record(config);

    assertThat(data.resolve(".local")).doesNotExist();
  }

  private void check() {
    known.check(config, FormatOptions.NONE);
  }

  private void format(String clusterId) throws IOException {
    Files.writeString(
        Files.createDirectory(data).resolve("meta.properties"),
        "version=1\nnode.id=1\ncluster.id=" + clusterId + "\n");
  }

  private void wipe() throws IOException {
    Files.delete(data.resolve("meta.properties"));
    Files.delete(data);
  }

  /// A test cannot mount a disk, so it changes the volume that the marker names.
  private void changeVolume() throws IOException {
    String text = Files.readString(marker());
    String volume = Files.getFileStore(host).toString();
    assertThat(text).contains(volume);
    Files.writeString(marker(), text.replace(volume, "/mnt/data (/dev/sdb1)"));
  }

  private Path marker() throws IOException {
    try (var files = Files.list(host.resolve("state"))) {
      return files.filter(it -> !it.toString().endsWith(".link")).findFirst().orElseThrow();
    }
  }
}
