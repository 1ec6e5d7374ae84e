package io.millrace.acceptance.harness;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.programs.ManyCommands;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// `millrace` commands in one process of the distribution that stays ([ManyCommands]). A process
/// for each command would take most of a test's time. Tests of the launcher, of signals and of
/// pipes use [Millrace#command].
public final class Commands implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  /// The first `cdc add` on a machine downloads Connect and Debezium.
  private static final Duration PATIENCE = Duration.ofMinutes(6);

  private static @Nullable Commands shared;

  private final Process process;
  private final BufferedWriter commands;
  private final BufferedReader answers;

  /// Starts the process.
  ///
  /// @param bootstrap the cluster that is meant where a command names none
  public Commands(String bootstrap) {
    this(bootstrap.isEmpty() ? Map.of() : Map.of("MILLRACE_BOOTSTRAP", bootstrap));
  }

  public Commands(Map<String, String> environment) {
    String programs =
        ManyCommands.class.getProtectionDomain().getCodeSource().getLocation().getPath();
    Path libraries = Millrace.libraries();
    ProcessBuilder builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-Dmillrace.launcher=" + Millrace.launcher(),
                "-Dmillrace.home=" + libraries.getParent(),
                "-cp",
                programs + File.pathSeparator + libraries.resolve("*"),
                ManyCommands.class.getName())
            .redirectError(Suite.scratch().resolve(Suite.unique("commands") + ".err").toFile());
    builder.environment().putAll(environment);
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    commands = process.outputWriter(StandardCharsets.UTF_8);
    answers = process.inputReader(StandardCharsets.UTF_8);
  }

  /// Runs a command in the process that all tests share; it ends with the suite.
  public static Program.Ended run(List<String> words) {
    synchronized (Commands.class) {
      if (shared == null || !shared.process.isAlive()) {
        shared = new Commands("");
      }
      return shared.run(words, "");
    }
  }

  /// Runs a command with this standard input.
  public Program.Ended run(List<String> words, String input) {
    return ended(exchange(Map.of("words", words, "input", input)));
  }

  /// Runs these commands at the same time, each with this standard input.
  public List<Program.Ended> runConcurrently(List<List<String>> all, String input) {
    List<Program.Ended> results = new ArrayList<>();
    exchange(all.stream().map(words -> Map.of("words", words, "input", input)).toList())
        .forEach(answer -> results.add(ended(answer)));
    return results;
  }

  private static Program.Ended ended(JsonNode answer) {
    return new Program.Ended(
        answer.path("status").asInt(), answer.path("out").asText(), answer.path("err").asText());
  }

  private synchronized JsonNode exchange(Object request) {
    try {
      commands.write(JSON.writeValueAsString(request));
      commands.newLine();
      commands.flush();
      String line =
          CompletableFuture.supplyAsync(this::answer)
              .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
              .join();
      return JSON.readTree(line);
    } catch (IOException | CompletionException | IllegalArgumentException e) {
      process.destroyForcibly();
      throw new AssertionError("no answer to millrace " + request, e);
    }
  }

  /// Null where the process has ended.
  private @Nullable String answer() {
    try {
      return answers.readLine();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
