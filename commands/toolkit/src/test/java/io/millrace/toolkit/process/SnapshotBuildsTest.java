package io.millrace.toolkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotBuildsTest {

  @Test
  void aNewBuildGetsItsOwnDirectoryAndTheOldOneStays(@TempDir Path cache) throws IOException {
    var builds = new SnapshotBuilds(cache.resolve("app"));
    assertThat(builds.latest()).isEmpty();

    Jars first = download(builds, "first");
    assertThat(download(builds, "first")).isEqualTo(first);
    Files.setLastModifiedTime(first.directory(), FileTime.fromMillis(0));
    Jars second = download(builds, "second");

    assertThat(first.files().getFirst()).hasContent("first");
    assertThat(second.files().getFirst()).hasContent("second");
    assertThat(builds.latest()).contains(second);
    assertThat(cache.toFile().list()).hasSize(2);
  }

  private static Jars download(SnapshotBuilds builds, String content) throws IOException {
    Path directory = Files.createDirectory(builds.newDirectory());
    Files.writeString(directory.resolve("app.jar"), content);
    return builds.add(directory);
  }
}
