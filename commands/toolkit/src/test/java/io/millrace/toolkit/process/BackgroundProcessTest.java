package io.millrace.toolkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.toolkit.CommandFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackgroundProcessTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path directory;

  @Test
  void aFailedStartQuotesTheLogWithoutStackFrames() {
    BackgroundProcess server = shell("printf '\\377\\nport in use\\n\\tat Main\\n' >&2").start();

    assertThatThrownBy(() -> server.awaitReady(TIMEOUT, () -> false))
        .hasMessage("server did not start")
        .isInstanceOfSatisfying(
            CommandFailure.class,
            e -> assertThat(e.remedy()).contains("server.log").endsWith("| port in use"));
  }

  @Test
  void returnsTheExitCode() throws Exception {
    assertThat(shell("exit 3").run(TIMEOUT, _ -> {})).isEqualTo(3);
  }

  @Test
  void killsAProcessThatTimesOut() {
    List<BackgroundProcess> started = new ArrayList<>();

    assertThatThrownBy(() -> shell("exec sleep 120").run(Duration.ZERO, started::add))
        .hasMessage("server timed out");
    assertThat(started.getFirst().process().isAlive()).isFalse();
  }

  @Test
  void aProcessThatIgnoresSigtermIsKilledWithItsChildren() throws Exception {
    BackgroundProcess server = shell("trap '' TERM; sleep 120 & echo $!; wait").start();
    server.awaitReady(TIMEOUT, () -> Files.readString(server.log()).endsWith("\n"));
    OsProcess child = OsProcess.of(Long.parseLong(Files.readString(server.log()).strip()));
    assertThat(child.isAlive()).isTrue();

    assertThat(OsProcess.stopAll(List.of(server.process()), Duration.ZERO))
        .containsExactly(server.process());
    assertThat(List.of(server.process(), child)).noneMatch(OsProcess::isAlive);
  }

  private Launcher shell(String script) {
    return new Launcher(
        "server", List.of("/bin/sh", "-c", script), directory.resolve("server.log"));
  }
}
