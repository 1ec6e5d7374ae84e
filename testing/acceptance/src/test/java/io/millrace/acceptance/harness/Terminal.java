package io.millrace.acceptance.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A `millrace` command in a terminal of its own (a pty), where a test types and sees what a person
/// would. Closing kills it if it still runs.
public final class Terminal implements AutoCloseable {
  private static final String END_OF_INPUT = "\u0004";

  private final Process process;
  private final Path screen;

  private Terminal(Process process, Path screen) {
    this.process = process;
    this.screen = screen;
  }

  /// Starts the command.
  public static Terminal of(String... arguments) {
    String command =
        Stream.concat(Stream.of(Millrace.launcher().toString()), Arrays.stream(arguments))
            .map(word -> "'" + word.replace("'", "'\\''") + "'")
            .collect(Collectors.joining(" "));
    try {
      Path screen = Files.createTempFile(Suite.scratch(), "terminal", ".out");
      // Of the Debian package bsdutils. It makes the pty and passes on what it reads. A build that
      // runs in the background ignores Ctrl-C, and would hand that down; a person's terminal does
      // not.
      Process process =
          new ProcessBuilder(
                  SystemPrograms.checked(
                      List.of(
                          "env",
                          "--default-signal",
                          "script",
                          "--quiet",
                          "--return",
                          "--command",
                          command,
                          "/dev/null")))
              .redirectOutput(screen.toFile())
              .redirectErrorStream(true)
              .start();
      return new Terminal(process, screen);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start script (Debian package bsdutils)", e);
    }
  }

  /// Presses these keys.
  public void type(String keys) {
    try {
      process.getOutputStream().write(keys.getBytes(StandardCharsets.UTF_8));
      process.getOutputStream().flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Everything that was sent to the terminal so far, typed keys too.
  public String screen() {
    try {
      return Files.readString(screen, StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Presses Ctrl-D and waits for the end.
  ///
  /// @return the exit status
  public int end() {
    type(END_OF_INPUT);
    return awaitEnd();
  }

  /// Waits for the end.
  public int awaitEnd() {
    try {
      if (!process.waitFor(120, TimeUnit.SECONDS)) {
        throw new AssertionError("did not end; the terminal shows:\n" + screen());
      }
      return process.exitValue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
    try {
      Files.deleteIfExists(screen);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
