package io.millrace.runtime.real.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.runtime.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinuxVolumeTest {

  @Test
  void trustsOnlyKernelsThatReportErrors() {
    assertThat(List.of("5.17.0", "6.1.0-18-amd64", "10.0")).allMatch(LinuxVolume::reportsErrors);
    assertThat(List.of("5.15.0-91", "4.19", "5.8", "")).noneMatch(LinuxVolume::reportsErrors);
  }

  @Test
  void syncsAVolumeForManyFilesOnly(@TempDir Path directory) throws IOException {
    assertThat(LinuxVolume.of(directory, 10)).isNull();
    Volume volume = LinuxVolume.of(directory, 10_000);
    assumeTrue(volume != null, "this system has no syncfs to rely on");

    assertThat(Objects.requireNonNull(volume).sync()).isTrue();
    assertThat(volume.holds(directory)).isTrue();
    assertThat(volume.holds(Files.createSymbolicLink(directory.resolve("link"), Path.of("/proc"))))
        .isFalse();
  }
}
