package io.millrace.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryAdviceTest {

  private static final Map<String, String> UNIT = Map.of("INVOCATION_ID", "1");

  @TempDir Path directory;

  private static List<String> advice(Map<String, String> environment, Path directory) {
    return new DirectoryAdvice(environment, "millrace", _ -> true, _ -> false)
        .on(List.of(directory));
  }

  /// What is said of a directory that cannot be written.
  private static String refusal(
      Map<String, String> environment, String directory, boolean readOnly) {
    return new DirectoryAdvice(environment, "millrace", _ -> false, _ -> readOnly)
        .on(List.of(Path.of(directory)))
        .getFirst();
  }

  @Test
  void isSilentWhereAllIsWell() {
    assertThat(advice(Map.of(), directory)).isEmpty();
    assertThat(advice(Map.of(), directory.resolve("not/there/yet"))).isEmpty();
  }

  @Test
  void warnsOfWhatASystemdUnitDeletesWhenItStops() {
    assertThat(advice(UNIT, Path.of("/tmp/kafka-logs")))
        .singleElement()
        .asString()
        .contains("/tmp/kafka-logs")
        .contains("PrivateTmp=false");
    assertThat(advice(Map.of(), Path.of("/tmp/kafka-logs"))).isEmpty();
  }

  @Test
  void namesTheSettingThatTakesADirectoryAway() {
    assertThat(refusal(UNIT, "/disk1/data", true))
        .contains("add ReadWritePaths=/disk1/data to the systemd unit");
    assertThat(refusal(UNIT, "/home/ada/data", false)).contains("ProtectHome=false");
    assertThat(refusal(Map.of(), "/disk1/data", true)).contains("is mounted read-only");
    assertThat(refusal(UNIT, "/disk1/data", false))
        .contains("/disk1/data cannot be written")
        .contains("does not belong to the user millrace (chown)");
  }

  /// `strict` leaves a service nothing but its own directories, whatever `log.dirs` says.
  @Test
  void theUnitThatShipsTakesNoDiskAway() throws IOException {
    assertThat(Files.readAllLines(Path.of("../../deploy/systemd/millrace.service")))
        .contains("ProtectSystem=full")
        .noneMatch(
            line -> line.startsWith("ReadOnlyPaths") || line.startsWith("InaccessiblePaths"));
  }
}
