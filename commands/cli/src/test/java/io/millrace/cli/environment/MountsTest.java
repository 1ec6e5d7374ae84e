package io.millrace.cli.environment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MountsTest {
  private static final String MOUNTS =
      """
      2 1 8:1 /volumes/kafka/_data /my\\040data rw shared:1 - ext4 /dev/sda1 rw
      1 0 0:1 / / rw - overlay overlay rw
      3 1 0:2 / /scratch rw - tmpfs tmpfs rw
      4 3 8:2 / /scratch/disk rw - xfs /dev/sdb rw
      5 1 8:1 /volumes/%s/_data /anonymous rw - ext4 /dev/sda1 rw
      6 1 8:1 /pods/1/volumes/kubernetes.io~empty-dir/data /pod rw - ext4 /dev/sda1 rw
      """
          .formatted("a1".repeat(32));

  @ParameterizedTest
  @CsvSource({
    "/my data/log,",
    "/scratch/disk,",
    "/my data2, own file system",
    "/scratch/log, tmpfs",
    "/anonymous, anonymous volume",
    "/pod/log, emptyDir"
  })
  void warnsOfDataThatEndsWithTheContainer(Path directory, String kind, @TempDir Path proc)
      throws IOException {
    Path file = Files.writeString(proc.resolve("mountinfo"), MOUNTS);
    assertThat(Mounts.warnings(file, List.of(directory)))
        .hasSize(kind == null ? 0 : 1)
        .allMatch(warning -> warning.contains(kind));
  }
}
