package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// The exit status of a process that cannot write its standard output.
@EnabledOnOs(OS.LINUX)
class OutputFailureTest {

  private final ProcessBuilder command =
      new ProcessBuilder(
          Path.of(System.getProperty("java.home"), "bin", "java").toString(),
          "-cp",
          System.getProperty("java.class.path"),
          Main.class.getName(),
          "--version");

  @Test
  void aFullDiskFailsTheCommand() throws Exception {
    Process process = command.redirectOutput(new File("/dev/full")).start();

    assertThat(process.errorReader().readAllAsString()).contains("the output is incomplete");
    assertThat(process.waitFor()).isEqualTo(1);
  }

  @Test
  void aClosedPipeDoesNot() throws Exception {
    Process process = command.start();
    process.getInputStream().close();

    assertThat(process.waitFor()).isZero();
  }
}
