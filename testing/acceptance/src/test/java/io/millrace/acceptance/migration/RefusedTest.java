package io.millrace.acceptance.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Software;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A directory that Kafka can go on with and Millrace cannot is refused by name, and left as it
/// was.
@OnlyMillrace
class RefusedTest {

  /// As when the files of one disk were copied to another and `meta.properties` was made anew.
  @Test
  void aVoterUnderAnotherDirectoryId() throws IOException {
    try (NodeProcess node = NodeProcess.single(1).formattedByKafka().serve(Software.KAFKA)) {
      new Filling(node.clients()).one("orders");
      node.stop();
      Path data = node.logDirs().getFirst();
      Path properties = data.resolve("meta.properties");
      Files.writeString(
          properties,
          Files.readString(properties)
              .replaceFirst("directory.id=\\S+", "directory.id=AAAAAAAAAAcAAAAAAAAACA"));
      SortedMap<String, Long> before = files(data);

      Program.Ended refused = node.startInVain();
      assertThat(refused.exitCode()).isEqualTo(1);
      assertThat(refused.err()).contains("Restore meta.properties");
      assertThat(files(data)).isEqualTo(before);
    }
  }

  private static SortedMap<String, Long> files(Path directory) throws IOException {
    SortedMap<String, Long> found = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList()) {
        found.put(file.toString(), Files.getLastModifiedTime(file).toMillis());
      }
    }
    return found;
  }
}
